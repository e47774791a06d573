import { ApiKey } from '../../../src/protocol/api-keys.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import type { Body } from '../../support/requests/session.js'
import { type Caller, findGroup, LOAD, PARTITIONS } from '../../support/workload/workload.js'
import type { Delivery, Said, ShareLedger } from './share-ledger.js'

const JOIN_EPOCH = 0
const LEAVE_EPOCH = -1
const VERSION = 1
const FETCH = { maxWaitMs: 100, minBytes: 1, maxBytes: 1_000_000, maxRecords: 500, batchSize: 500 }
const GROUP_RESOURCE = 32
const SET = 0
const MAX_HEARTBEATS = 500
const HEARTBEAT_PAUSE_MS = 20
const MAX_EMPTY_FETCHES = 500
/** What a partition may say for a moment after a start. */
const PASSING: readonly number[] = [
  ErrorCode.NONE,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
]

const everyPartition = <T>(of: (partition: number) => T): T[] =>
  Array.from({ length: PARTITIONS }, (_, partition) => of(partition))

/** The only member of a share group that reads {@link LOAD}. */
export class ShareMember {
  #topicId = ''
  #sessionEpoch = 0

  constructor(
    readonly group: string,
    readonly ledger: ShareLedger,
  ) {}

  /** The group is to begin with the first record. */
  async prepare(caller: Caller): Promise<void> {
    const configs = [{ name: 'share.auto.offset.reset', configOperation: SET, value: 'earliest' }]
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: this.group, configs }]
    await caller.request(ApiKey.IncrementalAlterConfigs, 1, { resources, validateOnly: false })
    await findGroup(caller, this.group)
  }

  /** Until it has all partitions. */
  async join(caller: Caller): Promise<void> {
    this.#sessionEpoch = 0
    for (let left = MAX_HEARTBEATS; left > 0; left--) {
      const { assignment } = await this.heartbeat(caller, JOIN_EPOCH)
      const [topic] = assignment?.topicPartitions ?? []
      if (topic?.partitions.length === PARTITIONS) {
        this.#topicId = topic.topicId
        return
      }
      await new Promise((resolve) => setTimeout(resolve, HEARTBEAT_PAUSE_MS))
    }
    throw new Error(`${this.group} has no partitions after ${MAX_HEARTBEATS} heartbeats`)
  }

  async heartbeat(caller: Caller, memberEpoch = JOIN_EPOCH): Promise<Body> {
    const subscribedTopicNames = memberEpoch === JOIN_EPOCH ? [LOAD] : null
    const response = await caller.request(
      ApiKey.ShareGroupHeartbeat,
      VERSION,
      { groupId: this.group, memberId: 'member', memberEpoch, subscribedTopicNames },
      ({ errorCode }) => errorCode,
    )
    if (response.errorCode !== ErrorCode.NONE) {
      throw new Error(`${this.group}: ${response.errorCode} ${response.errorMessage}`)
    }
    return response
  }

  async leave(caller: Caller): Promise<void> {
    await this.heartbeat(caller, LEAVE_EPOCH)
  }

  /** What there is to be had now. */
  async take(caller: Caller): Promise<Delivery[]> {
    const isFirst = this.#sessionEpoch === 0
    const partitions = everyPartition((partitionIndex) => {
      return { partitionIndex, acknowledgementBatches: [] }
    })
    const { errorCode, responses } = await caller.request(ApiKey.ShareFetch, VERSION, {
      ...this.#next(),
      ...FETCH,
      topics: isFirst ? [{ topicId: this.#topicId, partitions }] : [],
      forgottenTopicsData: [],
    })
    if (errorCode !== ErrorCode.NONE) throw new Error(`${this.group}: ${errorCode}`)
    const answers: Body[] = responses.flatMap(({ partitions }: Body) => partitions)
    const refused = answers.find((each) => !PASSING.includes(each.errorCode))
    if (refused) throw new Error(`${this.group}: ${refused.errorCode} ${refused.errorMessage}`)
    const taken = answers.flatMap(deliveriesOf)
    for (const delivery of taken) this.ledger.take(delivery)
    return taken
  }

  #next() {
    return { groupId: this.group, memberId: 'member', shareSessionEpoch: this.#sessionEpoch++ }
  }

  /** As {@link take}, once there is something. */
  async takeSome(caller: Caller): Promise<Delivery[]> {
    for (let left = MAX_EMPTY_FETCHES; left > 0; left--) {
      const taken = await this.take(caller)
      if (taken.length > 0) return taken
    }
    throw new Error(`${this.group} gets nothing`)
  }

  async say(caller: Caller, said: readonly Said[]): Promise<void> {
    this.ledger.send(said)
    const partitions = everyPartition((partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: said
        .filter(({ delivery }) => delivery.partition === partitionIndex)
        .map(({ delivery: { offset }, type }) => {
          return { firstOffset: offset, lastOffset: offset, acknowledgeTypes: [type] }
        }),
    })).filter(({ acknowledgementBatches }) => acknowledgementBatches.length > 0)
    const topics = [{ topicId: this.#topicId, partitions }]
    const response = await caller.request(ApiKey.ShareAcknowledge, VERSION, {
      ...this.#next(),
      topics,
    })
    const answers: Body[] = response.responses.flatMap(({ partitions }: Body) => partitions)
    const refused = [response, ...answers].find(({ errorCode }) => errorCode !== ErrorCode.NONE)
    if (refused) throw new Error(`${this.group}: ${refused.errorCode} ${refused.errorMessage}`)
    this.ledger.answered(said)
  }
}

const deliveriesOf = ({ partitionIndex: partition, acquiredRecords }: Body): Delivery[] =>
  acquiredRecords.flatMap(({ firstOffset, lastOffset, deliveryCount }: Body) =>
    Array.from({ length: lastOffset - firstOffset + 1 }, (_, i) => {
      return { partition, offset: firstOffset + i, deliveryCount }
    }),
  )
