import type { Random } from '../env/random.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { NewRecord } from '../metadata/record.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import type {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../protocol/schema/describe-quorum.ts'
import type { Mutations } from '../security/quota/mutation-quota.ts'
import type { BrokerLiveness } from './brokers/broker-liveness.ts'
import type { TopicRules } from './rules/topic-rules.ts'

/** Quorum state that is not in the metadata image. */
export interface QuorumView {
  /** The level of the `kraft.version` feature (KIP-853). */
  readonly kraftVersion: number
  /** Reports the progress of each replica. */
  describe(request: DescribeQuorumRequest): DescribeQuorumResponse
  /** @throws KafkaError INVALID_UPDATE_VERSION if a voter does not support `kraft.version` 1 */
  requireUpgradable(): void
}

/** The inputs of a decision. Making a decision does not modify them. */
export interface DecisionContext {
  /** The current metadata, including uncommitted records. */
  readonly image: MetadataImage
  /** The controller's static configuration, without dynamic configs. */
  readonly config: BrokerConfig
  readonly liveness: BrokerLiveness
  readonly quorum: QuorumView
  /** Absent if the client has no mutation quota. */
  readonly mutations?: Mutations | undefined
  /** True if topic names that differ only in case would share a directory on this node. */
  readonly hasCaseInsensitiveStorage?: boolean | undefined
  /** See `ControllerRequestContext`. */
  readonly isDirect?: boolean | undefined
  /** Absent without `samsa.topic.rules`, and for a restore. */
  readonly topicRules?: TopicRules | undefined
  /** Whether this process sent the request, as for a seed or a snapshot. */
  readonly isInProcess?: boolean | undefined
  /** Whether the request recreates the topics of a snapshot, which keep their configs. */
  readonly isRestore?: boolean | undefined
  /** Logs advice that Kafka's response has no place for. */
  readonly warn?: ((message: string) => void) | undefined
  readonly random: Random
  /** The wall time, for timestamps in records. */
  readonly nowMs: number
  /** The monotonic time, for broker sessions. */
  readonly monotonicMs: number
  /** The offset that the decision's first record will have. */
  readonly nextOffset: number
}

/** Records to commit, and the response to send afterwards (Kafka's `ControllerResult`). */
export interface Decision<Response> {
  readonly records: readonly NewRecord[]
  /**
   * Whether the records may span several batches, because each prefix leaves a consistent state.
   */
  readonly divisible?: boolean
  /** Whether to upgrade to `kraft.version` 1, which writes the voter set before the records. */
  readonly upgradesQuorum?: boolean
  /** The response without the throttle time, which the caller sets. */
  readonly response: Omit<Response, 'throttleTimeMs'>
}

/** The result of a periodic task. */
export interface PeriodicDecision {
  readonly records: readonly NewRecord[]
  /** Whether work remains that did not fit in this decision. */
  readonly isIncomplete: boolean
}

/** Maximum number of records per request (Kafka's `QuorumController.MAX_RECORDS_PER_USER_OP`). */
export const MAX_RECORDS_PER_USER_OP = 10_000

/**
 * Handles one controller API. Request errors are returned in the response.
 *
 * @param principal the requesting principal, e.g. `User:alice`
 */
export type Decide<Request, Response> = (
  context: DecisionContext,
  request: Request,
  version: number,
  principal: string,
) => Decision<Response>

/** @throws KafkaError POLICY_VIOLATION if a request would write too many records */
export function requireBounded(records: readonly NewRecord[]): void {
  if (records.length <= MAX_RECORDS_PER_USER_OP) return
  throw new KafkaError(
    ErrorCode.POLICY_VIOLATION,
    'Unable to perform excessively large batch operation.',
  )
}
