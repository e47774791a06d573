import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { JOIN, LEAVE } from '../../support/requests/consumer-requests.ts'
import {
  batchOf,
  prepareEveryGroup,
  produceTo,
  UNKNOWN_ID,
  WITHOUT_RETENTION,
} from '../../support/requests/fixtures.ts'
import type { Body, RequestOptions, Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'
import { createShareTopic, FEW_COORDINATORS, prepareShares } from '../support/share-requests.ts'

const UNORDERED: RequestOptions = { unordered: true }
/** A topic with two partitions, the first of which has three records. */
const READ = 'read'
/** A topic with one empty partition. */
const EMPTY = 'empty'

/** Describing, altering and deleting the start offsets of share groups, including invalid requests. */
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
    await createShareTopic(t, READ, 2)
    await createShareTopic(t, EMPTY)
    await produceTo(t, READ, batchOf(['a', 'b', 'c']))
    await withMember(t)
    await alterCases(t)
    await repeatedAlterations(t)
    await describeCases(t)
    await deleteCases(t)
  },
}

type Partition = readonly [partitionIndex: number, startOffset: number]
type TopicOffsets = readonly [topicName: string, ...partitions: Partition[]]

function alter(t: Session, groupId: string, label: string, ...topics: TopicOffsets[]) {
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

type GroupQuery = readonly [groupId: string, topics: Record<string, number[]> | null]

async function describe(t: Session, label: string, ...requested: GroupQuery[]): Promise<void> {
  const groups = requested.map(([groupId, topics]) => ({
    groupId,
    topics:
      topics &&
      Object.entries(topics).map(([topicName, partitions]) => ({ topicName, partitions })),
  }))
  for (const version of versionsOf(ApiKey.DescribeShareGroupOffsets)) {
    await t.request(label, ApiKey.DescribeShareGroupOffsets, version, { groups }, UNORDERED)
  }
}

/** Describes all offsets of a group, and those of both topics by name. */
const describeGroup = (t: Session, groupId: string): Promise<void> =>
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
  await describeGroup(t, groupId)
  await alter(t, groupId, 'alters [NON_EMPTY_GROUP]', [READ, [0, 1]])
  await alter(t, groupId, 'alters nothing [NON_EMPTY_GROUP]')
  await alter(t, groupId, 'alters an unknown topic [NON_EMPTY_GROUP]', ['nowhere', [0, 1]])
  await remove(t, groupId, 'deletes [NON_EMPTY_GROUP]', READ)
  await remove(t, groupId, 'deletes nothing [NON_EMPTY_GROUP]')
  await remove(t, groupId, 'deletes an unknown topic [NON_EMPTY_GROUP]', 'nowhere')
  await describeGroup(t, groupId)
  await heartbeat(LEAVE)
  await alter(t, groupId, 'alters after the member left', [READ, [0, 1]])
  await describeGroup(t, groupId)
}

/** The groups whose request includes partition -1. */
const WITH_NEGATIVE_PARTITION = ['a negative partition', 'possible and impossible partitions']

/** Runs each case on a new group, whose id is the name of the case. */
async function alterCases(t: Session): Promise<void> {
  const cases: Record<string, TopicOffsets[]> = {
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
    await describeGroup(t, groupId)
  }
  const body = { groupIds: Object.keys(cases), includeAuthorizedOperations: false }
  await t.request('all groups', ApiKey.ShareGroupDescribe, 1, body, UNORDERED)
  const groupsNames = Object.keys(cases).filter(
    (groupId) => !WITH_NEGATIVE_PARTITION.includes(groupId),
  )
  await t.request(
    'groups without a negative partition',
    ApiKey.DeleteGroups,
    2,
    { groupsNames },
    UNORDERED,
  )
  const deletable = { ...UNORDERED, deviation: 'undeletable-share-groups' }
  await t.request(
    'groups with a negative partition [ANY_ERROR]',
    ApiKey.DeleteGroups,
    2,
    { groupsNames: WITH_NEGATIVE_PARTITION },
    deletable,
  )
}

async function repeatedAlterations(t: Session): Promise<void> {
  const groupId = 'again'
  for (const offset of [2, 1, 1, 100, 0]) {
    await alter(t, groupId, `alters to ${offset}`, [READ, [0, offset]])
    await describeGroup(t, groupId)
  }
  await alter(t, groupId, 'alters another partition', [READ, [1, 0]])
  await alter(t, groupId, 'alters another topic', [EMPTY, [0, 0]])
  await describeGroup(t, groupId)
}

async function describeCases(t: Session): Promise<void> {
  await describe(t, 'no groups')
  await describe(t, 'several groups', ['again', null], [UNKNOWN_ID, null], ['with a member', null])
  await describe(t, 'a group twice', ['again', null], ['again', null])
  await describe(t, 'a group without a name [ANY_ERROR]', ['', null], ['', { [READ]: [0] }])
  await describe(t, 'no topics', ['again', {}])
  await describe(t, 'no partitions [ANY_ERROR]', ['again', { [READ]: [] }])
  await describe(t, 'a partition twice', ['again', { [READ]: [0, 0] }])
  await describe(t, 'a negative partition [ANY_ERROR]', ['again', { [READ]: [0, -1] }])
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

async function deleteCases(t: Session): Promise<void> {
  const groupId = 'again'
  await remove(t, groupId, 'deletes nothing')
  await remove(t, groupId, 'deletes a topic without a name [UNKNOWN_TOPIC_OR_PARTITION]', '')
  await remove(
    t,
    groupId,
    'deletes known and unknown topics [UNKNOWN_TOPIC_OR_PARTITION]',
    READ,
    'nowhere',
  )
  await describeGroup(t, groupId)
  await remove(t, groupId, 'deletes a topic twice', EMPTY, EMPTY)
  await describeGroup(t, groupId)
  await remove(
    t,
    groupId,
    'deletes already deleted offsets [UNKNOWN_TOPIC_OR_PARTITION]',
    READ,
    EMPTY,
  )
  await alter(t, groupId, 'alters deleted offsets', [READ, [0, 2]])
  await describeGroup(t, groupId)
  await remove(
    t,
    'with a member',
    'deletes a topic without offsets [UNKNOWN_TOPIC_OR_PARTITION]',
    EMPTY,
  )
  await remove(t, UNKNOWN_ID, 'deletes [GROUP_ID_NOT_FOUND]', READ)
  await remove(t, UNKNOWN_ID, 'deletes nothing [GROUP_ID_NOT_FOUND]')
}
