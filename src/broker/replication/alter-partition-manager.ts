import { type ControllerResponse, OWN_REQUEST } from '../../controller/channel.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock } from '../../env/time/clock.ts'
import { LeaderRecoveryState } from '../../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { AlterPartitionRequest } from '../../protocol/schema/alter-partition.ts'
import type { ControllerLink } from '../cluster/controller-queue.ts'
import { ControllerQueue } from '../cluster/controller-queue.ts'
import type { ConfirmedIsr, IsrChange } from './leader-replicas.ts'

const ALTER_VERSION = 3
const RETRY_MS = 50

/** A partition that this broker leads and that has proposed a new ISR. */
export interface IsrOwner {
  readonly topicId: string
  readonly partition: number
  isrConfirmed(change: IsrChange, confirmed: ConfirmedIsr): void
  /** @returns whether to retry the request */
  isrRejected(change: IsrChange, errorCode: ErrorCode): boolean
}

type ResponseData = ControllerResponse<'AlterPartition'>['topics'][number]['partitions'][number]
type TopicRequest = AlterPartitionRequest['topics'][number]

/**
 * Sends proposed ISR changes to the controller until it responds (Kafka's `AlterPartitionManager`).
 * One request is in flight at a time, and changes made meanwhile are batched.
 */
export class AlterPartitionManager {
  /** The latest change per partition. Bounded by this broker's partition count. */
  readonly #pending = new Map<IsrOwner, IsrChange>()
  readonly #queue: ControllerQueue

  /** @param clock the pacing clock */
  constructor(clock: Clock, logger: Logger) {
    this.#queue = new ControllerQueue({
      clock,
      logger,
      retryMs: RETRY_MS,
      failure: 'AlterPartition request failed; retrying',
      isEmpty: () => this.#pending.size === 0,
      send: (to) => this.#request(to),
    })
  }

  /** Starts sending, including earlier changes. Call it once the broker is registered. */
  start(to: ControllerLink): void {
    this.#queue.start(to)
  }

  add(owner: IsrOwner, change: IsrChange): void {
    this.#pending.set(owner, change)
    this.#queue.advance()
  }

  close(): void {
    this.#queue.close()
  }

  async #request({ nodeId, brokerEpoch, channel }: ControllerLink): Promise<void> {
    const sent = [...this.#pending]
    const request = { brokerId: nodeId, brokerEpoch: brokerEpoch(), topics: topicsOf(sent) }
    const response = await channel.request('AlterPartition', ALTER_VERSION, request, OWN_REQUEST)
    if (response.errorCode !== ErrorCode.NONE) throw new KafkaError(response.errorCode as ErrorCode)
    const responsesByKey = new Map<string, ResponseData>()
    for (const { topicId, partitions } of response.topics) {
      for (const each of partitions) responsesByKey.set(keyOf(topicId, each.partitionIndex), each)
    }
    let retriableError = ErrorCode.NONE as ErrorCode
    for (const [owner, change] of sent) {
      const errorCode = this.#settle(
        owner,
        change,
        responsesByKey.get(keyOf(owner.topicId, owner.partition)),
      )
      if (errorCode !== ErrorCode.NONE) retriableError = errorCode
    }
    if (retriableError !== ErrorCode.NONE) throw new KafkaError(retriableError)
  }

  /** @returns the error that requires a retry, or NONE */
  #settle(owner: IsrOwner, change: IsrChange, response: ResponseData | undefined): ErrorCode {
    if (response === undefined) return ErrorCode.UNKNOWN_SERVER_ERROR
    const errorCode = response.errorCode as ErrorCode
    if (errorCode !== ErrorCode.NONE && owner.isrRejected(change, errorCode)) return errorCode
    // A newer change may have replaced this one, or may be added by the callback below.
    if (this.#pending.get(owner) === change) this.#pending.delete(owner)
    if (errorCode === ErrorCode.NONE) owner.isrConfirmed(change, response)
    return ErrorCode.NONE
  }
}

function keyOf(topicId: string, partition: number): string {
  return `${partition}/${topicId}`
}

function topicsOf(changes: readonly (readonly [IsrOwner, IsrChange])[]): TopicRequest[] {
  const topics = new Map<string, TopicRequest>()
  for (const [{ topicId, partition }, { leaderEpoch, partitionEpoch, isr }] of changes) {
    const topic = topics.getOrInsertComputed(topicId, () => ({ topicId, partitions: [] }))
    topic.partitions.push({
      partitionIndex: partition,
      leaderEpoch,
      newIsr: [],
      newIsrWithEpochs: [...isr],
      leaderRecoveryState: LeaderRecoveryState.RECOVERED,
      partitionEpoch,
    })
  }
  return [...topics.values()]
}
