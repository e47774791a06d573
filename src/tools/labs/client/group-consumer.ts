import { fetchOffsets } from '../../cluster-client/group-offsets.ts'
import type { Stage } from '../stage.ts'
import { split } from './assignors.ts'
import type { Group } from './group.ts'
import { PartitionConsumer } from './partition-consumer.ts'

/** Consumes a group member's partitions from the committed offsets, with `auto.offset.reset=earliest`. */
export class GroupConsumer {
  readonly #partitions = new Map<string, PartitionConsumer>()
  #committedMs: number
  private readonly stage: Stage
  private readonly group: Group
  private readonly name: string
  private readonly autoCommitMs

  /** @param autoCommitMs `auto.commit.interval.ms`, on the cluster's logical clock (default: never) */
  constructor(stage: Stage, group: Group, name: string, autoCommitMs = Number.POSITIVE_INFINITY) {
    this.stage = stage
    this.group = group
    this.name = name
    this.autoCommitMs = autoCommitMs
    this.#committedMs = stage.cluster.clock.now()
  }

  /** The next offset to read, by partition name. */
  get positions(): Map<string, number> {
    return new Map([...this.#partitions].map(([name, { position }]) => [name, position]))
  }

  /** Commits the positions of earlier polls if that is due, and returns the values of all new records. */
  async poll(): Promise<readonly string[]> {
    if (this.stage.cluster.clock.now() - this.#committedMs >= this.autoCommitMs) await this.commit()
    const values: string[] = []
    for (const name of this.group.member(this.name).partitions) {
      const consumer = this.#partitions.get(name) ?? (await this.#open(...split(name)))
      this.#partitions.set(name, consumer)
      for (let next = await consumer.poll(); next.length > 0; next = await consumer.poll()) {
        values.push(...next)
      }
    }
    return values
  }

  commit(): Promise<void> {
    this.#committedMs = this.stage.cluster.clock.now()
    return this.group.member(this.name).commit(this.positions)
  }

  async #open(topic: string, partition: number): Promise<PartitionConsumer> {
    const client = await this.stage.client(this.name)
    const [committed] = await fetchOffsets(client, this.group.id, [{ topic, partition }])
    const consumer = new PartitionConsumer(client, topic, { partition, maxWaitMs: 0 })
    consumer.position = committed?.offset ?? 0
    return consumer
  }
}
