import { PartitionHistory } from './partition-history.ts'

/** The history of every partition. A recreated topic has a new id, and therefore new histories. */
export class Histories {
  readonly #byId = new Map<string, PartitionHistory>()
  /** By partition name: DeleteRecords has no topic id, so it can reach a recreated topic. */
  readonly #requestedStarts = new Map<string, Set<number>>()
  /** Receives each committed batch once, in order. */
  private readonly onCommitted: (batch: Buffer, history: PartitionHistory) => void

  constructor(onCommitted: (batch: Buffer, history: PartitionHistory) => void) {
    this.onCommitted = onCommitted
  }

  of(topic: string, topicId: string, partition: number): PartitionHistory {
    const key = `${topicId}-${partition}`
    let history = this.#byId.get(key)
    if (history === undefined) {
      const name = `${topic}-${partition}`
      const starts = this.#requestedStarts.get(name) ?? new Set()
      this.#requestedStarts.set(name, starts)
      history = new PartitionHistory(topic, name, starts, this.onCommitted)
      this.#byId.set(key, history)
    }
    return history
  }
}
