import type { ReadPosition } from './read-position.ts'

/** Everything apart from the partition itself that determines the result of a read. */
export interface ReadConditions {
  /** The revision of the metadata image, which holds the ACLs, leaders and broker registrations. */
  readonly metadata: symbol
  /** Identifies the principal, the replica and the request's options. */
  readonly reader: string
  /** Undefined for a consumer. */
  readonly followerId: number | undefined
}

/**
 * Tracks which partitions of a fetch session need to be read, so that the cost of a fetch depends
 * only on the partitions that changed. A partition is idle from a read that found nothing until the
 * partition, its fetch parameters or the {@link ReadConditions} change.
 */
export class IdlePartitions<Entry extends { readonly order: number }> {
  /** Receives the last read of each partition that becomes active during the current request. */
  onActivated: ((position: ReadPosition) => void) | undefined
  readonly #active = new Set<Entry>()
  /** The function that makes each idle partition active. */
  readonly #idle = new Map<Entry, () => void>()
  /** Undefined while all partitions must stay active. */
  #conditions: ReadConditions | undefined
  private readonly lastFetchMs: () => number

  /** @param lastFetchMs returns the time of the session's latest request on the pacing clock */
  constructor(lastFetchMs: () => number) {
    this.lastFetchMs = lastFetchMs
  }

  /** Number of idle partitions. */
  get size(): number {
    return this.#idle.size
  }

  /** Returns the active partitions in read order. */
  active(): Entry[] {
    return [...this.#active].sort((one, other) => one.order - other.order)
  }

  /** Starts a request. Without conditions, no partition is idle until the next request. */
  begin(conditions: ReadConditions | undefined): void {
    const before = this.#conditions
    const isSame =
      before?.metadata === conditions?.metadata && before?.reader === conditions?.reader
    this.onActivated = undefined
    if (!isSame) for (const activate of this.#idle.values()) activate()
    this.#conditions = conditions
  }

  activate(entry: Entry): void {
    this.#idle.get(entry)?.()
    this.#active.add(entry)
  }

  delete(entry: Entry): void {
    this.activate(entry)
    this.#active.delete(entry)
  }

  /** Makes a partition idle if reading it again would have no effect. */
  afterRead(entry: Entry, position: ReadPosition): void {
    const { partition, request, view, changeCount } = position
    if (this.#conditions === undefined || partition.changes.count !== changeCount) return
    if (request.fetchOffset < view.endOffset) return
    const { followerId } = this.#conditions
    const follower = followerId === undefined ? undefined : partition.leadership.idle(followerId)
    if (followerId !== undefined && follower === undefined) return
    const activate = (): void => {
      partition.changes.delete(activate)
      this.#idle.delete(entry)
      this.#active.add(entry)
      follower?.caughtUpAt(this.lastFetchMs())
      this.onActivated?.(position)
    }
    partition.changes.add(activate)
    this.#idle.set(entry, activate)
    this.#active.delete(entry)
  }
}
