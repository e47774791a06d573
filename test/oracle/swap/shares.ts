import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { JOIN, LEAVE } from '../../support/requests/consumer-requests.ts'
import { batchOf, createTopic, prepareGroups, produceTo } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import { until } from '../../support/until.ts'
import {
  AckType,
  configureGroup,
  SHORT_WAIT,
  ShareSessionMember,
} from '../support/share-requests.ts'
import type { ReportProblem } from './workload.ts'

const TOPIC = 'shared'
const GROUP = 'sharers'
const BATCHES = 3
const RECORDS_PER_BATCH = 6
/** Higher than the number of broker runs, so that no record reaches the limit. */
const MAX_DELIVERY_COUNT = '10'
/**
 * The acknowledgements to cycle through. With `undefined`, the record stays acquired until the broker
 * exits.
 */
const ACK_TYPES = [AckType.ACCEPT, AckType.RELEASE, AckType.REJECT, undefined]

/** A share group whose delivery state must survive every broker swap. */
export class Shares {
  #round = 0
  #topicId = ''
  #next = 0
  /**
   * The possible delivery counts of each pending record, by offset. An unacknowledged record has two,
   * because its last delivery may not have been persisted.
   */
  readonly #pending = new Map<number, readonly number[]>()

  async round(session: Session, reportProblem: ReportProblem): Promise<void> {
    await prepareGroups(session)
    if (this.#round === 0) {
      this.#topicId = await createTopic(session, TOPIC)
      const configs = { 'share.auto.offset.reset': 'earliest' }
      const limit = { 'share.delivery.count.limit': MAX_DELIVERY_COUNT }
      await configureGroup(session, GROUP, { ...configs, ...limit })
    }
    const memberId = `member-${this.#round}`
    await this.#join(session, memberId)
    for (let batch = 0; batch < BATCHES; batch++) await this.#produce(session)
    await this.#read(new ShareSessionMember(session, GROUP, memberId), reportProblem)
    await session.requestUnrecorded(ApiKey.ShareGroupHeartbeat, 1, this.#heartbeat(memberId, LEAVE))
    this.#round++
  }

  #heartbeat(memberId: string, memberEpoch: number): object {
    return { groupId: GROUP, memberId, memberEpoch, rackId: null, subscribedTopicNames: [TOPIC] }
  }

  async #join(session: Session, memberId: string): Promise<void> {
    await session.requestUnrecorded(
      ApiKey.ShareGroupHeartbeat,
      1,
      this.#heartbeat(memberId, JOIN),
      {
        until: ({ assignment }) => assignment?.topicPartitions.length > 0,
      },
    )
  }

  async #produce(session: Session): Promise<void> {
    await produceTo(session, TOPIC, batchOf(Array.from({ length: RECORDS_PER_BATCH }, () => TOPIC)))
    for (let i = 0; i < RECORDS_PER_BATCH; i++) this.#pending.set(this.#next++, [0])
  }

  /**
   * Fetches all pending records, checks that each delivery count has increased by one, and acknowledges
   * some.
   */
  async #read(member: ShareSessionMember, reportProblem: ReportProblem): Promise<void> {
    const deliveryCounts = new Map<number, number>()
    await until(async () => {
      const partitions = member.epoch === 0 ? [{ topicId: this.#topicId }] : []
      const { responses } = await member.fetch('reads', partitions, SHORT_WAIT)
      for (const batch of responses[0]?.partitions[0].acquiredRecords ?? []) {
        for (let offset = batch.firstOffset; offset <= batch.lastOffset; offset++) {
          deliveryCounts.set(offset, batch.deliveryCount)
        }
      }
      return [...this.#pending.keys()].every((offset) => deliveryCounts.has(offset))
    }, 'the share group to receive all pending records')
    const acks: number[][] = []
    for (const [offset, count] of [...deliveryCounts].sort(([one], [other]) => one - other)) {
      const before = this.#pending.get(offset)
      if (!before?.includes(count - 1))
        reportProblem(`offset ${offset} has delivery count ${count}, previously ${before}`)
      const ackType = ACK_TYPES[(offset + this.#round) % ACK_TYPES.length]
      if (ackType !== undefined) acks.push([offset, offset, ackType])
      if (ackType === AckType.RELEASE) this.#pending.set(offset, [count])
      else if (ackType === undefined) this.#pending.set(offset, [count - 1, count])
      else this.#pending.delete(offset)
    }
    const { responses } = await member.acknowledge('acknowledges', [
      { topicId: this.#topicId, acks },
    ])
    const { errorCode } = responses[0].partitions[0]
    if (errorCode !== 0) reportProblem(`ShareAcknowledge failed with error ${errorCode}`)
  }
}
