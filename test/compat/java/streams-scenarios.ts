import { ApiKey } from '../../../src/protocol/api-keys.js'
import { createTopic, prepareGroups } from '../../support/requests/fixtures.js'
import { Session as RequestSession } from '../../support/requests/session.js'
import {
  internalTopic,
  StreamsMember,
  subtopology,
} from '../../support/requests/streams-requests.js'
import type { Session } from './session.js'

const GROUP = 'app'
const STAYING_MS = 3000

/** Counts what comes in, as Kafka Streams would name its topics. */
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

/** Has a streams group of one member that has committed while something is asked about it. */
async function whileRunning(s: Session, request: () => Promise<void>): Promise<void> {
  const [host, port] = s.subject.bootstrapServers.split(':')
  const t = new RequestSession(host!, Number(port), () => {})
  await prepareGroups(t)
  await createTopic(t, 'in', 2)
  await createTopic(t, 'out')
  const lines = Array.from({ length: 20 }, (_, i) => `${i % 5}:value ${i}\n`).join('')
  const parsed = ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:']
  await s.use('console-producer', ['--topic', 'in', ...parsed], { input: lines })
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
  const staying = setInterval(() => member.heartbeat('stays'), STAYING_MS)
  try {
    await request()
  } finally {
    clearInterval(staying)
    await member.leave('leaves')
    t.close()
  }
}

/** A group of Kafka Streams' own protocol (KIP-1071). */
export async function streamsGroup(s: Session): Promise<void> {
  const use = (...args: string[]) => s.use('streams-groups', args, { sorted: true })
  const group = ['--group', GROUP]
  const describe = (...more: string[]) => use('--describe', ...group, ...more)
  const reset = (...more: string[]) => use('--reset-offsets', ...group, ...more)
  await whileRunning(s, async () => {
    await use('--list', '--state')
    await describe('--verbose')
    await describe('--members', '--verbose')
    await describe('--state', '--verbose')
    await use('--delete', ...group)
    await reset('--all-input-topics', '--to-earliest', '--execute')
    await use('--delete-offsets', ...group, '--input-topic', 'in')
  })
  await use('--list', '--state', 'empty')
  await use('--list', '--state', 'stable')
  await describe()
  await describe('--members')
  await use('--describe', '--all-groups', '--state')
  await use('--describe', '--group', 'nobody')
  await s.use('groups', ['--list'])
  await s.use('groups', ['--list', '--streams'])
  await reset('--all-input-topics', '--to-earliest', '--dry-run')
  await reset('--input-topic', 'in:0', '--shift-by', '2', '--execute')
  await reset('--input-topic', 'out', '--to-latest', '--execute')
  await use('--delete-offsets', ...group, '--input-topic', 'in:1')
  await describe('--offsets')
  await reset('--all-input-topics', '--to-latest', '--delete-all-internal-topics', '--execute')
  await s.use('topics', ['--list', '--exclude-internal'])
  await use('--delete', ...group)
  await use('--delete', ...group)
  await use('--list')
}

/** The tool that lets an application begin again. */
export async function streamsReset(s: Session): Promise<void> {
  const use = (...more: string[]) =>
    s.use('streams-application-reset', ['--application-id', GROUP, ...more], { sorted: true })
  await whileRunning(s, async () => {
    await use('--input-topics', 'in')
  })
  await use('--input-topics', 'in,no', '--dry-run')
  await use(
    '--input-topics',
    'in',
    '--to-offset',
    '3',
    '--internal-topics',
    'app-words-repartition',
  )
  await s.use('topics', ['--list', '--exclude-internal'])
  await use('--input-topics', 'in', '--shift-by', '1')
  await s.use('streams-groups', ['--describe', '--group', GROUP], { sorted: true })
  await s.use('topics', ['--list', '--exclude-internal'])
}
