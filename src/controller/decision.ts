import type { Random } from '../env/random.js'
import type { BrokerConfig } from '../metadata/config/broker-config.js'
import type { MetadataImage } from '../metadata/image.js'
import type { NewRecord } from '../metadata/record.js'
import { ErrorCode, KafkaError } from '../protocol/errors.js'
import type {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../protocol/schema/describe-quorum.js'
import type { Mutations } from '../security/quota/mutation-quota.js'
import type { BrokerLiveness } from './brokers/broker-liveness.js'

/** What is known of the quorum beside its log. */
export interface QuorumInquiry {
  /** Level of the quorum's own feature (KIP-853), which the image doesn't hold. */
  readonly kraftVersion: number
  /** How far each replica has come. */
  describe(request: DescribeQuorumRequest): DescribeQuorumResponse
  /** @throws KafkaError INVALID_UPDATE_VERSION where not all voters could work with `kraft.version` 1 */
  requireUpgradable(): void
}

/** What a decision is made from. Nothing of it is changed by deciding. */
export interface DecisionContext {
  /** Everything decided so far, committed or not. */
  readonly image: MetadataImage
  /** The controller's own configuration, without what the metadata log sets. */
  readonly config: BrokerConfig
  readonly liveness: BrokerLiveness
  readonly quorum: QuorumInquiry
  /** Left out for a client without a quota. */
  readonly mutations?: Mutations | undefined
  /** True if topic names that differ only in case would share a directory on this node. */
  readonly hasCaseInsensitiveStorage?: boolean | undefined
  readonly random: Random
  readonly nowMs: number
  /** Where the first record of the decision will be in the log. */
  readonly nextOffset: number
}

/** What is decided: records to be committed together, and the answer once they are. */
export interface Decision<Response> {
  readonly records: readonly NewRecord[]
  /**
   * The records may be committed in several batches, each of which leaves things in order: there can
   * be more of them than one batch holds.
   */
  readonly divisible?: boolean
  /** The quorum is to have `kraft.version` 1: before the records, the log says who votes. */
  readonly upgradesQuorum?: boolean
  /** How long a client is throttled isn't for the controller to say. */
  readonly response: Omit<Response, 'throttleTimeMs'>
}

/** Most records of one request (Kafka's `QuorumController.MAX_RECORDS_PER_USER_OP`). */
export const MAX_RECORDS_PER_USER_OP = 10_000

/**
 * Decides on one kind of request. Errors of the request are in the response.
 *
 * @param principal who asks, e.g. `User:alice`
 */
export type Decide<Request, Response> = (
  context: DecisionContext,
  request: Request,
  version: number,
  principal: string,
) => Decision<Response>

/** @throws KafkaError POLICY_VIOLATION when one request would write too much */
export function requireBounded(records: readonly NewRecord[]): void {
  if (records.length <= MAX_RECORDS_PER_USER_OP) return
  throw new KafkaError(
    ErrorCode.POLICY_VIOLATION,
    'Unable to perform excessively large batch operation.',
  )
}
