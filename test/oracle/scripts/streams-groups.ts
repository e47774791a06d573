import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic, prepareEveryGroup, UNKNOWN_ID } from '../../support/requests/fixtures.ts'
import { joinBody } from '../../support/requests/group-requests.ts'
import type { Session } from '../../support/requests/session.ts'
import {
  describeStreams,
  STREAMS_IMMEDIATE_ASSIGNMENT,
  StreamsMember,
  settleStreams,
  statefulTopology,
  statelessTopology,
  streamsBody,
  subtopology,
  withoutStatus,
} from '../../support/requests/streams-requests.ts'
import type { Script } from '../support/script.ts'

const GROUP = 32

/** Streams groups (KIP-1071): heartbeat validation and task assignment. */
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
    await invalidRequests(t)
    await upToFour(t)
    await standbys(t)
    await epochs(t)
    await endpoints(t)
    await processes(t)
    await shutdown(t)
    await rebalanceTimeout(t)
    await sessionTimeout(t)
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

/** Invalid and unusual first heartbeats. */
async function invalidRequests(t: Session): Promise<void> {
  const topology = statelessTopology('six')
  const tasks = [{ subtopologyId: '0', partitions: [0] }]
  const withSubtopology = (more: object) => ({
    topology: { epoch: 0, subtopologies: [subtopology('0', { sourceTopics: ['six'], ...more })] },
  })
  const cases: Record<string, object> = {
    'no group [INVALID_REQUEST]': { groupId: '' },
    'no member [INVALID_REQUEST]': { memberId: '' },
    'an empty rack [INVALID_REQUEST]': { rackId: '' },
    'an empty instance [INVALID_REQUEST]': { instanceId: '' },
    static: { instanceId: 'i' },
    'no rebalance timeout [INVALID_REQUEST]': { rebalanceTimeoutMs: -1 },
    'no topology [INVALID_REQUEST]': { topology: null },
    'active tasks when joining [INVALID_REQUEST]': { activeTasks: tasks },
    'standby tasks when joining [INVALID_REQUEST]': { standbyTasks: tasks },
    'warm-up tasks when joining [INVALID_REQUEST]': { warmupTasks: tasks },
    'no lists of tasks [INVALID_REQUEST]': {
      activeTasks: null,
      standbyTasks: null,
      warmupTasks: null,
    },
    'no list of standby tasks [INVALID_REQUEST]': { standbyTasks: null },
    'task offsets': { taskOffsets: [] },
    'task end offsets': { taskEndOffsets: [] },
    'a temporary leave [INVALID_REQUEST]': { memberEpoch: -2, topology: null },
    'an invalid epoch [INVALID_REQUEST]': { memberEpoch: -3, topology: null },
    'a topology after joining [INVALID_REQUEST]': { memberEpoch: 1 },
    'an unknown group [GROUP_ID_NOT_FOUND]': { memberEpoch: 1, topology: null },
    'leaves an unknown group [GROUP_ID_NOT_FOUND]': { memberEpoch: -1, topology: null },
    'a regular expression [INVALID_REQUEST]': withSubtopology({ sourceTopicRegex: ['s.*'] }),
    'a changelog with partitions [STREAMS_INVALID_TOPOLOGY]': withSubtopology({
      stateChangelogTopics: [{ name: 'c', partitions: 3, replicationFactor: 1, topicConfigs: [] }],
    }),
    'an invalid topic name [STREAMS_INVALID_TOPOLOGY]': withSubtopology({ sourceTopics: ['a b'] }),
    'a topology without an epoch [ANY_ERROR]': { topology: { epoch: -1, subtopologies: [] } },
    'an empty topology': { topology: { epoch: 0, subtopologies: [] } },
    'a subtopology that reads nothing [STREAMS_INVALID_TOPOLOGY]': withSubtopology({
      sourceTopics: [],
    }),
    'duplicate subtopology ids [ANY_ERROR]': {
      topology: {
        epoch: 0,
        subtopologies: ['six', 'two'].map((topic) => subtopology('0', { sourceTopics: [topic] })),
      },
    },
  }
  for (const [at, [label, more]] of Object.entries(cases).entries()) {
    const body = streamsBody(`refused-${at}`, 'a', { topology, ...more })
    await t.request(label, ApiKey.StreamsGroupHeartbeat, 0, body, { unordered: true })
  }
  await describeStreams(t, 'an unknown group [GROUP_ID_NOT_FOUND]', UNKNOWN_ID)
}

/** Four members join one by one, a fifth is rejected, and then all leave. */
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
  await new StreamsMember(t, groupId, 'e', { topology }).join(
    'exceeds the group size [GROUP_MAX_SIZE_REACHED]',
  )
  for (const at of [1, 0, 1, 0]) {
    const [gone] = members.splice(at, 1)
    await gone!.leave('leaves')
    await settleStreams(`without ${gone!.memberId}`, ...members)
    await describeStreams(t, `${gone!.memberId} left`, groupId)
  }
}

/** Stateful tasks get standby replicas if the group is configured for them. */
async function standbys(t: Session): Promise<void> {
  const groupId = 'standbys'
  const members = ['a', 'b', 'c'].map(
    (each) => new StreamsMember(t, groupId, each, { topology: statefulTopology(groupId, 'six') }),
  )
  const [a, b, c] = members as [StreamsMember, StreamsMember, StreamsMember]
  await a.join('joins')
  await a.heartbeat('waits for the topic', {}, withoutStatus)
  await a.acknowledge('owns all tasks')
  await b.join('joins')
  await settleStreams('without standbys', a, b)
  await configure(t, groupId, { 'streams.num.standby.replicas': '1' })
  await b.heartbeat(
    'gets standby tasks',
    {},
    { until: ({ standbyTasks }) => standbyTasks !== null },
  )
  await settleStreams('with standbys', a, b)
  await describeStreams(t, 'with standbys', groupId)
  await c.join('joins')
  await settleStreams('three', a, b, c)
  await a.leave('leaves')
  await settleStreams('without a', b, c)
  await describeStreams(t, 'without a', groupId)
  await configure(t, groupId, { 'streams.num.standby.replicas': '0' })
  await b.heartbeat(
    'loses standby tasks',
    {},
    { until: ({ standbyTasks }) => standbyTasks !== null },
  )
  await settleStreams('without standbys again', b, c)
}

/** Heartbeats with stale or future epochs, and with tasks that the member is not assigned. */
async function epochs(t: Session): Promise<void> {
  const groupId = 'epochs'
  const topology = statelessTopology('six')
  const a = new StreamsMember(t, groupId, 'a', { topology })
  const b = new StreamsMember(t, groupId, 'b', { topology })
  const tasks = (subtopologyId: string, ...partitions: number[]) => ({
    activeTasks: [{ subtopologyId, partitions }],
    standbyTasks: [],
    warmupTasks: [],
  })
  await a.join('joins')
  await a.acknowledge('owns all tasks')
  const before = a.memberEpoch
  await b.join('joins')
  await b.heartbeat('waits')
  await a.heartbeat('receives a revocation')
  const resendsTasks = { deviation: 'missed-tasks' }
  await a.heartbeat('still reports its old assignment', tasks('0', 0, 1, 2, 3, 4, 5), resendsTasks)
  await describeStreams(t, 'a is revoking', groupId)
  await a.acknowledge('acknowledges the revocation')
  await describeStreams(t, 'a has revoked', groupId)
  await a.heartbeat('sends the previous epoch [FENCED_MEMBER_EPOCH]', { memberEpoch: before })
  await a.heartbeat('sends the previous epoch and its tasks [NONE]', {
    memberEpoch: before,
    ...a.tasks,
  })
  await a.heartbeat('sends a future epoch [FENCED_MEMBER_EPOCH]', { memberEpoch: 99 })
  await a.heartbeat("reports another member's task", tasks('0', 5), resendsTasks)
  await a.heartbeat('reports an unknown task [INVALID_REQUEST]', tasks('0', 6))
  await a.heartbeat('reports a task of an unknown subtopology [INVALID_REQUEST]', tasks('1', 0))
  await b.heartbeat('gets the rest')
  await b.heartbeat('missed its assignment', tasks('0'), resendsTasks)
  await b.join('joins again')
  await b.acknowledge('owns the rest')
  await new StreamsMember(t, groupId, 'c', {}).heartbeat(
    'heartbeats as a non-member [UNKNOWN_MEMBER_ID]',
    {
      memberEpoch: 1,
    },
  )
  await b.join('rejoins with another topology [INVALID_REQUEST]', {
    topology: statelessTopology('two'),
  })
  await b.join('rejoins with a newer topology [INVALID_REQUEST]', {
    topology: { ...topology, epoch: 1 },
  })
  await b.join('rejoins with another process id and tags', {
    processId: 'another',
    clientTags: [{ key: 'k', value: 'v' }],
  })
  await settleStreams('final state', a, b)
  await describeStreams(t, 'final state', groupId)
}

/** Members report their endpoints for interactive queries, and receive those of the others. */
async function endpoints(t: Session): Promise<void> {
  const groupId = 'endpoints'
  const at = (host: string, port: number) => ({
    topology: statefulTopology(groupId, 'two'),
    userEndpoint: { host, port },
  })
  const a = new StreamsMember(t, groupId, 'a', at('one', 1))
  const b = new StreamsMember(t, groupId, 'b', at('two', 2))
  const c = new StreamsMember(t, groupId, 'c', { topology: statefulTopology(groupId, 'two') })
  await a.join('joins')
  await a.heartbeat('waits for the topic', {}, withoutStatus)
  await a.acknowledge('owns all tasks')
  await b.join('joins')
  await settleStreams('both', a, b)
  await c.join('joins without an endpoint')
  await settleStreams('three', a, b, c)
  await b.heartbeat('resets its endpoint epoch', { endpointInformationEpoch: -1 })
  await configure(t, groupId, { 'streams.num.standby.replicas': '1' })
  await b.heartbeat(
    'gets standby tasks',
    {},
    { until: ({ standbyTasks }) => standbyTasks !== null },
  )
  await settleStreams('with standbys', a, b, c)
  await a.leave('leaves')
  await settleStreams('without a', b, c)
  await describeStreams(t, 'endpoints', groupId)
}

/** A task and its standby are never assigned to the same process. */
async function processes(t: Session): Promise<void> {
  const groupId = 'processes'
  await configure(t, groupId, { 'streams.num.standby.replicas': '1' })
  const memberOf = (memberId: string, processId: string) =>
    new StreamsMember(t, groupId, memberId, {
      topology: statefulTopology(groupId, 'six'),
      processId,
    })
  const members = [memberOf('a', 'p'), memberOf('b', 'p'), memberOf('c', 'q')]
  await members[0]!.join('joins')
  await members[0]!.heartbeat('waits for the topic', {}, withoutStatus)
  for (const member of members.slice(1)) await member.join('joins')
  await settleStreams('three members in two processes', ...members)
  await describeStreams(t, 'processes', groupId)
}

/** One member requests the shutdown of the whole application. */
async function shutdown(t: Session): Promise<void> {
  const groupId = 'shutdown'
  const a = new StreamsMember(t, groupId, 'a', { topology: statelessTopology('two') })
  const b = new StreamsMember(t, groupId, 'b', { topology: statelessTopology('two') })
  await a.join('joins')
  await b.join('joins')
  await a.heartbeat('requests a shutdown', { shutdownApplication: true })
  await b.heartbeat('receives the shutdown status')
  await a.leave('leaves')
  await b.heartbeat('still receives the shutdown status')
  await b.leave('leaves')
  await a.join('rejoins')
}

/** A member that does not acknowledge a revocation within the rebalance timeout is removed. */
async function rebalanceTimeout(t: Session): Promise<void> {
  const joinFields = { topology: statelessTopology('six'), rebalanceTimeoutMs: 300 }
  const a = new StreamsMember(t, 'slow', 'a', joinFields)
  const b = new StreamsMember(t, 'slow', 'b', joinFields)
  await a.join('joins')
  await a.acknowledge('owns all tasks')
  await b.join('joins')
  await a.heartbeat('receives a revocation')
  await a.heartbeat(
    'exceeds the rebalance timeout [UNKNOWN_MEMBER_ID]',
    {},
    { until: ({ errorCode }) => errorCode !== 0 },
  )
  await describeStreams(t, 'a was removed', 'slow')
  await b.heartbeat('gets all tasks')
}

/** A member that stops sending heartbeats is removed. */
async function sessionTimeout(t: Session): Promise<void> {
  const groupId = 'silent'
  await configure(t, groupId, {
    'streams.session.timeout.ms': '1500',
    'streams.heartbeat.interval.ms': '500',
  })
  const a = new StreamsMember(t, groupId, 'a', { topology: statelessTopology('six') })
  await a.join('joins', {}, { until: ({ heartbeatIntervalMs }) => heartbeatIntervalMs === 500 })
  await describeStreams(t, 'after the session timeout', groupId, {
    until: ({ groups }) => groups[0].members.length === 0,
  })
  await a.heartbeat('heartbeats again [UNKNOWN_MEMBER_ID]')
}

/** The initial rebalance delay, and the minimum interval between assignments. */
async function delayed(t: Session): Promise<void> {
  const groupId = 'delayed'
  await configure(t, groupId, { 'streams.initial.rebalance.delay.ms': '1000' })
  const a = new StreamsMember(t, groupId, 'a', { topology: statelessTopology('six') })
  const b = new StreamsMember(t, groupId, 'b', { topology: statelessTopology('six') })
  await a.join('joins')
  await b.join('joins')
  await describeStreams(t, 'delayed', groupId)
  await a.heartbeat('gets its tasks', {}, { until: ({ activeTasks }) => activeTasks?.length > 0 })
  await b.heartbeat('gets its tasks')
  await settleStreams('final state', a, b)
  await configure(t, groupId, { 'streams.assignment.interval.ms': '15000' })
  await a.leave('leaves')
  await b.heartbeat('has to wait')
  await describeStreams(t, 'has to wait', groupId)
}

/** Requests of other group protocols to a streams group, and vice versa. */
async function otherProtocols(t: Session): Promise<void> {
  const groupId = 'others'
  const a = new StreamsMember(t, groupId, 'a', { topology: statelessTopology('two') })
  await a.join('joins')
  await t.request(
    'a classic member [INCONSISTENT_GROUP_PROTOCOL]',
    ApiKey.JoinGroup,
    9,
    joinBody(groupId),
  )
  await t.request('a consumer [GROUP_ID_NOT_FOUND]', ApiKey.ConsumerGroupHeartbeat, 1, {
    groupId,
    memberId: 'c',
    memberEpoch: 0,
    rebalanceTimeoutMs: 30_000,
    subscribedTopicNames: ['two'],
    topicPartitions: [],
  })
  const requested = { groups: [groupId], includeAuthorizedOperations: false }
  await t.request('as a classic group [GROUP_ID_NOT_FOUND]', ApiKey.DescribeGroups, 6, requested)
  const groupIds = { groupIds: [groupId], includeAuthorizedOperations: false }
  await t.request(
    'as a consumer group [GROUP_ID_NOT_FOUND]',
    ApiKey.ConsumerGroupDescribe,
    1,
    groupIds,
  )
  const types = { statesFilter: [], typesFilter: ['Streams'] }
  await t.request('all groups', ApiKey.ListGroups, 5, types, { unordered: true })
  const consumer = streamsBody('consumers', 'a', { topology: statelessTopology('two') })
  await t.requestUnrecorded(ApiKey.ConsumerGroupHeartbeat, 1, {
    groupId: 'consumers',
    memberId: 'c',
    memberEpoch: 0,
    rebalanceTimeoutMs: 30_000,
    subscribedTopicNames: ['two'],
    topicPartitions: [],
  })
  await t.request(
    'in a consumer group [GROUP_ID_NOT_FOUND]',
    ApiKey.StreamsGroupHeartbeat,
    0,
    consumer,
  )
  await describeStreams(t, 'a consumer group [GROUP_ID_NOT_FOUND]', 'consumers')
  await commits(t, a)
}

/** Offset requests with valid and invalid member ids and epochs. */
async function commits(t: Session, a: StreamsMember): Promise<void> {
  const { groupId } = a
  const commit = (label: string, memberId: string, generationIdOrMemberEpoch: number) =>
    t.request(label, ApiKey.OffsetCommit, 9, {
      groupId,
      memberId,
      generationIdOrMemberEpoch,
      topics: [{ name: 'two', partitions: [{ partitionIndex: 0, committedOffset: 0n }] }],
    })
  const fetch = (label: string, memberId: string | null, memberEpoch: number) =>
    t.request(label, ApiKey.OffsetFetch, 9, {
      groups: [{ groupId, memberId, memberEpoch, topics: null }],
      requireStable: false,
    })
  await commit('a member', 'a', a.memberEpoch)
  await commit('a member at the previous epoch [STALE_MEMBER_EPOCH]', 'a', a.memberEpoch - 1)
  await commit('a member at a future epoch [STALE_MEMBER_EPOCH]', 'a', a.memberEpoch + 1)
  await commit('no member [UNKNOWN_MEMBER_ID]', 'x', 1)
  await commit('a simple consumer [UNKNOWN_MEMBER_ID]', '', -1)
  await fetch('a member', 'a', a.memberEpoch)
  await fetch('a member at the previous epoch [STALE_MEMBER_EPOCH]', 'a', a.memberEpoch - 1)
  await fetch('no member [UNKNOWN_MEMBER_ID]', 'x', 1)
  await fetch('a simple consumer', null, -1)
  const topics = [{ name: 'two', partitions: [{ partitionIndex: 0 }] }]
  await t.request('a source topic [GROUP_SUBSCRIBED_TO_TOPIC]', ApiKey.OffsetDelete, 0, {
    groupId,
    topics,
  })
}

async function deletion(t: Session): Promise<void> {
  const a = new StreamsMember(t, 'deletion', 'a', { topology: statelessTopology('two') })
  await a.join('joins')
  await t.request('with members [NON_EMPTY_GROUP]', ApiKey.DeleteGroups, 2, {
    groupsNames: ['deletion'],
  })
  await a.leave('leaves')
  await describeStreams(t, 'empty', 'deletion')
  await t.request('empty', ApiKey.DeleteGroups, 2, { groupsNames: ['deletion'] })
  await describeStreams(t, 'deleted [GROUP_ID_NOT_FOUND]', 'deletion')
}
