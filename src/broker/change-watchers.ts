/** Counts the changes of a partition that a fetch could observe, and notifies idle fetch sessions of them. */
export class ChangeWatchers {
  #count = 0
  /** At most one for each fetch session. */
  readonly #watchers = new Set<() => void>()

  get count(): number {
    return this.#count
  }

  add(watcher: () => void): void {
    this.#watchers.add(watcher)
  }

  delete(watcher: () => void): void {
    this.#watchers.delete(watcher)
  }

  readonly notify = (): void => {
    this.#count++
    for (const watcher of this.#watchers) watcher()
  }
}
