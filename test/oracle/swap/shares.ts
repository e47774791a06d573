import { ApiKey } from '../../../src/protocol/api-keys.js'
import { JOIN, LEAVE } from '../../support/requests/consumer-requests.js'
import { batchOf, createTopic, prepareGroups, produceTo } from '../../support/requests/fixtures.js'
import type { Session } from '../../support/requests/session.js'
import { until } from '../../support/until.js'
import { AckType, configureGroup, SHORT_WAIT, ShareSessionMember } from '../share-requests.js'
import type { ReportProblem } from './workload.js'

const TOPIC = 'shared'
const GROUP = 'sharers'
const BATCHES = 3
const RECORDS_A_BATCH = 6
/** More than there are brokers in a row. */
const MAX_DELIVERY_COUNT = '10'
/** What the member does with a record; who says nothing has it still when the broker goes. */
const DEEDS = [AckType.ACCEPT, AckType.RELEASE, AckType.REJECT, undefined]

/** A share group that goes on with each broker where it was with the last. */
export class Shares {
  #round = 0
  #topicId = ''
  #next = 0
  /** How often each record was delivered that isn't done; twice, if it isn't known what was written. */
  readonly #left = new Map<number, readonly number[]>()

  async round(c: Session, complain: ReportProblem): Promise<void> {
    await prepareGroups(c)
    if (this.#round === 0) {
      this.#topicId = await createTopic(c, TOPIC)
      const configs = { 'share.auto.offset.reset': 'earliest' }
      const limit = { 'share.delivery.count.limit': MAX_DELIVERY_COUNT }
      await configureGroup(c, GROUP, { ...configs, ...limit })
    }
    const memberId = `member-${this.#round}`
    await this.#join(c, memberId)
    for (let batch = 0; batch < BATCHES; batch++) await this.#produce(c)
    await this.#read(new ShareSessionMember(c, GROUP, memberId), complain)
    await c.requestUnrecorded(ApiKey.ShareGroupHeartbeat, 1, this.#heartbeat(memberId, LEAVE))
    this.#round++
  }

  #heartbeat(memberId: string, memberEpoch: number): object {
    return { groupId: GROUP, memberId, memberEpoch, rackId: null, subscribedTopicNames: [TOPIC] }
  }

  async #join(c: Session, memberId: string): Promise<void> {
    await c.requestUnrecorded(ApiKey.ShareGroupHeartbeat, 1, this.#heartbeat(memberId, JOIN), {
      until: ({ assignment }) => assignment?.topicPartitions.length > 0,
    })
  }

  async #produce(c: Session): Promise<void> {
    await produceTo(c, TOPIC, batchOf(Array.from({ length: RECORDS_A_BATCH }, () => TOPIC)))
    for (let i = 0; i < RECORDS_A_BATCH; i++) this.#left.set(this.#next++, [0])
  }

  /** Gets all that is left, and each record once more than before. */
  async #read(member: ShareSessionMember, complain: ReportProblem): Promise<void> {
    const got = new Map<number, number>()
    await until(async () => {
      const asked = member.epoch === 0 ? [{ topicId: this.#topicId }] : []
      const { responses } = await member.fetch('reads', asked, SHORT_WAIT)
      for (const batch of responses[0]?.partitions[0].acquiredRecords ?? []) {
        for (let offset = batch.firstOffset; offset <= batch.lastOffset; offset++) {
          got.set(offset, batch.deliveryCount)
        }
      }
      return [...this.#left.keys()].every((offset) => got.has(offset))
    }, 'the share group to get what is left')
    const said: number[][] = []
    for (const [offset, count] of [...got].sort(([one], [other]) => one - other)) {
      const before = this.#left.get(offset)
      if (!before?.includes(count - 1)) complain(`${offset} comes as ${count}, after ${before}`)
      const deed = DEEDS[(offset + this.#round) % DEEDS.length]
      if (deed !== undefined) said.push([offset, offset, deed])
      if (deed === AckType.RELEASE) this.#left.set(offset, [count])
      else if (deed === undefined) this.#left.set(offset, [count - 1, count])
      else this.#left.delete(offset)
    }
    const { responses } = await member.acknowledge('says', [{ topicId: this.#topicId, said }])
    const { errorCode } = responses[0].partitions[0]
    if (errorCode !== 0) complain(`the share group can't say what it did: ${errorCode}`)
  }
}
