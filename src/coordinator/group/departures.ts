import { ErrorCode } from '../../protocol/errors.ts'
import { fieldReason, otherReason, RejectionError } from '../../protocol/rejection.ts'
import { evictOldest } from '../../util/evict-oldest.ts'

const MAX_DEPARTURES = 20

/** The causes for which a group has removed its latest members. Soft state, which only explains rejections. */
export class Departures {
  #causes: Map<string, string> | undefined

  /** @param cause completes "because" */
  add(memberId: string, cause: string): void {
    this.#causes ??= new Map()
    evictOldest(this.#causes.set(memberId, cause), MAX_DEPARTURES)
  }

  /** Discards the cause for a member id that has joined again. */
  delete(memberId: string): void {
    this.#causes?.delete(memberId)
  }

  /**
   * Creates the error for a request of a client that is not a member.
   *
   * @param message the text for the client, if Kafka sends one
   */
  unknownMember(groupId: string, memberId: string, message?: string): RejectionError {
    const cause = this.#causes?.get(memberId)
    let reason = otherReason(`group ${groupId} has no member "${memberId}"`)
    if (memberId === '') {
      reason = fieldReason('memberId', `the id of a member of group ${groupId}`, memberId)
    } else if (cause !== undefined) {
      reason = otherReason(`group ${groupId} has removed member "${memberId}", because ${cause}`)
    }
    return new RejectionError(ErrorCode.UNKNOWN_MEMBER_ID, reason, message)
  }
}
