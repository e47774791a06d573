import { ApiKey } from '../../../src/protocol/api-keys.js'
import { createTopic, prepareEveryGroup } from '../../support/requests/fixtures.js'
import { joinBody } from '../../support/requests/group-requests.js'
import type { Session } from '../../support/requests/session.js'
import {
  describeStreams,
  keeping,
  reading,
  STREAMS_IMMEDIATE_ASSIGNMENT,
  StreamsMember,
  settleStreams,
  streamsBody,
  subtopology,
  withoutStatus,
} from '../../support/requests/streams-requests.js'
import type { Script } from '../script.js'

const GROUP = 32

/** Groups of Kafka Streams' own protocol: who has which tasks, and what is refused. */
export const streamsGroups: Script = {
  name: 'streams-groups',
  config: {
    ...STREAMS_IMMEDIATE_ASSIGNMENT,
    'group.streams.min.session.timeout.ms': '500',
    'group.streams.min.heartbeat.interval.ms': '100',
    'group.streams.max.size': '4',
  },
  async run(t) {
    await prepareEveryGroup(t)
    await createTopic(t, 'six', 6)
    await createTopic(t, 'two', 2)
    await refused(t)
    await upToFour(t)
    await standbys(t)
    await epochs(t)
    await endpoints(t)
    await processes(t)
    await shutdown(t)
    await slow(t)
    await silent(t)
    await delayed(t)
    await otherProtocols(t)
    await deletion(t)
  },
}

async function configure(t: Session, group: string, configs: Record<string, string>) {
  await t.requestUnrecorded(ApiKey.IncrementalAlterConfigs, 1, {
    resources: [
      {
        resourceType: GROUP,
        resourceName: group,
        configs: Object.entries(configs).map(([name, value]) => ({
          name,
          configOperation: 0,
          value,
        })),
      },
    ],
    validateOnly: false,
  })
}

/** What a heartbeat may not say, and who may not ask. */
async function refused(t: Session): Promise<void> {
  const topology = reading('six')
  const tasks = [{ subtopologyId: '0', partitions: [0] }]
  const withSubtopology = (more: object) => ({
    topology: { epoch: 0, subtopologies: [subtopology('0', { sourceTopics: ['six'], ...more })] },
  })
  const refusals: Record<string, object> = {
    'no group': { groupId: '' },
    'no member': { memberId: '' },
    'an empty rack': { rackId: '' },
    'an empty instance': { instanceId: '' },
    static: { instanceId: 'i' },
    'no rebalance timeout': { rebalanceTimeoutMs: -1 },
    'no topology': { topology: null },
    'active tasks when joining': { activeTasks: tasks },
    'standby tasks when joining': { standbyTasks: tasks },
    'warm-up tasks when joining': { warmupTasks: tasks },
    'no lists of tasks': { activeTasks: null, standbyTasks: null, warmupTasks: null },
    'no list of standby tasks': { standbyTasks: null },
    'task offsets': { taskOffsets: [] },
    'task end offsets': { taskEndOffsets: [] },
    'away for a while': { memberEpoch: -2, topology: null },
    'an epoch that there is none': { memberEpoch: -3, topology: null },
    'a topology later on': { memberEpoch: 1 },
    'nobody of that group': { memberEpoch: 1, topology: null },
    'leaves no group': { memberEpoch: -1, topology: null },
    'a regular expression': withSubtopology({ sourceTopicRegex: ['s.*'] }),
    'a changelog with partitions': withSubtopology({
      stateChangelogTopics: [{ name: 'c', partitions: 3, replicationFactor: 1, topicConfigs: [] }],
    }),
    'topic of no name': withSubtopology({ sourceTopics: ['a b'] }),
    'a topology without an epoch': { topology: { epoch: -1, subtopologies: [] } },
    'a topology of nothing': { topology: { epoch: 0, subtopologies: [] } },
    'a subtopology that reads nothing': withSubtopology({ sourceTopics: [] }),
    'two of the same name': {
      topology: {
        epoch: 0,
        subtopologies: ['six', 'two'].map((topic) => subtopology('0', { sourceTopics: [topic] })),
      },
    },
  }
  for (const [at, [label, more]] of Object.entries(refusals).entries()) {
    const body = streamsBody(`refused-${at}`, 'a', { topology, ...more })
    await t.request(label, ApiKey.StreamsGroupHeartbeat, 0, body, { unordered: true })
  }
  await describeStreams(t, 'there is none', 'nobody')
}

/** Members come one by one, a fifth one may not, and then they leave. */
async function upToFour(t: Session): Promise<void> {
  const groupId = 'four'
  const topology = {
    epoch: 0,
    subtopologies: [
      subtopology('0', { sourceTopics: ['six'] }),
      subtopology('1', { sourceTopics: ['two'] }),
    ],
  }
  const members: StreamsMember[] = []
  for (const each of ['a', 'b', 'c', 'd']) {
    const member = new StreamsMember(t, groupId, each, { topology })
    members.push(member)
    await member.join('joins')
    await describeStreams(t, `${each} joined`, groupId)
    await settleStreams(`after ${each}`, ...members)
    await describeStreams(t, `${each} settled`, groupId)
  }
  await new StreamsMember(t, groupId, 'e', { topology }).join('is one too many')
  for (const at of [1, 0, 1, 0]) {
    const [gone] = members.splice(at, 1)
    await gone!.leave('leaves')
    await settleStreams(`without ${gone!.memberId}`, ...members)
    await describeStreams(t, `${gone!.memberId} left`, groupId)
  }
}

/** Tasks that keep something have others who keep it too, if the group wants that. */
async function standbys(t: Session): Promise<void> {
  const groupId = 'standbys'
  const members = ['a', 'b', 'c'].map(
    (each) => new StreamsMember(t, groupId, each, { topology: keeping(groupId, 'six') }),
  )
  const [a, b, c] = members as [StreamsMember, StreamsMember, StreamsMember]
  await a.join('joins')
  await a.beat('waits for the topic', {}, withoutStatus)
  await a.own('owns all')
  await b.join('joins')
  await settleStreams('without standbys', a, b)
  await configure(t, groupId, { 'streams.num.standby.replicas': '1' })
  await b.beat('gets standby tasks', {}, { until: ({ standbyTasks }) => standbyTasks !== null })
  await settleStreams('with standbys', a, b)
  await describeStreams(t, 'with standbys', groupId)
  await c.join('joins')
  await settleStreams('three', a, b, c)
  await a.leave('leaves')
  await settleStreams('without a', b, c)
  await describeStreams(t, 'without a', groupId)
  await configure(t, groupId, { 'streams.num.standby.replicas': '0' })
  await b.beat('loses standby tasks', {}, { until: ({ standbyTasks }) => standbyTasks !== null })
  await settleStreams('without standbys again', b, c)
}

/** What members may say too early, too late, or of others' tasks. */
async function epochs(t: Session): Promise<void> {
  const groupId = 'epochs'
  const topology = reading('six')
  const a = new StreamsMember(t, groupId, 'a', { topology })
  const b = new StreamsMember(t, groupId, 'b', { topology })
  const tasks = (subtopologyId: string, ...partitions: number[]) => ({
    activeTasks: [{ subtopologyId, partitions }],
    standbyTasks: [],
    warmupTasks: [],
  })
  await a.join('joins')
  await a.own('owns all')
  const before = a.memberEpoch
  await b.join('joins')
  await b.beat('waits')
  await a.beat('is told to give up')
  const toldAgain = { deviation: 'missed-tasks' }
  await a.beat('still has all', tasks('0', 0, 1, 2, 3, 4, 5), toldAgain)
  await describeStreams(t, 'a gives up', groupId)
  await a.own('has given up')
  await describeStreams(t, 'a has given up', groupId)
  await a.beat('is at the epoch of before', { memberEpoch: before })
  await a.beat('is at the epoch of before with what it has', { memberEpoch: before, ...a.tasks })
  await a.beat('is at an epoch to come', { memberEpoch: 99 })
  await a.beat('has a task of another', tasks('0', 5), toldAgain)
  await a.beat('has a task that there is none', tasks('0', 6))
  await a.beat('has a task of no subtopology', tasks('1', 0))
  await b.beat('gets the rest')
  await b.beat('has not heard of it', tasks('0'), toldAgain)
  await b.join('joins again')
  await b.own('owns the rest')
  await new StreamsMember(t, groupId, 'c', {}).beat('is no member', { memberEpoch: 1 })
  await b.join('comes with another topology', { topology: reading('two') })
  await b.join('comes with a newer topology', { topology: { ...topology, epoch: 1 } })
  await b.join('has changed', { processId: 'another', clientTags: [{ key: 'k', value: 'v' }] })
  await settleStreams('in the end', a, b)
  await describeStreams(t, 'in the end', groupId)
}

/** Who can be asked for what it keeps says where, and is told of the others. */
async function endpoints(t: Session): Promise<void> {
  const groupId = 'endpoints'
  const at = (host: string, port: number) => ({
    topology: keeping(groupId, 'two'),
    userEndpoint: { host, port },
  })
  const a = new StreamsMember(t, groupId, 'a', at('one', 1))
  const b = new StreamsMember(t, groupId, 'b', at('two', 2))
  const c = new StreamsMember(t, groupId, 'c', { topology: keeping(groupId, 'two') })
  await a.join('joins')
  await a.beat('waits for the topic', {}, withoutStatus)
  await a.own('owns all')
  await b.join('joins')
  await settleStreams('both', a, b)
  await c.join('joins without one')
  await settleStreams('three', a, b, c)
  await b.beat('has forgotten', { endpointInformationEpoch: -1 })
  await configure(t, groupId, { 'streams.num.standby.replicas': '1' })
  await b.beat('gets standby tasks', {}, { until: ({ standbyTasks }) => standbyTasks !== null })
  await settleStreams('with standbys', a, b, c)
  await a.leave('leaves')
  await settleStreams('without a', b, c)
  await describeStreams(t, 'endpoints', groupId)
}

/** Members of one process don't keep the same twice. */
async function processes(t: Session): Promise<void> {
  const groupId = 'processes'
  await configure(t, groupId, { 'streams.num.standby.replicas': '1' })
  const of = (memberId: string, processId: string) =>
    new StreamsMember(t, groupId, memberId, { topology: keeping(groupId, 'six'), processId })
  const members = [of('a', 'p'), of('b', 'p'), of('c', 'q')]
  await members[0]!.join('joins')
  await members[0]!.beat('waits for the topic', {}, withoutStatus)
  for (const member of members.slice(1)) await member.join('joins')
  await settleStreams('three of two processes', ...members)
  await describeStreams(t, 'processes', groupId)
}

/** One member ends all. */
async function shutdown(t: Session): Promise<void> {
  const groupId = 'shutdown'
  const a = new StreamsMember(t, groupId, 'a', { topology: reading('two') })
  const b = new StreamsMember(t, groupId, 'b', { topology: reading('two') })
  await a.join('joins')
  await b.join('joins')
  await a.beat('wants an end', { shutdownApplication: true })
  await b.beat('hears of it')
  await a.leave('leaves')
  await b.beat('still hears of it')
  await b.leave('leaves')
  await a.join('comes back')
}

/** Who doesn't give up in time is removed. */
async function slow(t: Session): Promise<void> {
  const self = { topology: reading('six'), rebalanceTimeoutMs: 300 }
  const a = new StreamsMember(t, 'slow', 'a', self)
  const b = new StreamsMember(t, 'slow', 'b', self)
  await a.join('joins')
  await a.own('owns all')
  await b.join('joins')
  await a.beat('is told to give up')
  await a.beat('took too long', {}, { until: ({ errorCode }) => errorCode !== 0 })
  await describeStreams(t, 'a was removed', 'slow')
  await b.beat('gets all')
}

/** Who isn't heard of any more is removed. */
async function silent(t: Session): Promise<void> {
  const groupId = 'silent'
  await configure(t, groupId, {
    'streams.session.timeout.ms': '1500',
    'streams.heartbeat.interval.ms': '500',
  })
  const a = new StreamsMember(t, groupId, 'a', { topology: reading('six') })
  await a.join('joins', {}, { until: ({ heartbeatIntervalMs }) => heartbeatIntervalMs === 500 })
  await describeStreams(t, 'its session ended', groupId, {
    until: ({ groups }) => groups[0].members.length === 0,
  })
  await a.beat('is heard again')
}

/** A new group waits for more to join, and one that was assigned lately for more to change. */
async function delayed(t: Session): Promise<void> {
  const groupId = 'delayed'
  await configure(t, groupId, { 'streams.initial.rebalance.delay.ms': '1000' })
  const a = new StreamsMember(t, groupId, 'a', { topology: reading('six') })
  const b = new StreamsMember(t, groupId, 'b', { topology: reading('six') })
  await a.join('joins')
  await b.join('joins')
  await describeStreams(t, 'delayed', groupId)
  await a.beat('gets its tasks', {}, { until: ({ activeTasks }) => activeTasks?.length > 0 })
  await b.beat('gets its tasks')
  await settleStreams('at last', a, b)
  await configure(t, groupId, { 'streams.assignment.interval.ms': '15000' })
  await a.leave('leaves')
  await b.beat('has to wait')
  await describeStreams(t, 'has to wait', groupId)
}

/** Members of other protocols, and what else is asked of groups. */
async function otherProtocols(t: Session): Promise<void> {
  const groupId = 'others'
  const a = new StreamsMember(t, groupId, 'a', { topology: reading('two') })
  await a.join('joins')
  await t.request('a classic member', ApiKey.JoinGroup, 9, joinBody(groupId))
  await t.request('a consumer', ApiKey.ConsumerGroupHeartbeat, 1, {
    ...{ groupId, memberId: 'c', memberEpoch: 0, rebalanceTimeoutMs: 30_000 },
    ...{ subscribedTopicNames: ['two'], topicPartitions: [] },
  })
  const asked = { groups: [groupId], includeAuthorizedOperations: false }
  await t.request('as a classic group', ApiKey.DescribeGroups, 6, asked)
  const groupIds = { groupIds: [groupId], includeAuthorizedOperations: false }
  await t.request('as a consumer group', ApiKey.ConsumerGroupDescribe, 1, groupIds)
  const types = { statesFilter: [], typesFilter: ['Streams'] }
  await t.request('all of them', ApiKey.ListGroups, 5, types, { unordered: true })
  const consumer = streamsBody('consumers', 'a', { topology: reading('two') })
  await t.requestUnrecorded(ApiKey.ConsumerGroupHeartbeat, 1, {
    ...{ groupId: 'consumers', memberId: 'c', memberEpoch: 0, rebalanceTimeoutMs: 30_000 },
    ...{ subscribedTopicNames: ['two'], topicPartitions: [] },
  })
  await t.request('in a consumer group', ApiKey.StreamsGroupHeartbeat, 0, consumer)
  await describeStreams(t, 'a consumer group', 'consumers')
  await commits(t, a)
}

/** Offsets are committed by members with their epoch, or by anybody when there are none. */
async function commits(t: Session, a: StreamsMember): Promise<void> {
  const { groupId } = a
  const commit = (label: string, memberId: string, generationIdOrMemberEpoch: number) =>
    t.request(label, ApiKey.OffsetCommit, 9, {
      ...{ groupId, memberId, generationIdOrMemberEpoch },
      topics: [{ name: 'two', partitions: [{ partitionIndex: 0, committedOffset: 0n }] }],
    })
  const fetch = (label: string, memberId: string | null, memberEpoch: number) =>
    t.request(label, ApiKey.OffsetFetch, 9, {
      groups: [{ groupId, memberId, memberEpoch, topics: null }],
      requireStable: false,
    })
  await commit('a member', 'a', a.memberEpoch)
  await commit('a member of before', 'a', a.memberEpoch - 1)
  await commit('a member to come', 'a', a.memberEpoch + 1)
  await commit('no member', 'x', 1)
  await commit('somebody', '', -1)
  await fetch('a member', 'a', a.memberEpoch)
  await fetch('a member of before', 'a', a.memberEpoch - 1)
  await fetch('no member', 'x', 1)
  await fetch('somebody', null, -1)
  const topics = [{ name: 'two', partitions: [{ partitionIndex: 0 }] }]
  await t.request('that it reads', ApiKey.OffsetDelete, 0, { groupId, topics })
}

async function deletion(t: Session): Promise<void> {
  const a = new StreamsMember(t, 'deletion', 'a', { topology: reading('two') })
  await a.join('joins')
  await t.request('with members', ApiKey.DeleteGroups, 2, { groupsNames: ['deletion'] })
  await a.leave('leaves')
  await describeStreams(t, 'empty', 'deletion')
  await t.request('empty', ApiKey.DeleteGroups, 2, { groupsNames: ['deletion'] })
  await describeStreams(t, 'deleted', 'deletion')
}
