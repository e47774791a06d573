import { SHARE_VERSION } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { explained, fieldReason, RejectionError } from '../../protocol/rejection.ts'

/** Length of a UUID in its text form. */
const MAX_MEMBER_ID_LENGTH = 36

/**
 * Checks that share groups are enabled (Kafka's `KafkaApis.isShareGroupProtocolEnabled`).
 *
 * @throws KafkaError UNSUPPORTED_VERSION
 */
export function requireShareProtocol({ features }: MetadataImage): void {
  if ((features.get(SHARE_VERSION) ?? 0) > 0) return
  throw explained(
    ErrorCode.UNSUPPORTED_VERSION,
    'share groups are disabled, because share.version is 0',
  )
}

/** @throws KafkaError INVALID_REQUEST */
export function requireShareMemberId(memberId: string | null): asserts memberId is string {
  if (memberId && memberId.length <= MAX_MEMBER_ID_LENGTH) return
  const reason = fieldReason(
    'the length of memberId',
    `1 to ${MAX_MEMBER_ID_LENGTH}`,
    memberId?.length ?? 0,
  )
  throw new RejectionError(ErrorCode.INVALID_REQUEST, reason, 'Invalid member id in the request.')
}
