import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic, prepareGroups } from '../../support/requests/fixtures.ts'
import { Session as RequestSession } from '../../support/requests/session.ts'
import {
  internalTopic,
  StreamsMember,
  subtopology,
} from '../../support/requests/streams-requests.ts'
import type { Session } from './session.ts'

const GROUP = 'app'
const HEARTBEAT_INTERVAL_MS = 3000

/** A word count topology with Kafka Streams' topic names. */
const topology = {
  epoch: 0,
  subtopologies: [
    subtopology('0', { sourceTopics: ['in'], repartitionSinkTopics: ['app-words-repartition'] }),
    subtopology('1', {
      repartitionSourceTopics: [internalTopic('app-words-repartition')],
      stateChangelogTopics: [
        internalTopic('app-counts-changelog', { 'cleanup.policy': 'compact' }),
      ],
    }),
  ],
}

/** Runs the callback while the group has one active member. */
async function whileRunning(s: Session, request: () => Promise<void>): Promise<void> {
  const [host, port] = s.subject.bootstrapServers.split(':')
  const t = new RequestSession(host!, Number(port), () => {})
  await prepareGroups(t)
  await createTopic(t, 'in', 2)
  await createTopic(t, 'out')
  const lines = Array.from({ length: 20 }, (_, i) => `${i % 5}:value ${i}\n`).join('')
  const parsed = ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:']
  await s.run('console-producer', ['--topic', 'in', ...parsed], { input: lines })
  const member = new StreamsMember(t, GROUP, 'member', { topology, processId: 'process' })
  await member.join('joins')
  await member.heartbeat('is assigned', {}, { until: ({ activeTasks }) => activeTasks?.length > 0 })
  await member.acknowledge('owns all')
  const committed = (partitionIndex: number, committedOffset: bigint) => ({
    partitionIndex,
    committedOffset,
    committedLeaderEpoch: 0,
  })
  await t.requestUnrecorded(ApiKey.OffsetCommit, 9, {
    groupId: GROUP,
    memberId: 'member',
    generationIdOrMemberEpoch: member.memberEpoch,
    topics: [{ name: 'in', partitions: [committed(0, 4n), committed(1, 5n)] }],
  })
  const heartbeats = setInterval(() => member.heartbeat('stays'), HEARTBEAT_INTERVAL_MS)
  try {
    await request()
  } finally {
    clearInterval(heartbeats)
    await member.leave('leaves')
    t.close()
  }
}

/** A group of Kafka Streams' own protocol (KIP-1071). */
export async function streamsGroup(s: Session): Promise<void> {
  const run = (...args: string[]) => s.run('streams-groups', args, { sorted: true })
  const group = ['--group', GROUP]
  const describe = (...more: string[]) => run('--describe', ...group, ...more)
  const reset = (...more: string[]) => run('--reset-offsets', ...group, ...more)
  await whileRunning(s, async () => {
    await run('--list', '--state')
    await describe('--verbose')
    await describe('--members', '--verbose')
    await describe('--state', '--verbose')
    await run('--delete', ...group)
    await reset('--all-input-topics', '--to-earliest', '--execute')
    await run('--delete-offsets', ...group, '--input-topic', 'in')
  })
  await run('--list', '--state', 'empty')
  await run('--list', '--state', 'stable')
  await describe()
  await describe('--members')
  await run('--describe', '--all-groups', '--state')
  await run('--describe', '--group', 'nobody')
  await s.run('groups', ['--list'])
  await s.run('groups', ['--list', '--streams'])
  await reset('--all-input-topics', '--to-earliest', '--dry-run')
  await reset('--input-topic', 'in:0', '--shift-by', '2', '--execute')
  await reset('--input-topic', 'out', '--to-latest', '--execute')
  await run('--delete-offsets', ...group, '--input-topic', 'in:1')
  await describe('--offsets')
  await reset('--all-input-topics', '--to-latest', '--delete-all-internal-topics', '--execute')
  await s.run('topics', ['--list', '--exclude-internal'])
  await run('--delete', ...group)
  await run('--delete', ...group)
  await run('--list')
}

/** Runs the application reset tool. */
export async function streamsReset(s: Session): Promise<void> {
  const run = (...more: string[]) =>
    s.run('streams-application-reset', ['--application-id', GROUP, ...more], { sorted: true })
  await whileRunning(s, async () => {
    await run('--input-topics', 'in')
  })
  await run('--input-topics', 'in,no', '--dry-run')
  await run(
    '--input-topics',
    'in',
    '--to-offset',
    '3',
    '--internal-topics',
    'app-words-repartition',
  )
  await s.run('topics', ['--list', '--exclude-internal'])
  await run('--input-topics', 'in', '--shift-by', '1')
  await s.run('streams-groups', ['--describe', '--group', GROUP], { sorted: true })
  await s.run('topics', ['--list', '--exclude-internal'])
}
