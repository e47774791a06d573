import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  heartbeatBody,
  IMMEDIATE_ASSIGNMENT,
  Member,
  subscription,
} from '../../support/requests/consumer-requests.ts'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
} from '../../support/requests/fixtures.ts'
import { join, joinBody, syncBody } from '../../support/requests/group-requests.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import {
  addBody,
  addPartitions,
  awaitCompleted,
  initBody,
  initProducer,
  onceCompleted,
  type Producer,
} from '../../support/requests/transaction-requests.ts'
import type { Script } from '../support/script.ts'

const TOPIC = 'steady'
const MANY = 'many'
const PARTITIONS = 300
const TOPIC_RESOURCE = 2
const SET = 0
const SMALL_BYTES = 1000
const DEFAULT_BYTES = 1_048_588
const LARGE_BYTES = 2000
const TOPICS = ['__consumer_offsets', '__transaction_state'] as const

/**
 * A coordinator write that is too large fails only for the client that caused it. Each internal topic has
 * one partition, which all clients share.
 */
export const refusedAppends: Script = {
  name: 'refused-appends',
  config: {
    ...IMMEDIATE_ASSIGNMENT,
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1',
  },
  async run(t) {
    await createTopic(t, TOPIC, 3)
    await createTopic(t, MANY, PARTITIONS)
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    const bystanders = await Bystanders.begin(t)
    await alter(t, 'max.message.bytes', SMALL_BYTES)
    await awaitLargeCommits(t, 'rejected')
    const memberId = await tooLarge(t, bystanders)
    await alter(t, 'max.message.bytes', DEFAULT_BYTES)
    await awaitLargeCommits(t, 'accepted')
    await allowedAgain(t, memberId)
    await bystanders.exercise('final state')
    // min.insync.replicas is capped at the replication factor, so writes still succeed.
    await alter(t, 'min.insync.replicas', 2)
    await bystanders.exercise('with min.insync.replicas=2')
    await bystanders.end()
  },
}

/** Sets a config of both internal topics, and waits until the broker reports it. */
async function alter(t: Session, name: string, value: number): Promise<void> {
  const configs = [{ name, configOperation: SET, value: `${value}` }]
  const resources = TOPICS.map((resourceName) => ({ resourceType: TOPIC_RESOURCE, resourceName }))
  await t.requestUnrecorded(ApiKey.IncrementalAlterConfigs, 1, {
    resources: resources.map((each) => ({ ...each, configs })),
    validateOnly: false,
  })
  const described = resources.map((each) => ({ ...each, configurationKeys: [name] }))
  await t.requestUnrecorded(
    ApiKey.DescribeConfigs,
    4,
    { resources: described },
    {
      until: ({ results }) =>
        results.every(({ configs: [config] }: Body) => config.value === `${value}`),
    },
  )
}

/** Waits until large commits have this outcome. Apache Kafka can report a config before the log applies it. */
async function awaitLargeCommits(t: Session, outcome: 'rejected' | 'accepted'): Promise<void> {
  await t.requestUnrecorded(ApiKey.OffsetCommit, 9, commitBody('bulky-offsets', 0, {}, LARGE), {
    until: ({ topics }) => (topics[0].partitions[0].errorCode === 0) === (outcome === 'accepted'),
  })
}

/** A classic group, a consumer group and a transaction, which other clients' failures must not affect. */
class Bystanders {
  private readonly t: Session
  private readonly classic: Body
  private readonly consumer: Member
  private readonly producer: Producer

  private constructor(t: Session, classic: Body, consumer: Member, producer: Producer) {
    this.t = t
    this.classic = classic
    this.consumer = consumer
    this.producer = producer
  }

  static async begin(t: Session): Promise<Bystanders> {
    const classic = await join(t, 7, 'steady')
    await t.request('the first syncs', ApiKey.SyncGroup, 5, syncBody('steady', classic))
    const member = new Member(t, 'steady-consumers', 'steady-member', {
      subscribedTopicNames: [TOPIC],
    })
    await member.join('joins')
    await member.acknowledge('acknowledges its assignment')
    const producer = await initProducer(t, 'steady')
    await addPartitions(t, producer, [{ name: MANY, partitions: [0] }])
    return new Bystanders(t, classic, member, producer)
  }

  #commits = 0
  #partition = 0

  async exercise(stage: string): Promise<void> {
    const { t, classic, consumer, producer } = this
    const { memberId, generationId } = classic
    const inGroup = { groupId: 'steady', memberId, generationId }
    await t.request(`${stage}, a heartbeat [NONE]`, ApiKey.Heartbeat, 4, inGroup)
    await commit(t, `${stage}, a commit [NONE]`, 'steady', ++this.#commits, {
      memberId,
      generationIdOrMemberEpoch: generationId,
    })
    await consumer.heartbeat(`${stage}, a heartbeat [NONE]`)
    await commit(t, `${stage}, a member's commit [NONE]`, 'steady-consumers', this.#commits, {
      memberId: consumer.memberId,
      generationIdOrMemberEpoch: consumer.memberEpoch,
    })
    const added = [{ name: MANY, partitions: [++this.#partition] }]
    await t.request(
      `${stage}, a partition is added [NONE]`,
      ApiKey.AddPartitionsToTxn,
      3,
      addBody(3, producer, added),
    )
    await this.recordState(stage)
  }

  /** Records the offsets, groups and transactions, which requires no write. */
  async recordState(stage: string): Promise<void> {
    const { t } = this
    for (const groupId of ['steady', 'steady-consumers']) {
      const groups = [{ groupId, topics: null }]
      await t.request(`${stage}, offsets`, ApiKey.OffsetFetch, 9, { groups, requireStable: false })
    }
    const groups = { groups: ['steady', 'bulky'], includeAuthorizedOperations: false }
    await t.request(`${stage}, the groups`, ApiKey.DescribeGroups, 5, groups, { unordered: true })
    const ids = { transactionalIds: ['steady', 'bulky'] }
    await t.request(`${stage}, the transactions`, ApiKey.DescribeTransactions, 0, ids, {
      unordered: true,
    })
  }

  async end(): Promise<void> {
    const { t, producer } = this
    const end = { ...producer, committed: true }
    await t.request('the transaction ends', ApiKey.EndTxn, 4, end)
    await awaitCompleted(t, 'steady')
    await this.recordState('at the end')
  }
}

async function commit(
  t: Session,
  label: string,
  ...args: Parameters<typeof commitBody>
): Promise<void> {
  await t.request(label, ApiKey.OffsetCommit, 9, commitBody(...args))
}

function commitBody(groupId: string, offset: number, more: object, metadata = ''): object {
  const partition = {
    partitionIndex: 0,
    committedOffset: BigInt(offset),
    committedMetadata: metadata,
  }
  return {
    groupId,
    memberId: '',
    generationIdOrMemberEpoch: -1,
    topics: [{ name: TOPIC, partitions: [partition] }],
    ...more,
  }
}

const LARGE = 'x'.repeat(LARGE_BYTES)
const ALL = Array.from({ length: PARTITIONS }, (_, partition) => partition)
const bulkyJoin = (memberId: string) =>
  joinBody('bulky', {
    memberId,
    protocols: [{ name: 'range', metadata: subscription([LARGE.slice(0, 249), LARGE]) }],
  })

/**
 * Sends requests whose records exceed the batch size limit, and checks the bystanders after each.
 *
 * @returns the member id in the oversized classic group
 */
async function tooLarge(t: Session, bystanders: Bystanders): Promise<string> {
  await commit(t, 'large metadata [UNKNOWN_SERVER_ERROR]', 'bulky-offsets', 1, {}, LARGE)
  await bystanders.exercise('after a commit')

  const first = await t.request('large', ApiKey.JoinGroup, 7, bulkyJoin(''))
  const joined = await t.request('large, again', ApiKey.JoinGroup, 7, bulkyJoin(first.memberId))
  await t.request('large [UNKNOWN_SERVER_ERROR]', ApiKey.SyncGroup, 5, syncBody('bulky', joined))
  await bystanders.exercise('after a sync')
  await t.request('large, once more', ApiKey.JoinGroup, 7, bulkyJoin(first.memberId))

  const subscribedTopicNames = Array.from({ length: 10 }, (_, i) => `${i}`.repeat(LARGE_BYTES / 10))
  const heartbeat = heartbeatBody('bulky-consumers', 'bulky-member', { subscribedTopicNames })
  await t.request(
    'large subscription [UNKNOWN_SERVER_ERROR]',
    ApiKey.ConsumerGroupHeartbeat,
    1,
    heartbeat,
  )
  await bystanders.exercise('after a heartbeat')

  const bulky = await initProducer(t, 'bulky')
  const request = addBody(3, bulky, [{ name: MANY, partitions: ALL }])
  await t.request('many partitions [UNKNOWN_SERVER_ERROR]', ApiKey.AddPartitionsToTxn, 3, request, {
    unordered: true,
  })
  await bystanders.exercise('after partitions')
  await concurrentCommits(t)
  await bystanders.exercise('after concurrent commits')
  const longId = 'y'.repeat(LARGE_BYTES)
  await t.request('a long id [UNKNOWN_SERVER_ERROR]', ApiKey.InitProducerId, 5, initBody(longId))
  await bystanders.exercise('after an id')
  return first.memberId
}

/** Sends concurrent commits that may share a batch. Every second one is too large. */
async function concurrentCommits(t: Session): Promise<void> {
  const responses = Array.from({ length: 10 }, (_, i) => {
    const metadata = i % 2 ? LARGE : `${i}`
    const body = commitBody(`at-once-${i}`, i, {}, metadata)
    return t.connection(`concurrent ${i}`).send(ApiKey.OffsetCommit, 9, body)
  })
  for (const [i, response] of (await Promise.all(responses)).entries()) {
    const expected = i % 2 ? 'UNKNOWN_SERVER_ERROR' : 'NONE'
    t.record(`concurrent commit ${i} [${expected}]`, response)
  }
}

/** The rejected requests succeed after the limit is raised. */
async function allowedAgain(t: Session, memberId: string): Promise<void> {
  await commit(t, 'large metadata, allowed [NONE]', 'bulky-offsets', 2, {}, LARGE)
  const joined = await t.request('large, allowed [NONE]', ApiKey.JoinGroup, 7, bulkyJoin(memberId))
  await t.request('large, allowed [NONE]', ApiKey.SyncGroup, 5, syncBody('bulky', joined))
  const bulky = await initProducer(t, 'bulky')
  const request = addBody(3, bulky, [{ name: MANY, partitions: ALL }])
  await t.request('many partitions, allowed [NONE]', ApiKey.AddPartitionsToTxn, 3, request, {
    unordered: true,
  })
  const end = { ...bulky, committed: false }
  await t.request('allowed', ApiKey.EndTxn, 4, end, onceCompleted)
  await awaitCompleted(t, 'bulky')
}
