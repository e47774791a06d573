import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  createTopic,
  NO_TOPIC_ID,
  prepareGroups,
  UNKNOWN_ID,
} from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** Committed offsets: commit, fetch and delete, by simple consumers and by members. */
export const offsets: Script = {
  name: 'offsets',
  async run(t) {
    await prepareGroups(t)
    const topicId = await createTopic(t, 'committed', 3)
    for (const version of versionsOf(ApiKey.OffsetCommit)) await commit(t, version, topicId)
    for (const version of versionsOf(ApiKey.OffsetFetch)) await fetch(t, version, topicId)
    await asMember(t)
    await remove(t)
  },
}

function commitBody(version: number, groupId: string, topics: object[], more: object = {}): object {
  return {
    groupId,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    ...(version < 5 && { retentionTimeMs: -1 }),
    topics,
    ...more,
  }
}

function partition(partitionIndex: number, committedOffset: bigint, more: object = {}): object {
  return { partitionIndex, committedOffset, committedMetadata: 'note', ...more }
}

async function commit(t: Session, version: number, topicId: string): Promise<void> {
  const groupId = topicName('commit', version)
  const named = version >= 10 ? { topicId } : { name: 'committed' }
  const unknown = version >= 10 ? { topicId: NO_TOPIC_ID } : { name: 'committed-no' }
  const request = (label: string, topics: object[], more: object = {}) =>
    t.request(label, ApiKey.OffsetCommit, version, commitBody(version, groupId, topics, more))
  await request('commit', [{ ...named, partitions: [partition(0, 42n), partition(1, 7n)] }])
  await request('a very large offset', [{ ...named, partitions: [partition(2, 2n ** 62n + 1n)] }])
  await t.request('a very large offset', ApiKey.OffsetFetch, 7, {
    groupId,
    topics: [{ name: 'committed', partitionIndexes: [2] }],
  })
  await request('a negative offset', [{ ...named, partitions: [partition(2, -5n)] }])
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', [
    { ...named, partitions: [partition(9, 1n)] },
  ])
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION, v10+ UNKNOWN_TOPIC_ID]', [
    { ...unknown, partitions: [partition(0, 1n)] },
  ])
  await request('no metadata', [
    { ...named, partitions: [partition(0, 43n, { committedMetadata: null })] },
  ])
  await request('too much metadata [OFFSET_METADATA_TOO_LARGE]', [
    { ...named, partitions: [partition(0, 44n, { committedMetadata: 'x'.repeat(5000) })] },
  ])
  await request('an empty request', [])
  await request(
    'an unknown member [UNKNOWN_MEMBER_ID]',
    [{ ...named, partitions: [partition(0, 1n)] }],
    {
      memberId: UNKNOWN_ID,
      generationIdOrMemberEpoch: 1,
    },
  )
  await request('an empty group id', [{ ...named, partitions: [partition(0, 1n)] }], {
    groupId: '',
  })
  if (version >= 7) {
    await request(
      'an unknown instance [UNKNOWN_MEMBER_ID]',
      [{ ...named, partitions: [partition(0, 1n)] }],
      {
        groupInstanceId: UNKNOWN_ID,
        memberId: UNKNOWN_ID,
        generationIdOrMemberEpoch: 1,
      },
    )
  }
}

async function fetch(t: Session, version: number, topicId: string): Promise<void> {
  const groupId = topicName('commit', Math.max(2, Math.min(version, 9)))
  const named = version >= 10 ? { topicId } : { name: 'committed' }
  const unknown = version >= 10 ? { topicId: NO_TOPIC_ID } : { name: 'committed-no' }
  const request = (label: string, group: string, topics: object[] | null) =>
    t.request(
      label,
      ApiKey.OffsetFetch,
      version,
      version >= 8 ? { groups: [{ groupId: group, topics }] } : { groupId: group, topics },
      { unordered: true },
    )
  await request('some', groupId, [{ ...named, partitionIndexes: [0, 1, 2, 9] }])
  await request('an unknown topic [NONE, v10+ UNKNOWN_TOPIC_ID]', groupId, [
    { ...unknown, partitionIndexes: [0] },
  ])
  await request('none', groupId, [])
  if (version >= 2) await request('all', groupId, null)
  await request('an unknown group', `${groupId}-no`, [{ ...named, partitionIndexes: [0] }])
  if (version >= 2) await request('all offsets of an unknown group', `${groupId}-no`, null)
  await request('an empty group id', '', [{ ...named, partitionIndexes: [0] }])
  if (version >= 8) {
    await t.request(
      'two groups',
      ApiKey.OffsetFetch,
      version,
      {
        groups: [
          { groupId, topics: [{ ...named, partitionIndexes: [0] }] },
          { groupId: `${groupId}-no`, topics: null },
        ],
        requireStable: true,
      },
      { unordered: true },
    )
  }
  if (version >= 9) {
    await t.request('as an unknown member', ApiKey.OffsetFetch, version, {
      groups: [
        {
          groupId,
          memberId: UNKNOWN_ID,
          memberEpoch: 3,
          topics: [{ ...named, partitionIndexes: [0] }],
        },
      ],
    })
  }
}

async function asMember(t: Session): Promise<void> {
  const groupId = 'members-commit'
  const protocols = [
    { name: 'range', metadata: Buffer.from('000100000001000161ffffffff00000000', 'hex') },
  ]
  const joined = await t.request('member', ApiKey.JoinGroup, 3, {
    groupId,
    sessionTimeoutMs: 30_000,
    rebalanceTimeoutMs: 30_000,
    memberId: '',
    protocolType: 'consumer',
    protocols,
  })
  const { memberId, generationId } = joined
  const commitAs = (label: string, more: object) =>
    t.request(
      label,
      ApiKey.OffsetCommit,
      9,
      commitBody(9, groupId, [{ name: 'committed', partitions: [partition(0, 5n)] }], {
        memberId,
        generationIdOrMemberEpoch: generationId,
        ...more,
      }),
    )
  await commitAs('before the sync [REBALANCE_IN_PROGRESS]', {})
  await t.request('member', ApiKey.SyncGroup, 3, {
    groupId,
    memberId,
    generationId,
    assignments: [],
  })
  await commitAs('as a member', {})
  await commitAs('with another generation [ILLEGAL_GENERATION]', {
    generationIdOrMemberEpoch: generationId + 1,
  })
  await commitAs('an unknown member [UNKNOWN_MEMBER_ID]', { memberId: UNKNOWN_ID })
  await commitAs('as a simple consumer [UNKNOWN_MEMBER_ID]', {
    memberId: '',
    generationIdOrMemberEpoch: -1,
  })
  await t.requestUnrecorded(ApiKey.LeaveGroup, 2, { groupId, memberId })
  await commitAs('after the member left [UNKNOWN_MEMBER_ID]', {})
  await commitAs('as a simple consumer of the empty group [NONE]', {
    memberId: '',
    generationIdOrMemberEpoch: -1,
  })
}

async function remove(t: Session): Promise<void> {
  const groupId = topicName('commit', 9)
  const request = (label: string, group: string, topics: object[]) =>
    t.request(label, ApiKey.OffsetDelete, 0, { groupId: group, topics }, { unordered: true })
  const partitions = [{ partitionIndex: 0 }, { partitionIndex: 9 }]
  await request('known and unknown partitions [UNKNOWN_TOPIC_OR_PARTITION]', groupId, [
    { name: 'committed', partitions },
    { name: 'committed-no', partitions },
  ])
  await request('again', groupId, [{ name: 'committed', partitions }])
  await request('an unknown group [GROUP_ID_NOT_FOUND]', `${groupId}-no`, [
    { name: 'committed', partitions },
  ])
  await request('an empty group id [INVALID_GROUP_ID]', '', [{ name: 'committed', partitions }])
  await request('an empty request', groupId, [])
}
