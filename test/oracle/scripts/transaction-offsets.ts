import { ApiKey } from '../../../src/protocol/api-keys.js'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
  UNKNOWN_ID,
  withTopicIds,
} from '../../support/requests/fixtures.js'
import { join, syncBody } from '../../support/requests/group-requests.js'
import type { Session } from '../../support/requests/session.js'
import {
  atEpoch,
  awaitCompleted,
  endTransaction,
  initProducer,
  type Producer,
  producerOf,
} from '../../support/requests/transaction-requests.js'
import { type Script, topicName, versionsOf } from '../support/script.js'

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
    await deletedMeanwhile(t)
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
  await request('not added', one)
  if (version < 5) await addGroup(t, producer, groupId)
  await request('one', one)
  await request('more', [
    { partitionIndex: 1, committedOffset: 2n ** 40n, committedMetadata: null },
    { partitionIndex: 0, committedOffset: 6n },
  ])
  await request('an unknown partition', [{ partitionIndex: 9, committedOffset: 1n }])
  const elsewhere = [{ name: 'no', partitions: [{ ...one[0], committedMetadata: '' }] }]
  await request('an unknown topic', [], { topics: elsewhere })
  await request('too much metadata', [{ ...one[0]!, committedMetadata: 'x'.repeat(5000) }])
  await request('a negative offset', [{ partitionIndex: 2, committedOffset: -5n }])
  await request('an empty request', [], { topics: [] })
  await request('no partitions', [])
  await request('an empty group', one, { groupId: '' })
  await request('a group that was not added', one, { groupId: 'other' })
  await request('a future epoch', one, { producerEpoch: 77 })
  await request('a negative epoch', one, { producerEpoch: -1 })
  await request('another producer', one, { producerId: producer.producerId + 1000 })
  await request('an unknown transactional id', one, { transactionalId: UNKNOWN_ID })
  await request('an empty transactional id', one, { transactionalId: '' })
  if (version >= 3) {
    await request('an unknown member', one, { memberId: UNKNOWN_ID, generationId: 1 })
    await request('a generation without a member', one, { generationId: 1 })
    await request('an unknown instance', one, {
      groupInstanceId: 'i',
      memberId: 'm',
      generationId: 1,
    })
  }
  await t.request('pending', ApiKey.OffsetFetch, 8, fetchBody(groupId))
  await t.request(
    'pending, without requireStable',
    ApiKey.OffsetFetch,
    8,
    fetchBody(groupId, false),
  )
  const endVersion = version >= 5 ? 5 : 4
  const ended = await t.request('ends', ApiKey.EndTxn, endVersion, { ...producer, committed: true })
  await awaitCompleted(t, producer.transactionalId)
  await t.request('committed', ApiKey.OffsetFetch, 8, fetchBody(groupId), { unordered: true })
  await request('after the transaction', one)
  if (version >= 5) producer = producerOf(producer.transactionalId, ended)
  await request('after the transaction, with the next epoch', [
    { partitionIndex: 0, committedOffset: 99n },
  ])
  await request('with an old epoch', one, atEpoch(producer, producer.producerEpoch - 1))
  const ongoing = version >= 5
  if (ongoing) await t.request('aborts', ApiKey.EndTxn, 5, { ...producer, committed: false })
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
  await request('another generation', { memberId, generationId: generationId + 1 })
  await request('no generation', { memberId, generationId: -1 })
  await request('another member', { memberId: UNKNOWN_ID, generationId })
  await request('no member', { memberId: '', generationId })
  await request('an instance', { memberId, generationId, groupInstanceId: 'i' })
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
  await t.request('one pending', ApiKey.OffsetFetch, 8, fetchBody(groupId))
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
  await t.request('plain, one pending', ApiKey.OffsetFetch, 8, fetchBody(groupId))
  await t.request(
    'plain, one pending, without requireStable',
    ApiKey.OffsetFetch,
    8,
    fetchBody(groupId, false),
  )
  await endTransaction(t, a, true)
  await t.request('the latest commit wins', ApiKey.OffsetFetch, 8, fetchBody(groupId))
}

/** Describing and deleting a group that has pending offsets. */
async function deletedMeanwhile(t: Session): Promise<void> {
  const groupId = 'deleted-meanwhile'
  const producer = await initProducer(t, groupId)
  await addGroup(t, producer, groupId)
  const one = [{ partitionIndex: 0, committedOffset: 1n }]
  await t.request('commit', ApiKey.TxnOffsetCommit, 3, commitBody(3, producer, groupId, one))
  await t.request('pending', ApiKey.DescribeGroups, 5, { groups: [groupId] })
  await t.request('pending', ApiKey.OffsetDelete, 0, {
    groupId,
    topics: [{ name: 'consumed', partitions: [{ partitionIndex: 0 }] }],
  })
  await t.request('pending', ApiKey.DeleteGroups, 2, { groupsNames: [groupId] })
  await t.request('again', ApiKey.DeleteGroups, 2, { groupsNames: [groupId] })
  await endTransaction(t, producer, true)
  await t.request('committed after the deletion', ApiKey.OffsetFetch, 8, fetchBody(groupId))
  await t.request('final state', ApiKey.DescribeGroups, 5, { groups: [groupId] })
}
