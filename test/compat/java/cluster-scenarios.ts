import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runTool, type Tool } from '../../support/apache-kafka/apache-kafka.ts'
import { until } from '../../support/until.ts'
import { maskLogDirs } from './masks.ts'
import { quorumScenarios } from './quorum-scenarios.ts'
import type { Session } from './session.ts'

/** Options of the cluster that the tools run against. */
export const CLUSTER_OPTIONS = {
  roles: 'broker,controller',
  logDirectories: ['first', 'second'],
  // Replicas fetch one batch at a time.
  properties: { 'replica.fetch.max.bytes': 1024 },
} as const
/** A throttle in bytes/s at which a reassignment cannot finish during the test. */
const LOW_RATE = '1000'
const HIGH_RATE = '100000000'
/** Larger than a producer batch. The throttle admits one batch of any size every 11 s. */
const RECORD_BYTES = 20_000
/** Keys that split evenly across both partitions. */
const KEYS = [...'abcdefgh'.repeat(12)]

async function waitForOutput(
  s: Session,
  tool: Tool,
  args: readonly string[],
  pattern: RegExp,
): Promise<void> {
  const server = ['--bootstrap-server', s.subject.bootstrapServers]
  const matches = async () => pattern.test((await runTool(tool, [...server, ...args])).stdout)
  await until(matches, `${pattern}`, 60_000)
}

/** Throttles, cancels and completes reassignments between brokers and log directories. */
async function reassignments(s: Session): Promise<void> {
  const files = await mkdtemp(join(tmpdir(), 'reassignments-'))
  const write = async (name: string, content: object): Promise<string> => {
    const path = join(files, name)
    await writeFile(path, JSON.stringify({ version: 1, ...content }))
    return path
  }
  const keep = maskLogDirs
  const reassign = (...args: string[]) => s.run('reassign-partitions', args, { keep })
  const configs = async () => {
    await s.run('configs', ['--describe', '--entity-type', 'topics', '--entity-name', 'pets'])
    await s.run('configs', ['--describe', '--entity-type', 'brokers'])
  }
  const [first, second] = CLUSTER_OPTIONS.logDirectories.map((name) =>
    join(s.subject.dataDirectory, '3', name),
  )
  try {
    await s.run('topics', ['--create', '--topic', 'pets', '--replica-assignment', '1:2,2:1'])
    const records = KEYS.map((key) => `${key}:${'x'.repeat(RECORD_BYTES)}\n`)
    const keyed = ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:']
    await s.run('console-producer', ['--topic', 'pets', ...keyed], { input: records.join('') })
    const topics = await write('topics.json', { topics: [{ topic: 'pets' }] })
    const generate = ['--generate', '--topics-to-move-json-file', topics, '--broker-list', '1,2,3']
    // The proposed assignment is random.
    const untilProposed = (lines: readonly string[]) => maskLogDirs(lines).slice(0, 3)
    await s.run('reassign-partitions', generate, { keep: untilProposed })

    const there = await write('there.json', {
      partitions: [
        { topic: 'pets', partition: 0, replicas: [1, 3], log_dirs: ['any', second] },
        { topic: 'pets', partition: 1, replicas: [3, 2] },
      ],
    })
    const arriving = ['--reassignment-json-file', there]
    await reassign('--execute', ...arriving, ...throttledTo(LOW_RATE))
    await reassign('--list')
    await reassign('--verify', ...arriving)
    await configs()
    await reassign('--execute', ...arriving)
    await reassign('--execute', ...arriving, '--additional', ...throttledTo(HIGH_RATE))
    await waitForOutput(s, 'reassign-partitions', ['--list'], /No partition reassignments/)
    await reassign('--verify', ...arriving)

    const back = await write('back.json', {
      partitions: [
        { topic: 'pets', partition: 0, replicas: [1, 3], log_dirs: ['any', first] },
        { topic: 'pets', partition: 1, replicas: [2, 1] },
      ],
    })
    const leaving = ['--reassignment-json-file', back]
    await reassign('--execute', ...leaving, ...throttledTo(LOW_RATE))
    await reassign('--verify', ...leaving)
    await reassign('--cancel', ...leaving)
    await reassign('--verify', ...leaving)
    await reassign('--execute', ...leaving, ...throttledTo(HIGH_RATE))
    await waitForOutput(s, 'reassign-partitions', ['--list'], /No partition reassignments/)
    const onThree = ['--describe', '--broker-list', '3', '--topic-list', 'pets']
    await waitForOutput(s, 'log-dirs', onThree, /^(?!.*"isFuture":true).*"isFuture":false/m)
    await reassign('--verify', ...leaving)
    await configs()
  } finally {
    await rm(files, { recursive: true, force: true })
  }
}

const throttledTo = (rate: string): string[] => [
  ...['--throttle', rate],
  ...['--replica-alter-log-dirs-throttle', rate],
]

export const clusterScenarios: Readonly<Record<string, (s: Session) => Promise<void>>> = {
  reassignments,
  ...quorumScenarios,
}
