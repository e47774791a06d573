import type { GroupState } from '../../admin/views.ts'

/** Options that every `waitFor` method accepts. */
export interface WaitOptions {
  /** Timeout in ms of system time (default: 10000). */
  readonly timeoutMs?: number
  /** Cancels the wait, which then rejects with the signal's reason. */
  readonly signal?: AbortSignal
}

/** Options of `waitForProcessed`. */
export interface ProcessedOptions extends WaitOptions {
  /** Counts the test's records before a consumer's start position, or that no group reads, as processed (default: false). */
  readonly allowSkipped?: boolean
}

/** Options of `waitForIdle`. */
export interface IdleOptions extends ProcessedOptions {
  /** Ids of the groups to wait for. Each must have members, or commit without joining (default: all groups with members, and at least one if the test has written records). */
  readonly groups?: readonly string[]
  /** Time in ms for which the application must stay idle, for work after a commit (default: 50, maximum: 30000). */
  readonly settleMs?: number
}

/** The condition of `waitForGroup`. Omitted fields match any value. */
export interface GroupExpectation extends WaitOptions {
  /** The exact number of members. */
  readonly members?: number
  readonly state?: GroupState
}

/** The condition of `waitForAssignment`. */
export interface AssignmentExpectation extends WaitOptions {
  /** Topics whose partitions must all be assigned (default: all subscribed topics). */
  readonly topics?: readonly string[]
  /** Client id of the member that must hold the assignment. */
  readonly clientId?: string
  /**
   * Also wait until the members fetch from their partitions (default: true), so that they miss no later
   * record, whatever their start offset. A paused consumer does not fetch.
   */
  readonly fetching?: boolean
}

/** The condition of `waitForCommit`. */
export interface CommitExpectation extends WaitOptions {
  readonly topic: string
  /** The partition (default: any). */
  readonly partition?: number
  /**
   * The minimum committed offset (default: any). A lower offset also matches if no readable records lie
   * between the two.
   */
  readonly offset?: number
}
