import { addReason, type Rejections } from '../../../network/rejections.ts'
import type { Input } from '../../../protocol/codec/index.ts'
import { ErrorCode } from '../../../protocol/errors.ts'
import { otherReason } from '../../../protocol/rejection.ts'
import type { JoinGroupResponse } from '../../../protocol/schema/join-group.ts'
import type { SyncGroupResponse } from '../../../protocol/schema/sync-group.ts'

export type JoinResponse = Input<typeof JoinGroupResponse>
export type SyncResponse = Input<typeof SyncGroupResponse>

/** The member id of a client that has not been assigned one yet. */
export const UNKNOWN_MEMBER_ID = ''
/** The first JoinGroup version in which a new member must rejoin with its assigned id (KIP-394). */
export const VERSION_WITH_REQUIRED_MEMBER_ID = 4
const NO_BYTES = Buffer.alloc(0)

export function joinError(errorCode: ErrorCode, memberId = UNKNOWN_MEMBER_ID): JoinResponse {
  return {
    errorCode,
    generationId: -1,
    protocolType: null,
    protocolName: null,
    leader: '',
    skipAssignment: false,
    memberId,
    members: [],
  }
}

export function syncError(errorCode: ErrorCode): SyncResponse {
  return {
    errorCode,
    protocolType: null,
    protocolName: null,
    assignment: NO_BYTES,
  }
}

/** Records why a JoinGroup or SyncGroup request has failed while it waited for the other members. */
export function explainInterruption(context: Rejections, errorCode: number): void {
  if (context.rejections !== undefined) return
  if (errorCode === ErrorCode.FENCED_INSTANCE_ID) {
    addReason(
      context,
      errorCode,
      otherReason('another member joined with the instance id while the request waited'),
    )
  } else if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
    addReason(context, errorCode, otherReason('the member was removed while the request waited'))
  }
}
