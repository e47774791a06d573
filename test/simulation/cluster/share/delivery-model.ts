import type { BrokerServices } from '../../../../src/broker/services.ts'
import { AcknowledgeType } from '../../../../src/broker/share/in-flight-records.ts'
import { RecordState } from '../../../../src/broker/share/run-list.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import {
  ShareAcknowledgeRequest,
  ShareAcknowledgeResponse,
} from '../../../../src/protocol/schema/share-acknowledge.ts'
import {
  ShareFetchRequest,
  ShareFetchResponse,
} from '../../../../src/protocol/schema/share-fetch.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { mayHaveElapsed } from '../cluster.ts'
import { getOrCreate } from '../model/get-or-create.ts'
import { DELIVERY_LIMIT, RECORD_LOCK_MS } from '../scenario.ts'
import type { SimulationContext } from '../simulated-workload.ts'
import { SHARED_TOPIC } from '../topics.ts'
import { SHARE_GROUP } from './share-consumer.ts'
import { offsetsOf, type ShareStateModel } from './share-state-model.ts'

const { ACCEPT, RELEASE } = AcknowledgeType

/** The circumstances in which a request reached a broker. */
interface Arrival {
  readonly memberId: string | null
  readonly atMs: number
  readonly leaderEpoch: number
  /** The loaded share partition. Locks and unwritten delivery counts are lost with it. */
  readonly instance: object | undefined
}

interface Delivery extends Arrival {
  readonly count: number
  readonly respondedMs: number
}

/** A successful acknowledgement, which binds the leader of its epoch and all later leaders. */
interface Confirmation {
  readonly atMs: number
  readonly leaderEpoch: number
  /** Later deliveries must have a higher count. It is infinite for a finished record. */
  readonly count: number
}

/** Checks the ShareFetch and ShareAcknowledge responses for one share partition (KIP-932). */
export class DeliveryModel {
  readonly #deliveries = new Map<number, Delivery[]>()
  readonly #confirmations = new Map<number, Confirmation>()
  private readonly context: SimulationContext
  private readonly state: ShareStateModel

  constructor(context: SimulationContext, state: ShareStateModel) {
    this.context = context
    this.state = state
    const { observer } = context
    observer.onRequest(ShareFetchRequest, ShareFetchResponse, (request, broker) => {
      const arrival = this.#arrival(request, broker)
      return ({ responses }) => {
        const { instance: current, atMs: respondedMs } = this.#arrival(request, broker)
        const instance = current === arrival.instance ? current : undefined
        for (const range of responses[0]?.partitions[0]?.acquiredRecords ?? []) {
          const delivery = { ...arrival, instance, respondedMs, count: range.deliveryCount }
          for (const offset of offsetsOf(range)) this.#delivered(offset, delivery)
        }
      }
    })
    observer.onRequest(ShareAcknowledgeRequest, ShareAcknowledgeResponse, (request, broker) => {
      const arrival = this.#arrival(request, broker)
      const acknowledged = request.topics[0]!.partitions[0]!.acknowledgementBatches.flatMap(
        (batch) =>
          offsetsOf(batch).map((offset, at) => {
            const type = batch.acknowledgeTypes[at] ?? batch.acknowledgeTypes[0]!
            state.at(offset).requested.add(type)
            return { offset, type, deliveries: this.#deliveriesOf(offset, arrival) }
          }),
      )
      return ({ errorCode, responses }) => {
        // The end of a session releases its locks.
        if (errorCode !== ErrorCode.NONE) return
        const hasSucceeded = responses[0]!.partitions[0]!.errorCode === ErrorCode.NONE
        for (const { offset, type, deliveries } of acknowledged) {
          const at = deliveries.findLastIndex(({ memberId }) => memberId === request.memberId)
          if (at >= 0) this.#checkLock(offset, deliveries[at]!, deliveries[at + 1], hasSucceeded)
          if (hasSucceeded) this.#confirmed(offset, type, arrival)
        }
      }
    })
  }

  #arrival(request: ShareFetchRequest | ShareAcknowledgeRequest, broker: BrokerServices): Arrival {
    const { topicId } = request.topics[0]!
    return {
      memberId: request.memberId,
      atMs: this.context.cluster.clock.now(),
      leaderEpoch: broker.metadata.topicsById.get(topicId)?.partitions.get(0)?.leaderEpoch ?? -1,
      instance: broker.shares.get(SHARE_GROUP, { topic: SHARED_TOPIC, topicId, partition: 0 }),
    }
  }

  #deliveriesOf(offset: number, { instance }: Arrival): Delivery[] {
    if (instance === undefined) return []
    return (this.#deliveries.get(offset) ?? []).filter((each) => each.instance === instance)
  }

  #delivered(offset: number, delivery: Delivery): void {
    const { count, atMs, leaderEpoch } = delivery
    const confirmed = this.#confirmations.get(offset)
    const isBinding = confirmed && confirmed.atMs < atMs && confirmed.leaderEpoch <= leaderEpoch
    assertInvariant(
      'an acknowledgement is never undone',
      !isBinding || count > confirmed.count,
      () => `offset ${offset} has delivery ${count} in leader epoch ${leaderEpoch}`,
    )
    const previous = this.#deliveriesOf(offset, delivery).at(-1)?.count ?? 0
    assertInvariant(
      'delivery counts increase up to the limit',
      count > previous && count <= DELIVERY_LIMIT,
      () => `offset ${offset} has delivery ${count} after ${previous}`,
    )
    getOrCreate(this.#deliveries, offset, () => []).push(delivery)
    if (count > 1) this.context.counters['share redeliveries']++
  }

  /** @param next the delivery to another member before the holder's acknowledgement, if any */
  #checkLock(
    offset: number,
    held: Delivery,
    next: Delivery | undefined,
    hasSucceeded: boolean,
  ): void {
    if (next === undefined) return
    const lockedMs = next.respondedMs - held.atMs
    const describe = (): string =>
      `offset ${offset} went from ${held.memberId} to ${next.memberId} after ${lockedMs} ms`
    assertInvariant(
      'a record lock is exclusive',
      mayHaveElapsed(RECORD_LOCK_MS, lockedMs),
      describe,
    )
    const isIgnored = !hasSucceeded || this.state.isFinished(offset)
    assertInvariant('only the lock holder can acknowledge a record', isIgnored, describe)
  }

  /** As in Kafka, an acknowledgement below the start offset succeeds without any effect. */
  #confirmed(offset: number, type: number, { leaderEpoch }: Arrival): void {
    const { written, state, count } = this.state.at(offset)
    const expected = type === ACCEPT ? RecordState.ACKNOWLEDGED : RecordState.ARCHIVING
    assertInvariant(
      'a successful acknowledgement is committed',
      this.state.isFinished(offset) || (type === RELEASE ? count > 0 : written.has(expected)),
      () => `offset ${offset} has state ${state} after acknowledge type ${type}`,
    )
    this.#confirmations.set(offset, {
      atMs: this.context.cluster.clock.now(),
      leaderEpoch,
      count:
        type !== RELEASE && written.has(expected) ? Number.POSITIVE_INFINITY : Math.min(count, 1),
    })
    this.context.counters['share acknowledgements']++
  }
}
