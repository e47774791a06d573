import { SHARE_VERSION } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'

/** Length of a UUID in its text form. */
const MAX_MEMBER_ID_LENGTH = 36

/**
 * Checks that share groups are enabled (Kafka's `KafkaApis.isShareGroupProtocolEnabled`).
 *
 * @throws KafkaError UNSUPPORTED_VERSION
 */
export function requireShareProtocol({ features }: MetadataImage): void {
  if ((features.get(SHARE_VERSION) ?? 0) > 0) return
  throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION)
}

/** @throws KafkaError INVALID_REQUEST */
export function requireShareMemberId(memberId: string | null): void {
  if (memberId && memberId.length <= MAX_MEMBER_ID_LENGTH) return
  throw new KafkaError(ErrorCode.INVALID_REQUEST, 'Invalid member id in the request.')
}
