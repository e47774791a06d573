export const REBALANCE_TIMEOUT_MS = 300_000
/** Polling interval of a member that is waiting for others. */
const PAUSE_MS = 20

/** State shared by the members of a group. */
export interface Group {
  readonly id: string
  readonly topic: string
  /** Partition count of the topic. */
  readonly partitions: number
  /** Expected number of members. */
  size: number
}

/** A group member with its own connection. */
export interface GroupMember {
  /** Joins, and resolves once this member sees a complete, stable group. */
  settle(): Promise<void>
  /** Like {@link settle}, after another member joins or leaves. */
  resettle(): Promise<void>
  /** @throws if the group isn't stable */
  heartbeat(): Promise<void>
  leave(): Promise<void>
  close(): void
}

export const pause = (): Promise<unknown> => new Promise((resolve) => setTimeout(resolve, PAUSE_MS))
