import { inspect } from 'node:util'
import { pause } from '../../../src/env/time/clock.ts'
import type { ApiName } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { heartbeatBody } from '../../support/requests/consumer-requests.ts'
import { errorCodesIn } from '../../support/requests/expected-errors.ts'
import { batchOf } from '../../support/requests/fixtures.ts'
import { joinBody, syncBody } from '../../support/requests/group-requests.ts'
import type { Body } from '../../support/requests/session.ts'
import { statelessTopology, streamsBody } from '../../support/requests/streams-requests.ts'
import { addBody, type Producer, producerOf } from '../../support/requests/transaction-requests.ts'
import { ACTIVE_CONTROLLER, type Cluster, type Connection, FOREVER_MS } from './cluster.ts'

/** The groups and the transactional id whose names start with `mine` get uncommitted writes. */
export const OWNERS = ['mine', 'other'] as const
const REPLICATED_TOPICS = [
  'replicated',
  '__consumer_offsets',
  '__transaction_state',
  '__share_group_state',
]
const TRANSACTIONAL_IDS = [...OWNERS, 'adding', 'offsets', 'producing', 'ending', 'fenced']
export const LONG_SESSION = { sessionTimeoutMs: FOREVER_MS }

/** The state that exists before the cluster degrades. */
export interface Fixture {
  readonly topicIds: Record<string, string>
  /** By transactional id. Each has an open transaction with the topic `mine`. */
  readonly producers: Record<string, Producer>
  /** The last JoinGroup or heartbeat response of each group's only member, by group id. */
  readonly members: Record<string, Body>
}

/** Repeats a request until it has no error, and its response satisfies `isDone`. */
export type Persist = (
  api: ApiName,
  version: number,
  body: object,
  isDone?: (response: Body) => boolean,
) => Promise<Body>

export function persistOn(cluster: Cluster, connection: Connection): Persist {
  return async (api, version, body, isDone = () => true) => {
    const deadline = cluster.clock.now() + 60_000
    for (; ; await pause(cluster.clock, 200)) {
      const response = await connection.send(api, version, body).catch((error: Error) => error)
      const isError = (code: number) => code !== 0 && code !== ErrorCode.MEMBER_ID_REQUIRED
      const hasFailed = response instanceof Error || [...errorCodesIn(response)].some(isError)
      if (!hasFailed && isDone(response)) return response
      if (cluster.clock.now() > deadline)
        throw new Error(`Timed out repeating ${api}: ${inspect(response, { depth: 6 })}`)
    }
  }
}

export const topicOn = (name: string, brokerIds: readonly number[]): object => ({
  name,
  numPartitions: -1,
  replicationFactor: -1,
  assignments: [{ partitionIndex: 0, brokerIds }],
  configs: [{ name: 'min.insync.replicas', value: `${brokerIds.length}` }],
})

export const offsetsAt = (committedOffset: bigint): object[] => [
  { name: 'mine', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] },
]

export const produceTo = (name: string, records: Buffer, more: object = {}): object => ({
  transactionalId: null,
  acks: -1,
  timeoutMs: 5000,
  topicData: [{ name, partitionData: [{ index: 0, records }] }],
  ...more,
})

export const shareState = (groupId: string, { topicIds }: Fixture, more: object = {}): object => ({
  groupId,
  topics: [{ topicId: topicIds.mine, partitions: [{ partition: 0, leaderEpoch: 0, ...more }] }],
})

export async function createFixture(cluster: Cluster, persist: Persist): Promise<Fixture> {
  const fixture: Fixture = { topicIds: {}, producers: {}, members: {} }
  await persist('Metadata', 12, { topics: [] }, ({ brokers }) => brokers.length === 3)
  const quorum = {
    topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
  }
  await persist(
    'DescribeQuorum',
    0,
    quorum,
    ({ topics }) => topics[0].partitions[0].leaderId === ACTIVE_CONTROLLER,
  )
  const topics = [
    ...[...OWNERS, 'growing', 'doomed'].map((name) => topicOn(name, [1])),
    ...REPLICATED_TOPICS.map((name) => topicOn(name, [1, 2])),
  ]
  const created = await persist('CreateTopics', 7, { topics, timeoutMs: 30_000 })
  for (const { name, topicId } of created.topics) fixture.topicIds[name] = topicId
  for (const name of [...OWNERS, 'replicated'])
    await persist('Produce', 9, produceTo(name, batchOf(['a'])))
  for (const owner of OWNERS) await createGroups(persist, owner, fixture)
  fixture.members.syncing = await join(persist, 'syncing')
  await persist('OffsetCommit', 9, { groupId: 'doomed', memberId: '', topics: offsetsAt(1n) })
  for (const transactionalId of TRANSACTIONAL_IDS) {
    const init = { transactionalId, transactionTimeoutMs: FOREVER_MS }
    const producer = producerOf(transactionalId, await persist('InitProducerId', 5, init))
    await persist(
      'AddPartitionsToTxn',
      3,
      addBody(3, producer, [{ name: 'mine', partitions: [0] }]),
    )
    fixture.producers[transactionalId] = producer
  }
  await persist('AddOffsetsToTxn', 3, { ...fixture.producers.offsets, groupId: 'other' })
  // The followers learn the last high watermark.
  await pause(cluster.clock, 2000)
  return fixture
}

async function join(persist: Persist, groupId: string): Promise<Body> {
  const timeouts = { ...LONG_SESSION, rebalanceTimeoutMs: FOREVER_MS }
  const { memberId } = await persist('JoinGroup', 9, joinBody(groupId, timeouts))
  return persist('JoinGroup', 9, joinBody(groupId, { ...timeouts, memberId }))
}

/** Creates a group of each type with one member, a group with only offsets, and a share state. */
async function createGroups(persist: Persist, owner: string, fixture: Fixture): Promise<void> {
  const { members } = fixture
  await persist('OffsetCommit', 9, { groupId: owner, memberId: '', topics: offsetsAt(1n) })

  const classic = `${owner}-classic`
  const joined = await join(persist, classic)
  await persist('SyncGroup', 5, syncBody(classic, joined))
  members[classic] = joined

  const subscription = { subscribedTopicNames: ['mine'] }
  const consumers = `${owner}-consumers`
  const consumer = heartbeatBody(consumers, 'member', subscription)
  members[consumers] = await persist('ConsumerGroupHeartbeat', 1, consumer)

  const streams = `${owner}-streams`
  const instance = streamsBody(streams, 'member', { topology: statelessTopology('mine') })
  members[streams] = await persist('StreamsGroupHeartbeat', 0, instance)

  const shared = `${owner}-shared`
  const share = { groupId: shared, memberId: 'member', memberEpoch: 0, ...subscription }
  members[shared] = await persist(
    'ShareGroupHeartbeat',
    1,
    share,
    ({ assignment }) => assignment?.topicPartitions.length === 1,
  )

  const initial = { stateEpoch: 1, startOffset: 0 }
  await persist('InitializeShareGroupState', 0, shareState(`${owner}-state`, fixture, initial))
  await persist('ReadShareGroupState', 0, shareState(`${owner}-state`, fixture))
}
