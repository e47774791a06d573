import { seededRandom } from '../../../src/env/random.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { LEAVE, LEAVE_STATIC } from '../../support/requests/consumer-requests.ts'
import { createTopic, prepareEveryGroup, UNKNOWN_ID } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import {
  describeStreams,
  STREAMS_IMMEDIATE_ASSIGNMENT,
  StreamsMember,
  settleStreams,
  statefulTopology,
  statelessTopology,
  withoutStatus,
} from '../../support/requests/streams-requests.ts'
import type { Script } from '../support/script.ts'
import { configureGroup } from '../support/share-requests.ts'

const HISTORIES = 4
const EVENTS = 40
const PROCESSES = ['p', 'p', 'q', 'r']

/** Version 1 of the streams APIs: static members, task offsets, client tags and topology descriptions. */
export const streamsStatic: Script = {
  name: 'streams-static',
  config: { ...STREAMS_IMMEDIATE_ASSIGNMENT, 'group.streams.max.size': '4' },
  async run(t) {
    await prepareEveryGroup(t)
    await createTopic(t, 'six', 6)
    await createTopic(t, 'two', 2)
    await restarts(t)
    await conflicts(t)
    await offsets(t)
    await settings(t)
    await descriptions(t)
    for (let seed = 1; seed <= HISTORIES; seed++) await history(t, seed)
  },
}

const memberOf = (t: Session, groupId: string, memberId: string, joinFields: object = {}) =>
  new StreamsMember(
    t,
    groupId,
    memberId,
    { topology: statelessTopology('six', 'two'), ...joinFields },
    1,
  )

async function restarts(t: Session): Promise<void> {
  const instance = (memberId: string, instanceId: string, port = 1) =>
    memberOf(t, 'static', memberId, {
      instanceId,
      processId: instanceId,
      userEndpoint: { host: instanceId, port },
    })
  const members = ['a', 'b', 'c', 'd'].map((id) => instance(id, `instance-${id}`))
  for (const member of members) await member.join('joins')
  await settleStreams('four', ...members)
  const [a, b] = members as [StreamsMember, StreamsMember]
  await instance('e', 'instance-e').join('exceeds the group size [GROUP_MAX_SIZE_REACHED]')
  const successor = instance('a2', 'instance-a', 2)
  await a.heartbeat('pauses', { memberEpoch: LEAVE_STATIC })
  await describeStreams(t, 'paused', 'static', {}, 1)
  await successor.join('takes over on another port')
  await b.acknowledge('learns the endpoint')
  await successor.heartbeat('pauses', { memberEpoch: LEAVE_STATIC })
  await successor.join('returns with its id, without an endpoint', { userEndpoint: null })
  await successor.heartbeat('pauses again', { memberEpoch: LEAVE_STATIC })
  await instance('a3', 'instance-a').join('takes over in another process', { processId: 'other' })
  await b.leave('leaves permanently')
  await describeStreams(t, 'final state', 'static', {}, 1)
}

/**
 * These requests have a group of their own. Kafka 4.4.0 moves a member's cached assignment to the
 * sender before it rejects the request, so later assignments in that group are wrong.
 */
async function conflicts(t: Session): Promise<void> {
  const instance = (memberId: string, instanceId: string) =>
    memberOf(t, 'conflicts', memberId, { instanceId })
  const a = instance('a', 'instance-a')
  await a.join('joins')
  await instance('b', 'instance-b').join('joins')
  await instance('a2', 'instance-a').join(
    'joins while the instance id is in use [UNRELEASED_INSTANCE_ID]',
  )
  await a.heartbeat('has an unknown instance [UNKNOWN_MEMBER_ID]', { instanceId: UNKNOWN_ID })
  await a.heartbeat("sends another member's instance id [FENCED_INSTANCE_ID]", {
    instanceId: 'instance-b',
  })
  await a.heartbeat('leaves with an unknown instance [UNKNOWN_MEMBER_ID]', {
    instanceId: UNKNOWN_ID,
    memberEpoch: LEAVE,
  })
}

const at = (partition: number, offset: number, subtopologyId = '0') => ({
  subtopologyId,
  partition,
  offset: BigInt(offset),
})

async function offsets(t: Session): Promise<void> {
  const [a, b] = ['a', 'b'].map((id) => memberOf(t, 'offsets', id)) as [
    StreamsMember,
    StreamsMember,
  ]
  await a.join('joins', { taskOffsets: [at(1, 1)] })
  await a.heartbeat('reports', { taskOffsets: [at(3, 9), at(0, 7), at(9, 1, 'unknown')] })
  await a.heartbeat('reports end offsets', { taskEndOffsets: [at(0, 8)] })
  await a.heartbeat('reports a task twice [INVALID_REQUEST]', { taskOffsets: [at(1, 1), at(1, 2)] })
  const warmupTasks = [{ subtopologyId: '0', partitions: [1] }]
  await a.heartbeat(
    'has a warm-up task',
    { ...a.tasks, warmupTasks },
    { deviation: 'missed-tasks' },
  )
  await b.join('joins with state', { taskOffsets: [at(0, 5), at(1, 5)] })
  await settleStreams('two', a, b)
  await describeStreams(t, 'reported', 'offsets', {}, 1)
}

async function settings(t: Session): Promise<void> {
  await configureGroup(t, 'tags', {
    'streams.rack.aware.assignment.tags': 'zone,rack',
    'streams.task.offset.interval.ms': '20000',
    'streams.acceptable.recovery.lag': '5000000000',
  })
  const clientTags = [{ key: 'rack', value: '1' }]
  const a = memberOf(t, 'tags', 'a', { clientTags })
  await a.join('lacks a tag')
  await a.heartbeat('has both tags', { clientTags: [...clientTags, { key: 'zone', value: '1' }] })
  await new StreamsMember(t, 'tags', 'b', { topology: statelessTopology('six', 'two') }).join(
    'joins with version 0, without tags',
  )
}

async function descriptions(t: Session): Promise<void> {
  const requested = { groupIds: ['tags', UNKNOWN_ID, ''], includeAuthorizedOperations: false }
  const described = { ...requested, includeTopologyDescription: true }
  await t.request('descriptions', ApiKey.StreamsGroupDescribe, 1, described, { unordered: true })
  for (const groupId of ['tags', UNKNOWN_ID, '']) {
    await t.request(
      `group '${groupId}' [UNSUPPORTED_VERSION]`,
      ApiKey.StreamsGroupTopologyDescriptionUpdate,
      0,
      {
        groupId,
        memberId: 'a',
        topologyEpoch: 0,
        topologyDescription: { subtopologies: [], globalStores: [] },
      },
    )
  }
}

/** Static members with standby tasks that restart, leave and report offsets at random. */
async function history(t: Session, seed: number): Promise<void> {
  const { int: randomInt } = seededRandom(seed)
  const groupId = `history-${seed}`
  await configureGroup(t, groupId, { 'streams.num.standby.replicas': `${seed % 3}` })
  const topology = statefulTopology(groupId, 'six')
  const instance = (index: number, run: number) =>
    memberOf(t, groupId, `member-${index}-${run}`, {
      topology,
      processId: PROCESSES[index],
      instanceId: `instance-${index}`,
    })
  const members = PROCESSES.map((_, index) => instance(index, 0))
  await members[0]!.join('joins')
  await members[0]!.heartbeat('waits for the topic', {}, withoutStatus)
  for (let event = 1; event <= EVENTS; event++) {
    const index = randomInt(members.length)
    const member = members[index]!
    const taskOffsets = [at(randomInt(3), randomInt(4)), at(3 + randomInt(3), randomInt(4))]
    const choice = member.memberEpoch === 0 ? 0 : 1 + randomInt(8)
    if (choice === 0) await member.join(`event ${event}: joins`, { taskOffsets })
    else if (choice <= 2) {
      await member.heartbeat(`event ${event}: leaves`, { memberEpoch: -choice })
      members[index] = instance(index, event)
    } else await member.heartbeat(`event ${event}: owns`, { ...member.tasks, taskOffsets })
  }
  await describeStreams(t, 'final state', groupId, {}, 1)
}
