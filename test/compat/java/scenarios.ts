import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { consumerGroup, transactions } from './newer-scenarios.ts'
import { quotas } from './quota-scenarios.ts'
import type { Session, ToolOptions } from './session.ts'
import { shareConsumers, shareGroups } from './share-scenarios.ts'
import { streamsGroup, streamsReset } from './streams-scenarios.ts'
import { clientMetrics, scramUsers } from './user-scenarios.ts'

const line = (values: readonly string[]): string => `${values.join('\n')}\n`
const numbered = (count: number, from = 0): string[] =>
  Array.from({ length: count }, (_, i) => `key-${(i + from) % 5}:value ${i + from}`)

/** Masks numbers that vary between runs. */
const withoutSpeeds = (lines: readonly string[]): string[] =>
  lines.map((text) => text.replace(/-?\d+\.\d+/g, '<x>').replace(/\b\d+ ms\b/g, '<x> ms'))

/** Calls `run` with the path of a temporary file that holds `content`. */
async function withFile(content: string, run: (path: string) => Promise<unknown>): Promise<void> {
  const directory = await mkdtemp(join(tmpdir(), 'tool-'))
  try {
    await writeFile(join(directory, 'file'), content)
    await run(join(directory, 'file'))
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

async function topics(s: Session): Promise<void> {
  const run = (...args: string[]) => s.run('topics', args)
  await run('--create', '--topic', 'a', '--partitions', '3')
  await run('--create', '--topic', 'b.c', '--config', 'retention.ms=5000')
  await run('--create', '--topic', 'a')
  await run('--create', '--topic', 'a', '--if-not-exists')
  await run('--create', '--topic', 'no good')
  await run('--create', '--topic', 'many', '--replication-factor', '3')
  await run('--create', '--topic', 'odd', '--config', 'no.such=1')
  await run('--create', '--topic', 'placed', '--replica-assignment', '1,1')
  await run('--list')
  await run('--describe')
  await run('--describe', '--topic', 'no')
  await run('--describe', '--topics-with-overrides')
  await run('--describe', '--under-replicated-partitions')
  await run('--alter', '--topic', 'a', '--partitions', '5')
  await run('--alter', '--topic', 'a', '--partitions', '2')
  await run('--describe', '--topic', 'a')
  await run('--delete', '--topic', 'a')
  await run('--delete', '--topic', 'a')
  await run('--list', '--exclude-internal')
}

async function configs(s: Session): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'a', '--config', 'cleanup.policy=compact'])
  const run = (...args: string[]) => s.run('configs', args, { sorted: true })
  const topic = ['--entity-type', 'topics', '--entity-name', 'a']
  const broker = ['--entity-type', 'brokers', '--entity-name', '1']
  await run('--describe', ...topic)
  await run('--describe', '--all', ...topic)
  await run(
    '--alter',
    ...topic,
    '--add-config',
    'retention.ms=5000,cleanup.policy=[compact,delete]',
  )
  await run('--describe', ...topic)
  await run('--alter', ...topic, '--delete-config', 'retention.ms')
  await run('--alter', ...topic, '--add-config', 'retention.ms=soon')
  await run('--alter', ...topic, '--add-config', 'no.such=1')
  await run('--describe', '--entity-type', 'topics', '--entity-name', 'no')
  await run('--alter', ...broker, '--add-config', 'log.cleaner.threads=2')
  await run('--describe', ...broker)
  await run('--alter', ...broker, '--delete-config', 'log.cleaner.threads')
  await run('--alter', ...broker, '--add-config', 'node.id=7')
  await run(
    '--alter',
    '--entity-type',
    'brokers',
    '--entity-default',
    '--add-config',
    'retention.ms=1',
  )
}

async function console(s: Session): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'a', '--partitions', '2'])
  const parsed = ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:']
  for (const codec of ['none', 'gzip', 'snappy', 'lz4', 'zstd']) {
    const args = ['--topic', 'a', '--compression-codec', codec, ...parsed]
    await s.run('console-producer', args, { input: line(numbered(20)) })
  }
  const printOptions = ['key', 'partition', 'offset', 'headers', 'timestamp', 'epoch'].flatMap(
    (what) => ['--formatter-property', `print.${what}=true`],
  )
  const read = (...args: string[]) =>
    s.run('console-consumer', ['--topic', 'a', '--timeout-ms', '20000', ...args], { sorted: true })
  await read('--from-beginning', '--max-messages', '100', ...printOptions)
  await read('--partition', '0', '--offset', '1', '--max-messages', '3', ...printOptions)
  await read('--group', 'g', '--from-beginning', '--max-messages', '100')
  await s.run('console-producer', ['--topic', 'made', '--sync'], { input: 'a\nb\n' })
  await s.run('get-offsets', ['--topic', 'made'])
  await s.run('console-consumer', ['--topic', 'no', '--timeout-ms', '2000'])
}

async function groups(s: Session): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'a', '--partitions', '2'])
  const parsed = ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:']
  const input = line(numbered(20))
  await s.run('console-producer', ['--topic', 'a', ...parsed], { input })
  const classic = ['--consumer-property', 'group.protocol=classic']
  const read = ['--topic', 'a', '--group', 'g', '--from-beginning', '--max-messages', '20']
  await s.run('console-consumer', [...read, ...classic], { sorted: true })
  const run = (...args: string[]) => s.run('consumer-groups', args, { sorted: true })
  await run('--list')
  await run('--list', '--state')
  await run('--describe', '--group', 'g')
  await run('--describe', '--group', 'g', '--state')
  await run('--describe', '--group', 'g', '--members')
  await run('--describe', '--group', 'no')
  await run('--reset-offsets', '--group', 'g', '--topic', 'a', '--to-earliest', '--dry-run')
  await run('--reset-offsets', '--group', 'g', '--topic', 'a:0', '--shift-by', '-3', '--execute')
  await run('--reset-offsets', '--group', 'new', '--topic', 'a', '--to-latest', '--execute')
  await run('--describe', '--all-groups')
  await run('--delete-offsets', '--group', 'g', '--topic', 'a:1')
  await run('--delete', '--group', 'g')
  await run('--delete', '--group', 'g')
  await run('--list')
}

async function offsets(s: Session): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'a'])
  await s.run('topics', ['--create', '--topic', 'b', '--partitions', '2'])
  await s.run('console-producer', ['--topic', 'a'], { input: line(numbered(20)) })
  const get = (...args: string[]) => s.run('get-offsets', args)
  await get()
  await get('--topic', 'a', '--time', 'earliest')
  await get('--topic', 'a', '--time', '1000')
  await get('--topic-partitions', 'a:0,b:1')
  await get('--topic', 'no')
  const wanted = (offset: number) =>
    JSON.stringify({ version: 1, partitions: [{ topic: 'a', partition: 0, offset }] })
  for (const content of [wanted(7), wanted(99), wanted(-1)]) {
    await withFile(content, async (path) => {
      await s.run('delete-records', ['--offset-json-file', path], {
        keep: (lines) => lines.map((text) => text.replaceAll(path, '<file>')),
      })
      s.steps.push({ ...s.steps.pop()!, command: `delete-records ${content}` })
    })
  }
  await get('--topic', 'a', '--time', 'earliest')
  await s.run('log-dirs', ['--describe', '--topic-list', 'b'], { keep: partitionsSorted })
}

/** The partitions of a log directory come in no particular order. */
function partitionsSorted(lines: readonly string[]): string[] {
  return lines.map((text) =>
    text.replace(/"partitions":\[(.*?)\]/g, (_, partitions: string) => {
      const sorted = partitions.split(/(?<=\}),/).sort()
      return `"partitions":[${sorted}]`
    }),
  )
}

async function speed(s: Session): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'a', '--partitions', '2'])
  const settings = ['--record-size', '200', '--throughput', '-1', '--num-records', '20000']
  const broker = ['--bootstrap-server', s.subject.bootstrapServers]
  await s.runWithoutBootstrap('producer-perf-test', ['--topic', 'a', ...settings, ...broker], {
    keep: (lines) => withoutSpeeds(lines).filter((text) => text.startsWith('20000 ')),
  })
  const times = /\d{4}-\d{2}-\d{2} \d{2}:\d{2}:\d{2}:\d{3}/g
  await s.run('consumer-perf-test', ['--topic', 'a', '--num-records', '20000'], {
    keep: (lines) =>
      lines.map((text) =>
        text
          .replace(times, '<time>')
          .replace(/^(<time>, <time>, )[\d.]+, [\d.]+, (\d+),.*/, '$1$2 records'),
      ),
  })
}

/** Summarizes a verifiable client's events and record counts. */
function eventsOf(lines: readonly string[]): string[] {
  const events = lines.filter((text) => text.startsWith('{')).map((text) => JSON.parse(text))
  const names = [...new Set(events.map((event) => event.name))].sort()
  const sent = events.filter((event) => event.name === 'producer_send_success')
  const read = events.filter((event) => event.name === 'records_consumed')
  const total = (each: { count: number }[]) => each.reduce((sum, { count }) => sum + count, 0)
  return [...names, `${sent.length} sent`, `${total(read)} consumed`]
}

async function verifiable(s: Session): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'a', '--partitions', '3'])
  const max = ['--topic', 'a', '--max-messages', '500']
  await s.run('verifiable-producer', max, { keep: eventsOf })
  const group = ['--group-id', 'g', '--group-protocol', 'classic']
  await s.run('verifiable-consumer', [...max, ...group], { keep: eventsOf })
  await s.run('get-offsets', ['--topic', 'a'], {
    keep: (lines) => [
      `${lines.reduce((sum, text) => sum + Number(text.split(':')[2]), 0)} records`,
    ],
  })
}

async function dump(s: Session): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'a', '--config', 'index.interval.bytes=100'])
  const parsed = ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:']
  for (const codec of ['none', 'gzip', 'zstd']) {
    const args = ['--topic', 'a', '--compression-codec', codec, ...parsed]
    await s.run('console-producer', args, { input: line(numbered(10)) })
  }
  const read = ['--topic', 'a', '--group', 'g', '--from-beginning', '--max-messages', '30']
  await s.run('console-consumer', read, { sorted: true })
  await s.subject.stop()
  const dumpLog = (partition: string, file: string, more: string[], options: ToolOptions = {}) => {
    const path = join(s.subject.dataDirectory, partition, `00000000000000000000.${file}`)
    return s.runWithoutBootstrap('dump-log', ['--files', path, ...more], options)
  }
  const sizes = /(position|size|crc): \d+/g
  await dumpLog('a-0', 'log', ['--print-data-log', '--deep-iteration'], {
    keep: (lines) => lines.map((text) => text.replace(sizes, '$1: <x>')),
  })
  await dumpLog('a-0', 'index', ['--index-sanity-check'])
  await dumpLog('a-0', 'timeindex', ['--index-sanity-check'])
  // The records are implementation-specific, so only check that they decode.
  const errorLines = (lines: readonly string[]) =>
    lines.filter((text) => /exception|error|could not|corrupt|unknown/i.test(text))
  const metadata = ['--cluster-metadata-decoder', '--skip-record-metadata']
  await dumpLog('__cluster_metadata-0', 'log', metadata, { keep: errorLines })
  await dumpLog(`__consumer_offsets-${GROUP_PARTITION}`, 'log', ['--offsets-decoder'], {
    keep: committed,
  })
}

/** The __consumer_offsets partition of the group `g`: 'g'.hashCode() % 50. */
const GROUP_PARTITION = 'g'.charCodeAt(0) % 50

/** The committed offsets among dumped records, without their times. */
function committed(lines: readonly string[]): string[] {
  const record = /"group":"(\w+)","topic":"(\w+)","partition":(\d+)\}.*"offset":(\d+)/
  return lines.flatMap((text) => {
    const [, group, topic, partition, offset] = record.exec(text) ?? []
    return group ? [`${group} ${topic}-${partition} ${offset}`] : []
  })
}

async function apiVersions(s: Session): Promise<void> {
  await s.run('api-versions', [], {
    keep: (lines) => lines.map((text) => text.replace(/ \[usable: \d+\],?$/, '')),
  })
}

/** Command-line tool scenarios. Each runs on its own broker. */
export const scenarios: Readonly<Record<string, (s: Session) => Promise<void>>> = {
  topics,
  configs,
  console,
  groups,
  offsets,
  speed,
  verifiable,
  dump,
  'api-versions': apiVersions,
  'consumer-group': consumerGroup,
  'share-groups': shareGroups,
  'share-consumers': shareConsumers,
  'streams-group': streamsGroup,
  'streams-reset': streamsReset,
  transactions,
  quotas,
  scramUsers,
  clientMetrics,
}
