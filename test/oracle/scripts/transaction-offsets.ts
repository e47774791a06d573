import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
  UNKNOWN_ID,
  withTopicIds,
} from '../../support/requests/fixtures.ts'
import { join, joinBody, syncBody } from '../../support/requests/group-requests.ts'
import type { Session } from '../../support/requests/session.ts'
import {
  atEpoch,
  awaitCompleted,
  endTransaction,
  initProducer,
  type Producer,
  producerOf,
} from '../../support/requests/transaction-requests.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** Transactional offset commits, and offset fetches while they are pending. */
export const transactionOffsets: Script = {
  name: 'transaction-offsets',
  async run(t) {
    await prepareEveryGroup(t)
    await prepareTransactions(t)
    const topicId = await createTopic(t, 'consumed', 3)
    for (const version of versionsOf(ApiKey.TxnOffsetCommit)) await commit(t, version)
    for (const version of versionsOf(ApiKey.TxnOffsetCommit)) await asMember(t, version)
    for (const version of versionsOf(ApiKey.OffsetFetch)) await pending(t, version, topicId)
    await concurrentCommits(t)
    await fencedInstance(t)
    await offsetDeleted(t)
    await groupDeleted(t)
  },
}

interface Committed {
  readonly partitionIndex: number
  readonly committedOffset: bigint
  readonly committedMetadata?: string | null
}

function commitBody(
  version: number,
  producer: Producer,
  groupId: string,
  partitions: readonly Committed[],
  more: object = {},
): object {
  return {
    ...producer,
    groupId,
    ...(version >= 3 && { generationId: -1, memberId: '' }),
    topics: [
      {
        name: 'consumed',
        partitions: partitions.map((each) => ({ committedMetadata: 'note', ...each })),
      },
    ],
    ...more,
  }
}

async function addGroup(t: Session, producer: Producer, groupId: string): Promise<void> {
  await t.requestUnrecorded(
    ApiKey.AddOffsetsToTxn,
    3,
    { ...producer, groupId },
    { until: ({ errorCode }) => errorCode === 0 },
  )
}

const fetchBody = (groupId: string, requireStable = true): object => ({
  groups: [{ groupId, topics: null }],
  requireStable,
})

async function commit(t: Session, version: number): Promise<void> {
  const groupId = topicName('txn-group', version)
  let producer = await initProducer(t, topicName('txn-commit', version))
  const request = (label: string, partitions: readonly Committed[], more: object = {}) =>
    t.request(
      label,
      ApiKey.TxnOffsetCommit,
      version,
      withTopicIds(t, commitBody(version, { ...producer, ...more }, groupId, partitions, more)),
    )
  const one = [{ partitionIndex: 0, committedOffset: 5n }]
  // The broker verifies the transactional id only until the transaction's first commit succeeds.
  await request('an unknown transactional id [INVALID_PRODUCER_ID_MAPPING]', one, {
    transactionalId: UNKNOWN_ID,
  })
  await request('an empty transactional id [INVALID_REQUEST]', one, { transactionalId: '' })
  await request('not added [INVALID_TXN_STATE, v4+ TRANSACTION_ABORTABLE, v5+ NONE]', one)
  if (version < 5) await addGroup(t, producer, groupId)
  await request('one', one)
  await request('more', [
    { partitionIndex: 1, committedOffset: 2n ** 40n, committedMetadata: null },
    { partitionIndex: 0, committedOffset: 6n },
  ])
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', [
    { partitionIndex: 9, committedOffset: 1n },
  ])
  const elsewhere = [{ name: 'no', partitions: [{ ...one[0], committedMetadata: '' }] }]
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION, v6+ UNKNOWN_TOPIC_ID]', [], {
    topics: elsewhere,
  })
  await request('too much metadata [OFFSET_METADATA_TOO_LARGE]', [
    { ...one[0]!, committedMetadata: 'x'.repeat(5000) },
  ])
  await request('a negative offset', [{ partitionIndex: 2, committedOffset: -5n }])
  await request('an empty request', [], { topics: [] })
  await request('no partitions', [])
  await request('an empty group [INVALID_GROUP_ID]', one, { groupId: '' })
  await request(
    'a group that was not added [INVALID_TXN_STATE, v4+ TRANSACTION_ABORTABLE, v5+ NONE]',
    one,
    { groupId: 'other' },
  )
  await request('a future epoch [INVALID_PRODUCER_EPOCH]', one, { producerEpoch: 77 })
  await request('a negative epoch [INVALID_PRODUCER_EPOCH]', one, { producerEpoch: -1 })
  await request('another producer [INVALID_PRODUCER_ID_MAPPING]', one, {
    producerId: producer.producerId + 1000,
  })
  await request('an unknown transactional id after a commit [NONE]', one, {
    transactionalId: UNKNOWN_ID,
  })
  await request('an empty transactional id after a commit [NONE]', one, { transactionalId: '' })
  if (version >= 3) {
    await request('an unknown member [UNKNOWN_MEMBER_ID]', one, {
      memberId: UNKNOWN_ID,
      generationId: 1,
    })
    await request('a generation without a member [UNKNOWN_MEMBER_ID]', one, { generationId: 1 })
    await request('an unknown instance [UNKNOWN_MEMBER_ID]', one, {
      groupInstanceId: 'i',
      memberId: 'm',
      generationId: 1,
    })
  }
  const groups = [{ groupId, topics: [{ name: 'consumed', partitionIndexes: [0] }] }]
  await t.request('pending [UNSTABLE_OFFSET_COMMIT]', ApiKey.OffsetFetch, 8, {
    groups,
    requireStable: true,
  })
  await t.request('pending, all topics [NONE]', ApiKey.OffsetFetch, 8, fetchBody(groupId))
  await t.request('pending, without requireStable', ApiKey.OffsetFetch, 8, {
    groups,
    requireStable: false,
  })
  const endVersion = version >= 5 ? 5 : 4
  const ended = await t.request('ends', ApiKey.EndTxn, endVersion, { ...producer, committed: true })
  await awaitCompleted(t, producer.transactionalId)
  await t.request('committed', ApiKey.OffsetFetch, 8, fetchBody(groupId), { unordered: true })
  await request(
    'after the transaction [INVALID_TXN_STATE, v4+ TRANSACTION_ABORTABLE, v5+ INVALID_PRODUCER_EPOCH]',
    one,
  )
  if (version < 5) return
  producer = producerOf(producer.transactionalId, ended)
  await request('after the transaction, with the next epoch [NONE]', [
    { partitionIndex: 0, committedOffset: 99n },
  ])
  await request(
    'with an old epoch [INVALID_PRODUCER_EPOCH]',
    one,
    atEpoch(producer, producer.producerEpoch - 1),
  )
  await t.request('aborts', ApiKey.EndTxn, 5, { ...producer, committed: false })
  await awaitCompleted(t, producer.transactionalId)
  await t.request('aborted', ApiKey.OffsetFetch, 8, fetchBody(groupId), { unordered: true })
}

/** A member of a classic group commits in its generation only. */
async function asMember(t: Session, version: number): Promise<void> {
  const groupId = topicName('txn-member', version)
  const joined = await join(t, 4, groupId)
  const { memberId, generationId } = joined
  const producer = await initProducer(t, groupId)
  await addGroup(t, producer, groupId)
  const request = (label: string, more: object = {}) =>
    t.request(
      label,
      ApiKey.TxnOffsetCommit,
      version,
      withTopicIds(
        t,
        commitBody(version, producer, groupId, [{ partitionIndex: 0, committedOffset: 5n }], more),
      ),
    )
  await request('before the sync')
  if (version >= 3) await request('a member before the sync', { memberId, generationId })
  await t.request('sync', ApiKey.SyncGroup, 4, syncBody(groupId, joined))
  await request('without a member')
  if (version < 3) return endTransaction(t, producer, true)
  await request('a member', { memberId, generationId })
  await request('another generation [ILLEGAL_GENERATION]', {
    memberId,
    generationId: generationId + 1,
  })
  await request('no generation [ILLEGAL_GENERATION]', { memberId, generationId: -1 })
  await request('another member [UNKNOWN_MEMBER_ID]', { memberId: UNKNOWN_ID, generationId })
  await request('no member [UNKNOWN_MEMBER_ID]', { memberId: '', generationId })
  await request('an instance [UNKNOWN_MEMBER_ID]', { memberId, generationId, groupInstanceId: 'i' })
  await endTransaction(t, producer, true)
  await t.request('committed', ApiKey.OffsetFetch, 8, fetchBody(groupId))
}

/** While a commit is pending, a fetch with `requireStable` returns UNSTABLE_OFFSET_COMMIT. */
async function pending(t: Session, version: number, topicId: string): Promise<void> {
  const groupId = topicName('pending', version)
  const producer = await initProducer(t, groupId)
  const named = version >= 10 ? { topicId } : { name: 'consumed' }
  const request = async (label: string) => {
    for (const requireStable of version >= 7 ? [true, false] : [false]) {
      const some = [{ ...named, partitionIndexes: [0, 1, 2] }]
      for (const topics of version >= 2 ? [some, null] : [some]) {
        const body = version >= 8 ? { groups: [{ groupId, topics }] } : { groupId, topics }
        await t.request(
          `${label}, ${topics ? 'some' : 'all'}${requireStable ? ' stable' : ''}`,
          ApiKey.OffsetFetch,
          version,
          { ...body, ...(version >= 7 && { requireStable }) },
          { unordered: true },
        )
      }
    }
  }
  await t.requestUnrecorded(ApiKey.OffsetCommit, 9, {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [
      {
        name: 'consumed',
        partitions: [0, 1].map((partitionIndex) => ({
          partitionIndex,
          committedOffset: 3n,
          committedMetadata: 'before',
        })),
      },
    ],
  })
  for (const committed of [false, true]) {
    await addGroup(t, producer, groupId)
    const both = [0, 2].map((partitionIndex) => ({ partitionIndex, committedOffset: 8n }))
    await t.request('commit', ApiKey.TxnOffsetCommit, 3, commitBody(3, producer, groupId, both))
    await request('pending')
    await endTransaction(t, producer, committed)
    await request(committed ? 'committed' : 'aborted')
  }
}

/** Two producers, and a plain commit, in one group and partition. */
async function concurrentCommits(t: Session): Promise<void> {
  const groupId = 'two-at-once'
  const [a, b] = [await initProducer(t, 'at-once-a'), await initProducer(t, 'at-once-b')]
  const request = (label: string, producer: Producer, committedOffset: bigint) => {
    const body = commitBody(3, producer, groupId, [{ partitionIndex: 0, committedOffset }])
    return t.request(label, ApiKey.TxnOffsetCommit, 3, body)
  }
  await addGroup(t, a, groupId)
  await addGroup(t, b, groupId)
  await request('first', a, 10n)
  await request('second', b, 20n)
  await endTransaction(t, b, true)
  await t.request('one pending [UNSTABLE_OFFSET_COMMIT]', ApiKey.OffsetFetch, 8, fetchBody(groupId))
  await t.request('plain', ApiKey.OffsetCommit, 9, {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    topics: [
      {
        name: 'consumed',
        partitions: [{ partitionIndex: 0, committedOffset: 30n, committedMetadata: '' }],
      },
    ],
  })
  await t.request(
    'plain, one pending [UNSTABLE_OFFSET_COMMIT]',
    ApiKey.OffsetFetch,
    8,
    fetchBody(groupId),
  )
  await t.request(
    'plain, one pending, without requireStable',
    ApiKey.OffsetFetch,
    8,
    fetchBody(groupId, false),
  )
  await endTransaction(t, a, true)
  await t.request('the latest commit wins', ApiKey.OffsetFetch, 8, fetchBody(groupId))
}

/** A static member commits after another member has taken over its instance id. */
async function fencedInstance(t: Session): Promise<void> {
  const groupId = 'fenced-instance'
  const instance = { groupInstanceId: 'i' }
  const joined = await join(t, 9, groupId, instance)
  await t.request('sync', ApiKey.SyncGroup, 5, syncBody(groupId, joined, instance))
  await t.request('restarted', ApiKey.JoinGroup, 9, joinBody(groupId, instance))
  const producer = await initProducer(t, groupId)
  await addGroup(t, producer, groupId)
  const member = { ...instance, memberId: joined.memberId, generationId: joined.generationId }
  const one = [{ partitionIndex: 0, committedOffset: 1n }]
  for (const version of versionsOf(ApiKey.TxnOffsetCommit).filter((each) => each >= 3)) {
    const body = withTopicIds(t, commitBody(version, producer, groupId, one, member))
    await t.request('fenced [FENCED_INSTANCE_ID]', ApiKey.TxnOffsetCommit, version, body)
  }
}

/** Commits an offset in a new transaction, and leaves the transaction open. */
async function commitPending(t: Session, groupId: string): Promise<Producer> {
  const producer = await initProducer(t, groupId)
  await addGroup(t, producer, groupId)
  const one = [{ partitionIndex: 0, committedOffset: 1n }]
  await t.request('commit', ApiKey.TxnOffsetCommit, 3, commitBody(3, producer, groupId, one))
  return producer
}

/** Describing a group that has a pending offset, and deleting that offset. */
async function offsetDeleted(t: Session): Promise<void> {
  const groupId = 'offset-deleted'
  const producer = await commitPending(t, groupId)
  await t.request('pending', ApiKey.DescribeGroups, 5, { groups: [groupId] })
  await t.request('pending', ApiKey.OffsetDelete, 0, {
    groupId,
    topics: [{ name: 'consumed', partitions: [{ partitionIndex: 0 }] }],
  })
  await endTransaction(t, producer, true)
  await t.request('committed after OffsetDelete', ApiKey.OffsetFetch, 8, fetchBody(groupId))
}

/** Deleting a group that has a pending offset. */
async function groupDeleted(t: Session): Promise<void> {
  const groupId = 'group-deleted'
  const producer = await commitPending(t, groupId)
  await t.request('pending [NONE]', ApiKey.DeleteGroups, 2, { groupsNames: [groupId] })
  await t.request('again [GROUP_ID_NOT_FOUND]', ApiKey.DeleteGroups, 2, { groupsNames: [groupId] })
  await endTransaction(t, producer, true)
  await t.request('committed after the deletion', ApiKey.OffsetFetch, 8, fetchBody(groupId))
  await t.request('final state', ApiKey.DescribeGroups, 5, { groups: [groupId] })
}
