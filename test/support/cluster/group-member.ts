import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { OffsetCommitValue } from '../../../src/protocol/schema/group-records.ts'
import type { Coordinator } from './coordinator.ts'

export type GroupProtocol = 'classic' | 'consumer'

/** A member's identity and assignment in one generation or member epoch. */
export interface Membership {
  readonly groupId: string
  readonly memberId: string
  readonly generationId: number
  readonly partitions: readonly number[]
}

/** A member of a group that consumes one topic. */
export interface GroupMember {
  readonly coordinator: Coordinator
  /** Gives up the previous membership and returns the next, or undefined if the caller must retry. */
  join(): Promise<Membership | undefined>
  /** Sends a heartbeat. Returns false if the membership has ended. */
  heartbeat(membership: Membership): Promise<boolean>
  leave(): Promise<void>
}

/** Returns the metadata of an offset commit, which identifies the member to the models. */
export const commitMetadata = ({ memberId, generationId }: Membership): string =>
  `${memberId} ${generationId}`

export function committerOf({ metadata }: OffsetCommitValue): { memberId: string; epoch: number } {
  const [memberId = '', epoch] = metadata.split(' ')
  return { memberId, epoch: Number(epoch) }
}

/** The errors for an outdated member. A deposed coordinator may not even know the group. */
export const MEMBER_FENCED: readonly number[] = [
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.GROUP_ID_NOT_FOUND,
]
