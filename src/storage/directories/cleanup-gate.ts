/** Keeps retention and compaction from running until a start has applied its configs, and then on held topics. */
export class CleanupGate {
  /** The IDs of the topics that are not cleaned up, although the gate is open. */
  heldTopics: ReadonlySet<string> = new Set()
  /** Undefined once the gate is open. */
  #waiting: (() => void)[] | undefined = []

  allows(topicId: string | undefined): boolean {
    return this.#waiting === undefined && (topicId === undefined || !this.heldTopics.has(topicId))
  }

  /** Runs a task now, or when the gate opens. After a failed start, it never does. */
  whenOpen(task: () => void): void {
    if (this.#waiting === undefined) task()
    else this.#waiting.push(task)
  }

  open(): void {
    const tasks = this.#waiting ?? []
    this.#waiting = undefined
    for (const task of tasks) task()
  }
}
