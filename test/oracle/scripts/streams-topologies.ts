import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic, prepareEveryGroup } from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import {
  copartitioned,
  describeStreams,
  internalTopic,
  STREAMS_IMMEDIATE_ASSIGNMENT,
  StreamsMember,
  statefulTopology,
  statelessTopology,
  subtopology,
  withoutStatus,
} from '../../support/requests/streams-requests.ts'
import type { Script } from '../support/script.ts'

/** How the broker derives internal topics and tasks from a topology. */
export const streamsTopologies: Script = {
  name: 'streams-topologies',
  config: STREAMS_IMMEDIATE_ASSIGNMENT,
  async run(t) {
    await prepareEveryGroup(t)
    await createTopic(t, 'six', 6)
    await createTopic(t, 'two', 2)
    await createTopic(t, 'three', 3)
    await internalTopics(t)
    await missingSources(t)
    await partitionMismatches(t)
    await changing(t)
    await existingInternalTopics(t)
    await stale(t)
  },
}

const TOPIC = 2
const DYNAMIC_TOPIC_CONFIG = 1

/** Records the partition counts and configs of topics that the broker created. */
async function describeTopics(t: Session, label: string, ...names: string[]): Promise<void> {
  const topics = names.map((name) => ({ name }))
  const allExist = ({ topics }: Body) => topics.every((each: Body) => each.errorCode === 0)
  const metadata = { topics, allowAutoTopicCreation: false }
  const { topics: found } = await t.requestUnrecorded(ApiKey.Metadata, 9, metadata, {
    until: allExist,
  })
  const partitions = found.map((each: Body) => [each.name, each.partitions.length])
  const resources = names.map((resourceName) => ({
    resourceType: TOPIC,
    resourceName,
    configurationKeys: null,
  }))
  const { results } = await t.requestUnrecorded(ApiKey.DescribeConfigs, 4, { resources })
  const configs = results.map(({ resourceName, configs }: Body) => {
    const overrides = configs.filter(
      ({ configSource }: Body) => configSource === DYNAMIC_TOPIC_CONFIG,
    )
    const entries = overrides.map(({ name, value }: Body): [string, string] => [name, value])
    return [resourceName, Object.fromEntries(entries.sort())]
  })
  const body = { partitions: Object.fromEntries(partitions), configs: Object.fromEntries(configs) }
  t.record(label, { kind: 'response', body, bytes: Buffer.alloc(0) })
}

/**
 * A subtopology has as many tasks as its largest source has partitions, which also sizes its internal
 * topics.
 */
async function internalTopics(t: Session): Promise<void> {
  const compacted = { 'cleanup.policy': 'compact', 'segment.bytes': '1048576' }
  const topology = {
    epoch: 0,
    subtopologies: [
      subtopology('0', { sourceTopics: ['six', 'two'], repartitionSinkTopics: ['words'] }),
      subtopology('1', {
        repartitionSourceTopics: [internalTopic('words', { 'retention.ms': '-1' })],
        stateChangelogTopics: [internalTopic('counts', compacted)],
        repartitionSinkTopics: ['fixed', 'joined'],
      }),
      subtopology('2', {
        repartitionSourceTopics: [internalTopic('fixed', {}, 4)],
        stateChangelogTopics: [internalTopic('kept-1'), internalTopic('kept-2')],
      }),
      subtopology('3', {
        sourceTopics: ['three'],
        repartitionSourceTopics: [internalTopic('joined')],
        copartitionGroups: [copartitioned([0], [0])],
      }),
    ],
  }
  const a = new StreamsMember(t, 'internal', 'a', { topology })
  await a.join('joins')
  await describeStreams(t, 'not ready', 'internal')
  await a.heartbeat('gets its tasks', {}, withoutStatus)
  await describeStreams(t, 'ready', 'internal')
  const names = ['words', 'counts', 'fixed', 'joined', 'kept-1', 'kept-2']
  await describeTopics(t, 'internal topics', ...names)
}

async function missingSources(t: Session): Promise<void> {
  const a = new StreamsMember(t, 'missing', 'a', {
    topology: statelessTopology('later-4', 'later-1', 'six', 'later-3', 'later-2'),
  })
  await a.join('joins')
  await a.heartbeat('waits')
  await describeStreams(t, 'missing', 'missing')
  for (const each of ['later-1', 'later-2', 'later-3']) await createTopic(t, each, 2)
  const lacks = (...names: string[]) => ({
    until: ({ status }: Body) => status[0]?.statusDetail === `Source topics ${names} are missing.`,
  })
  await a.heartbeat('waits for the last topic', {}, lacks('later-4'))
  await createTopic(t, 'later-4', 7)
  await a.heartbeat('gets its tasks', {}, withoutStatus)
  await describeStreams(t, 'none is missing', 'missing')
}

/** Topologies whose partition counts conflict or cannot be derived. */
async function partitionMismatches(t: Session): Promise<void> {
  const request = async (groupId: string, subtopologies: object[], expected = 'NONE') => {
    const member = new StreamsMember(t, groupId, 'a', { topology: { epoch: 0, subtopologies } })
    await member.join(`joins [${expected}]`)
    if (expected === 'NONE') await member.heartbeat('heartbeats again')
    await describeStreams(t, groupId, groupId)
  }
  await request('unequal-sources', [
    subtopology('0', {
      sourceTopics: ['six', 'two'],
      copartitionGroups: [copartitioned([0, 1], [])],
    }),
  ])
  await request('unequal-fixed', [
    subtopology('0', { sourceTopics: ['six'], repartitionSinkTopics: ['unequal-4'] }),
    subtopology('1', {
      sourceTopics: ['two'],
      repartitionSourceTopics: [internalTopic('unequal-4', {}, 4)],
      copartitionGroups: [copartitioned([0], [0])],
    }),
  ])
  await request('two-fixed', [
    subtopology('0', { sourceTopics: ['six'], repartitionSinkTopics: ['fixed-4', 'fixed-5'] }),
    subtopology('1', {
      repartitionSourceTopics: [internalTopic('fixed-4', {}, 4), internalTopic('fixed-5', {}, 5)],
      copartitionGroups: [copartitioned([], [0, 1])],
    }),
  ])
  await request(
    'unknown-source',
    [subtopology('0', { repartitionSourceTopics: [internalTopic('from-nowhere')] })],
    'STREAMS_INVALID_TOPOLOGY',
  )
  await request(
    'in-a-circle',
    [
      subtopology('0', {
        repartitionSourceTopics: [internalTopic('left')],
        repartitionSinkTopics: ['right'],
      }),
      subtopology('1', {
        repartitionSourceTopics: [internalTopic('right')],
        repartitionSinkTopics: ['left'],
      }),
    ],
    'STREAMS_INVALID_TOPOLOGY',
  )
}

/** A source topic that is expanded, deleted and recreated. */
async function changing(t: Session): Promise<void> {
  await createTopic(t, 'grows', 2)
  const a = new StreamsMember(t, 'changing', 'a', { topology: statelessTopology('grows') })
  await a.join('joins')
  await a.acknowledge('owns all tasks')
  await t.requestUnrecorded(ApiKey.CreatePartitions, 3, {
    topics: [{ name: 'grows', count: 4, assignments: null }],
    timeoutMs: 10_000,
    validateOnly: false,
  })
  await a.heartbeat('gets more tasks', {}, { until: ({ activeTasks }) => activeTasks !== null })
  await a.acknowledge('owns more tasks')
  await t.requestUnrecorded(ApiKey.DeleteTopics, 5, { topicNames: ['grows'], timeoutMs: 10_000 })
  await a.heartbeat('loses all tasks', {}, { until: ({ status }) => status.length > 0 })
  await describeStreams(t, 'deleted', 'changing')
  await a.acknowledge('owns nothing')
  await createTopic(t, 'grows', 1)
  await a.heartbeat('gets one task', {}, withoutStatus)
}

/** Internal topics that already exist with another partition count, or are deleted. */
async function existingInternalTopics(t: Session): Promise<void> {
  await createTopic(t, 'other-changelog', 5)
  const a = new StreamsMember(t, 'other', 'a', { topology: statefulTopology('other', 'two') })
  await a.join('joins')
  await a.heartbeat('heartbeats again')
  await createTopic(t, 'same-changelog', 2)
  const b = new StreamsMember(t, 'same', 'b', { topology: statefulTopology('same', 'two') })
  await b.join('joins')
  await b.acknowledge('owns all tasks')
  await t.requestUnrecorded(ApiKey.DeleteTopics, 5, {
    topicNames: ['same-changelog'],
    timeoutMs: 10_000,
  })
  await b.heartbeat('is notified', {}, { until: ({ status }) => status.length > 0 })
  await b.heartbeat('waits for the recreated topic', {}, withoutStatus)
  await describeTopics(t, 'recreated', 'same-changelog')
}

/** A member that joins with an older topology epoch than the group's. */
async function stale(t: Session): Promise<void> {
  const a = new StreamsMember(t, 'stale', 'a', {
    topology: { ...statelessTopology('six'), epoch: 3 },
  })
  const b = new StreamsMember(t, 'stale', 'b', {
    topology: { ...statelessTopology('two'), epoch: 2 },
  })
  await a.join('joins')
  await b.join('joins with an older topology')
  await a.acknowledge('receives a revocation')
  await a.acknowledge('acknowledges the revocation')
  await b.acknowledge('gets its tasks')
  await describeStreams(t, 'stale', 'stale')
}
