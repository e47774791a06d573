import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { IMMEDIATE_ASSIGNMENT, Member } from '../../support/requests/consumer-requests.ts'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
  UNKNOWN_ID,
  withTopicIds,
} from '../../support/requests/fixtures.ts'
import { join, joinBody, syncBody } from '../../support/requests/group-requests.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import {
  addBody,
  awaitCompleted,
  initBody,
  initProducer,
  onceCompleted,
  type Producer,
  produceBody,
  type Topic,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import { type Script, versionsOf } from '../support/script.ts'
import { createGroupTopic } from '../support/topic-order.ts'

const OFFSETS = '__consumer_offsets'
const STATE = '__transaction_state'
const NOT_COORDINATOR = 16

/** The coordinators' internal topics: before their creation, after adding partitions, and after deletion. */
export const coordinatorTopics: Script = {
  name: 'coordinator-topics',
  config: IMMEDIATE_ASSIGNMENT,
  async run(t) {
    const topic = { name: 'used', topicId: await createTopic(t, 'used', 2) }
    await beforeCreation(t)
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    await createGroupTopic(t, 'a', 2)
    await withMorePartitions(t, topic)
    await groupsDeleted(t, topic)
    await transactionsDeleted(t, topic)
  },
}

function commitBody(groupId: string, more: object = {}): object {
  const partitions = [{ partitionIndex: 0, committedOffset: 7n, committedMetadata: '' }]
  return {
    groupId,
    memberId: '',
    generationIdOrMemberEpoch: -1,
    topics: [{ name: 'used', partitions }],
    ...more,
  }
}

async function beforeCreation(t: Session): Promise<void> {
  const unknownProducer: Producer = { transactionalId: UNKNOWN_ID, producerId: 7, producerEpoch: 0 }
  for (const version of versionsOf(ApiKey.TxnOffsetCommit)) {
    const request = (label: string, groupId: string) => {
      const body = withTopicIds(t, { ...commitBody(groupId), ...unknownProducer })
      return t.request(label, ApiKey.TxnOffsetCommit, version, body)
    }
    await request('before [COORDINATOR_NOT_AVAILABLE]', 'g')
    await request('before, with an empty group id [INVALID_GROUP_ID]', '')
  }
  await t.request('before [NOT_COORDINATOR]', ApiKey.OffsetCommit, 8, commitBody('g'))
  await t.request('before [NOT_COORDINATOR]', ApiKey.JoinGroup, 3, joinBody('g'))
}

const IDS = Array.from({ length: 8 }, (_, index) => `some-${index}`)

/** After partitions are added, ids still map to their old partitions until the broker restarts. */
async function withMorePartitions(t: Session, topic: Topic): Promise<void> {
  for (const id of IDS) await t.request('commit', ApiKey.OffsetCommit, 8, commitBody(id))
  const producers: Producer[] = []
  for (const id of IDS) producers.push(await initProducer(t, id))
  for (const each of producers) await write(t, 'open', topic, each)
  const joined = await join(t, 3, 'classic')
  await t.request('classic', ApiKey.SyncGroup, 3, syncBody('classic', joined))
  const member = new Member(t, 'consumer', 'm', { subscribedTopicNames: ['a'] })
  await member.join('joins')
  for (const name of [OFFSETS, STATE]) await grow(t, name, 60)
  for (const id of IDS) {
    await t.request('retained', ApiKey.OffsetFetch, 8, { groups: [{ groupId: id, topics: null }] })
    await t.request('commit', ApiKey.OffsetCommit, 8, commitBody(id))
  }
  const { memberId, generationId } = joined
  await t.request('classic', ApiKey.Heartbeat, 3, { groupId: 'classic', memberId, generationId })
  await member.acknowledge('heartbeats')
  for (const each of producers) {
    await t.request('retained', ApiKey.EndTxn, 5, { ...each, committed: true }, onceCompleted)
    await awaitCompleted(t, each.transactionalId)
    const body = initBody(each.transactionalId)
    await t.request('retained', ApiKey.InitProducerId, 5, body, onceCompleted)
  }
}

async function grow(t: Session, name: string, count: number): Promise<void> {
  const topics = [{ name, count, assignments: null }]
  const body = { topics, timeoutMs: 10_000, validateOnly: false }
  await t.request('more', ApiKey.CreatePartitions, 3, body)
  await t.requestUnrecorded(
    ApiKey.Metadata,
    12,
    { topics: [{ name }], allowAutoTopicCreation: false },
    { until: ({ topics: [grown] }) => grown.partitions.length === count },
  )
}

function write(
  t: Session,
  label: string,
  topic: Topic,
  producer: Producer,
  sequence = 0,
): Promise<Body> {
  const { transactionalId } = producer
  const batch = transactionalBatch(producer, sequence)
  return t.request(label, ApiKey.Produce, 12, produceBody(12, topic, batch, { transactionalId }))
}

async function remove(t: Session, name: string): Promise<void> {
  await t.request('remove', ApiKey.DeleteTopics, 6, { topics: [{ name }], timeoutMs: 10_000 })
}

/** Deleting the offsets topic unloads all groups. The next FindCoordinator recreates it. */
async function groupsDeleted(t: Session, topic: Topic): Promise<void> {
  const groupId = 'deleted'
  const joined = await join(t, 3, groupId)
  const { memberId, generationId } = joined
  const member = new Member(t, 'deleted-consumer', 'm', { subscribedTopicNames: ['a'] })
  await member.join('joins')
  const producer = await initProducer(t, 'deleted-groups')
  await write(t, 'open', topic, producer)
  const inTransaction = (label: string) => {
    const body = { ...commitBody('deleted-txn'), ...producer }
    return t.request(label, ApiKey.TxnOffsetCommit, 5, body)
  }
  await inTransaction('pending')
  await remove(t, OFFSETS)
  const heartbeat = { groupId, memberId, generationId }
  const untilUnloaded: RequestOptions = { until: ({ errorCode }) => errorCode === NOT_COORDINATOR }
  await t.request('topic deleted [NOT_COORDINATOR]', ApiKey.Heartbeat, 3, heartbeat, untilUnloaded)
  await member.heartbeat('has no coordinator [NOT_COORDINATOR]', {}, untilUnloaded)
  await t.request(
    'topic deleted [NOT_COORDINATOR]',
    ApiKey.JoinGroup,
    3,
    joinBody(groupId, { memberId }),
  )
  await t.request('topic deleted [NOT_COORDINATOR]', ApiKey.OffsetCommit, 8, commitBody(groupId))
  await t.request('topic deleted [NOT_COORDINATOR]', ApiKey.OffsetFetch, 8, {
    groups: [{ groupId, topics: null }],
  })
  await t.request('topic deleted [NOT_COORDINATOR]', ApiKey.DescribeGroups, 6, {
    groups: [groupId],
  })
  await t.request('topic deleted [NOT_COORDINATOR]', ApiKey.DeleteGroups, 2, {
    groupsNames: [groupId],
  })
  await inTransaction('topic deleted [COORDINATOR_NOT_AVAILABLE]')
  await t.request('topic deleted', ApiKey.EndTxn, 5, { ...producer, committed: true })
  await awaitCompleted(t, producer.transactionalId)
  await prepareEveryGroup(t)
  await t.request('topic recreated [UNKNOWN_MEMBER_ID]', ApiKey.Heartbeat, 3, heartbeat)
  await member.heartbeat('is unknown [GROUP_ID_NOT_FOUND]')
  await t.request('topic recreated', ApiKey.OffsetFetch, 8, {
    groups: [{ groupId: 'some-0', topics: null }],
  })
  await t.request('topic recreated', ApiKey.OffsetCommit, 8, commitBody(groupId))
}

/** Deleting the transaction state topic leaves open transactions hanging until they are aborted manually. */
async function transactionsDeleted(t: Session, topic: Topic): Promise<void> {
  const id = 'deleted-transactions'
  const producer = await initProducer(t, id)
  await write(t, 'open', topic, producer)
  await remove(t, STATE)
  const describe = { transactionalIds: [id] }
  await t.request('topic deleted [NOT_COORDINATOR]', ApiKey.DescribeTransactions, 0, describe, {
    until: ({ transactionStates: [{ errorCode }] }) => errorCode === NOT_COORDINATOR,
  })
  await t.request('topic deleted [NOT_COORDINATOR]', ApiKey.InitProducerId, 5, initBody(id))
  await t.request('topic deleted [NOT_COORDINATOR]', ApiKey.EndTxn, 5, {
    ...producer,
    committed: true,
  })
  const added = [{ name: topic.name, partitions: [1] }]
  await t.request(
    'topic deleted [NOT_COORDINATOR]',
    ApiKey.AddPartitionsToTxn,
    3,
    addBody(3, producer, added),
  )
  await write(t, 'topic deleted', topic, producer, 2)
  await prepareTransactions(t)
  await t.request(
    'topic recreated [TRANSACTIONAL_ID_NOT_FOUND]',
    ApiKey.DescribeTransactions,
    0,
    describe,
  )
  await t.request('topic recreated [INVALID_PRODUCER_ID_MAPPING]', ApiKey.EndTxn, 5, {
    ...producer,
    committed: true,
  })
  await t.request('topic recreated', ApiKey.InitProducerId, 5, initBody(id))
  const producersRequest = { topics: [{ name: topic.name, partitionIndexes: [0] }] }
  await t.request('a hanging transaction', ApiKey.DescribeProducers, 0, producersRequest, {
    unordered: true,
  })
  const topics = [{ name: topic.name, partitionIndexes: [0] }]
  const marker = { ...producer, transactionResult: false, coordinatorEpoch: 0, topics }
  await t.request('manual abort', ApiKey.WriteTxnMarkers, 1, { markers: [marker] })
  await t.request('after the manual abort', ApiKey.DescribeProducers, 0, producersRequest, {
    unordered: true,
  })
}
