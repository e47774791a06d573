import { ApiKey } from '../../../src/protocol/api-keys.js'
import { JOIN, LEAVE } from '../../support/requests/consumer-requests.js'
import {
  batchOf,
  prepareEveryGroup,
  produceTo,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.js'
import type { Body, RequestOptions, Session } from '../../support/requests/session.js'
import { type Script, versionsOf } from '../script.js'
import { createShared, FEW_COORDINATORS, prepareShares } from '../share-requests.js'

const UNORDERED: RequestOptions = { unordered: true }
/** Has two partitions; the first has three records. */
const READ = 'read'
/** Has a partition without records. */
const EMPTY = 'empty'

/** Where share groups begin: told, set and forgotten, with all that can be wrong about it. */
export const shareOffsets: Script = {
  name: 'share-offsets',
  config: {
    'group.share.assignment.interval.ms': '0',
    ...FEW_COORDINATORS,
    ...WITHOUT_RETENTION,
  },
  async run(t) {
    await prepareEveryGroup(t)
    await prepareShares(t)
    await createShared(t, READ, 2)
    await createShared(t, EMPTY)
    await produceTo(t, READ, batchOf(['a', 'b', 'c']))
    await withMember(t)
    await altered(t)
    await alteredAgain(t)
    await described(t)
    await deleted(t)
  },
}

type Partition = readonly [partitionIndex: number, startOffset: number]
type Altered = readonly [topicName: string, ...partitions: Partition[]]

function alter(t: Session, groupId: string, label: string, ...topics: Altered[]) {
  const body = {
    groupId,
    topics: topics.map(([topicName, ...partitions]) => ({
      topicName,
      partitions: partitions.map(([partitionIndex, startOffset]) => ({
        partitionIndex,
        startOffset,
      })),
    })),
  }
  return t.request(`${groupId}: ${label}`, ApiKey.AlterShareGroupOffsets, 0, body, UNORDERED)
}

function remove(t: Session, groupId: string, label: string, ...names: string[]) {
  const body = { groupId, topics: names.map((topicName) => ({ topicName })) }
  return t.request(`${groupId}: ${label}`, ApiKey.DeleteShareGroupOffsets, 0, body, UNORDERED)
}

type Described = readonly [groupId: string, topics: Record<string, number[]> | null]

async function describe(t: Session, label: string, ...asked: Described[]): Promise<void> {
  const groups = asked.map(([groupId, topics]) => ({
    groupId,
    topics:
      topics &&
      Object.entries(topics).map(([topicName, partitions]) => ({ topicName, partitions })),
  }))
  for (const version of versionsOf(ApiKey.DescribeShareGroupOffsets)) {
    await t.request(label, ApiKey.DescribeShareGroupOffsets, version, { groups }, UNORDERED)
  }
}

/** All that a group has, and what it says of both topics. */
const see = (t: Session, groupId: string): Promise<void> =>
  describe(t, groupId, [groupId, null], [groupId, { [READ]: [0, 1], [EMPTY]: [0] }])

async function withMember(t: Session): Promise<void> {
  const groupId = 'with a member'
  const heartbeat = (memberEpoch: number, options: RequestOptions = {}): Promise<Body> => {
    const subscribedTopicNames = [READ]
    const body = { groupId, memberId: 'a', memberEpoch, rackId: null, subscribedTopicNames }
    return t.requestUnrecorded(ApiKey.ShareGroupHeartbeat, 1, body, options)
  }
  const { memberEpoch } = await heartbeat(JOIN)
  await heartbeat(memberEpoch, {
    until: ({ assignment }) => assignment?.topicPartitions.length > 0,
  })
  await see(t, groupId)
  await alter(t, groupId, 'alters', [READ, [0, 1]])
  await alter(t, groupId, 'alters nothing')
  await alter(t, groupId, 'alters an unknown topic', ['nowhere', [0, 1]])
  await remove(t, groupId, 'deletes', READ)
  await remove(t, groupId, 'deletes nothing')
  await remove(t, groupId, 'deletes an unknown topic', 'nowhere')
  await see(t, groupId)
  await heartbeat(LEAVE)
  await alter(t, groupId, 'alters without it', [READ, [0, 1]])
  await see(t, groupId)
}

/** Who names one of a topic's partitions -1. */
const IMPOSSIBLE = ['a negative partition', 'possible and impossible partitions']

/** Each by a group that nobody knows yet. */
async function altered(t: Session): Promise<void> {
  const cases: Record<string, Altered[]> = {
    'no topics': [],
    'no partitions': [[READ]],
    'the beginning': [[READ, [0, 0]]],
    'the end': [[READ, [0, 3]]],
    'beyond the end': [[READ, [0, 100]]],
    'far beyond the end': [[READ, [0, Number.MAX_SAFE_INTEGER]]],
    'offset -1': [[READ, [0, -1]]],
    'offset -2': [[READ, [0, -2]]],
    'a very low offset': [[READ, [0, -Number.MAX_SAFE_INTEGER]]],
    'a partition twice': [[READ, [0, 1], [0, 2]]],
    'a topic twice': [
      [READ, [0, 1]],
      [READ, [1, 2]],
    ],
    'a partition in two topics': [
      [READ, [0, 1]],
      [READ, [0, 2]],
    ],
    'an unknown partition': [[READ, [2, 0]]],
    'a negative partition': [[READ, [-1, 0]]],
    'known and unknown partitions': [[READ, [1, 0], [7, 0]]],
    'an unknown topic': [['nowhere', [0, 0], [1, 0]]],
    'an unknown topic without partitions': [['nowhere']],
    'an unknown topic twice': [
      ['nowhere', [0, 0]],
      ['nowhere', [0, 0], [1, 0]],
    ],
    'possible and impossible partitions': [
      [READ, [0, 1], [-1, 0]],
      [EMPTY, [0, 1]],
    ],
    'a topic without a name': [['', [0, 0]]],
    'two topics': [
      [READ, [0, 1], [1, 0]],
      [EMPTY, [0, 5]],
    ],
    'known and unknown topics': [
      [READ, [0, 1]],
      ['nowhere', [0, 0]],
    ],
  }
  for (const [groupId, topics] of Object.entries(cases)) {
    await alter(t, groupId, 'alters', ...topics)
    await see(t, groupId)
  }
  const body = { groupIds: Object.keys(cases), includeAuthorizedOperations: false }
  await t.request('all of them', ApiKey.ShareGroupDescribe, 1, body, UNORDERED)
  const groupsNames = Object.keys(cases).filter((groupId) => !IMPOSSIBLE.includes(groupId))
  await t.request('possible ones', ApiKey.DeleteGroups, 2, { groupsNames }, UNORDERED)
  const deletable = { ...UNORDERED, deviation: 'undeletable-share-groups' }
  await t.request('impossible ones', ApiKey.DeleteGroups, 2, { groupsNames: IMPOSSIBLE }, deletable)
}

async function alteredAgain(t: Session): Promise<void> {
  const groupId = 'again'
  for (const offset of [2, 1, 1, 100, 0]) {
    await alter(t, groupId, `alters to ${offset}`, [READ, [0, offset]])
    await see(t, groupId)
  }
  await alter(t, groupId, 'alters another partition', [READ, [1, 0]])
  await alter(t, groupId, 'alters another topic', [EMPTY, [0, 0]])
  await see(t, groupId)
}

async function described(t: Session): Promise<void> {
  await describe(t, 'no groups')
  await describe(t, 'several groups', ['again', null], ['nobody', null], ['with a member', null])
  await describe(t, 'a group twice', ['again', null], ['again', null])
  await describe(t, 'a group without a name', ['', null], ['', { [READ]: [0] }])
  await describe(t, 'no topics', ['again', {}])
  await describe(t, 'no partitions', ['again', { [READ]: [] }])
  await describe(t, 'a partition twice', ['again', { [READ]: [0, 0] }])
  await describe(t, 'a negative partition', ['again', { [READ]: [0, -1] }])
  await describe(t, 'a negative partition of an unknown topic', ['again', { nowhere: [-1] }])
  await describe(t, 'unknown topics', ['again', { nowhere: [0, 1], [READ]: [0], '': [0] }])
  await describe(t, 'an unknown topic without partitions', ['again', { nowhere: [] }])
  const topics = [
    { topicName: READ, partitions: [0] },
    { topicName: READ, partitions: [1] },
  ]
  const body = { groups: [{ groupId: 'again', topics }] }
  await t.request('a topic twice', ApiKey.DescribeShareGroupOffsets, 1, body, UNORDERED)
}

async function deleted(t: Session): Promise<void> {
  const groupId = 'again'
  await remove(t, groupId, 'deletes nothing')
  await remove(t, groupId, 'deletes a topic without a name', '')
  await remove(t, groupId, 'deletes known and unknown topics', READ, 'nowhere')
  await see(t, groupId)
  await remove(t, groupId, 'deletes a topic twice', EMPTY, EMPTY)
  await see(t, groupId)
  await remove(t, groupId, 'deletes what is gone', READ, EMPTY)
  await alter(t, groupId, 'alters what is gone', [READ, [0, 2]])
  await see(t, groupId)
  await remove(t, 'no topics', 'deletes what it never had', READ)
  await remove(t, 'nobody', 'deletes', READ)
  await remove(t, 'nobody', 'deletes nothing')
}
