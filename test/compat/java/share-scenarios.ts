import { RECORDS, whileReading, write } from './reading.ts'
import type { Session } from './session.ts'

const GROUP = ['--entity-type', 'groups', '--entity-name', 'g']

const READER = ['--command-property', 'client.id=reader']

const configs = (s: Session, ...args: string[]) => s.run('configs', args, { sorted: true })

/** Administers share groups. */
export async function shareGroups(s: Session): Promise<void> {
  await write(s, 2)
  const run = (...args: string[]) => s.run('share-groups', args, { sorted: true })
  const ofGroup = (...args: string[]) => run(...args, '--group', 'g')
  await configs(s, '--alter', ...GROUP, '--add-config', 'share.auto.offset.reset=earliest')
  await whileReading(s, 'console-share-consumer', READER, async () => {
    await run('--list')
    await run('--list', '--state')
    await ofGroup('--describe', '--state', '--verbose')
    await s.run('share-groups', ['--describe', '--group', 'g', '--members', '--verbose'], {
      keep: (lines) => lines.map((text) => text.replace(/^g \S+ /, 'g <member> ')),
    })
    await ofGroup('--delete')
    await ofGroup('--delete-offsets', '--topic', 'a')
    await ofGroup('--reset-offsets', '--topic', 'a', '--to-earliest', '--execute')
  })
  await ofGroup('--describe')
  await ofGroup('--describe', '--offsets', '--verbose')
  await ofGroup('--describe', '--members')
  await ofGroup('--describe', '--state')
  await run('--list', '--state', 'empty')
  await run('--list', '--state', 'stable')
  await s.run('groups', ['--list', '--share'])
  await s.run('consumer-groups', ['--describe', '--group', 'g'], { sorted: true })
  await s.run('consumer-groups', ['--delete', '--group', 'g'], { sorted: true })
  await offsets(s)
  await ofGroup('--delete')
  await ofGroup('--delete')
  await ofGroup('--describe')
  await run('--list')
}

async function offsets(s: Session): Promise<void> {
  const ofGroup = (...args: string[]) =>
    s.run('share-groups', [...args, '--group', 'g'], { sorted: true })
  const reset = (...args: string[]) => ofGroup('--reset-offsets', ...args)
  await reset('--topic', 'a', '--to-earliest', '--dry-run')
  await reset('--topic', 'a:1', '--to-earliest', '--execute')
  await ofGroup('--describe')
  await reset('--all-topics', '--to-latest', '--execute')
  await reset('--topic', 'a', '--to-datetime', '2020-01-01T00:00:00.000', '--execute')
  await reset('--topic', 'no', '--to-latest', '--execute')
  await ofGroup('--describe')
  await ofGroup('--delete-offsets', '--topic', 'a')
  await ofGroup('--delete-offsets', '--topic', 'a')
  await ofGroup('--delete-offsets', '--topic', 'no')
  await ofGroup('--describe')
}

/** Runs the share consumer tools and changes group configs. */
export async function shareConsumers(s: Session): Promise<void> {
  // Use one partition, because the order across partitions varies.
  await write(s, 1)
  await groupConfigs(s)
  const printOptions = ['key', 'partition', 'offset', 'delivery', 'headers'].flatMap((what) => [
    '--formatter-property',
    `print.${what}=true`,
  ])
  const read = (...args: string[]) =>
    s.run('console-share-consumer', ['--topic', 'a', '--group', 'g', ...printOptions, ...args], {
      sorted: true,
    })
  await read('--release', '--max-messages', '1')
  await read('--timeout-ms', '10000', '--max-messages', `${RECORDS}`)
  await read('--timeout-ms', '3000')
  await s.run('console-share-consumer', ['--topic', 'no', '--timeout-ms', '3000'])
  const verify = (...args: string[]) =>
    s.run('verifiable-share-consumer', ['--topic', 'a', ...args], { keep: totals })
  for (const mode of ['auto', 'sync', 'async']) {
    const ofMode = ['--group-id', mode, '--acknowledgement-mode', mode]
    await verify(...ofMode, '--offset-reset-strategy', 'earliest', '--max-messages', `${RECORDS}`)
  }
  await configs(s, '--describe', '--entity-type', 'groups', '--entity-name', 'sync')
  await configs(s, '--alter', ...GROUP.slice(0, 3), 'p', '--add-config', OLDEST_FIRST)
  const all = ['--topic', 'a', '--group', 'p', '--num-records', `${RECORDS}`]
  await s.run('share-consumer-perf-test', all, { keep: withoutTimes })
}

const OLDEST_FIRST = 'share.auto.offset.reset=earliest'

async function groupConfigs(s: Session): Promise<void> {
  const set = (config: string) => configs(s, '--alter', ...GROUP, '--add-config', config)
  await set(`${OLDEST_FIRST},share.record.lock.duration.ms=20000`)
  await configs(s, '--describe', ...GROUP)
  await configs(s, '--describe', '--all', ...GROUP)
  await set('share.auto.offset.reset=sometime')
  await set('share.isolation.level=none')
  await set('share.record.lock.duration.ms=5')
  await set('share.delivery.count.limit=1000')
  await configs(s, '--alter', ...GROUP, '--delete-config', 'share.record.lock.duration.ms')
}

/** Keeps only the totals of `time, time, MB, MB/s, records/s, records, time`. */
const withoutTimes = (lines: readonly string[]): string[] =>
  lines.map((text) =>
    text.replace(/^\d{4}-.*?, .*?, ([\d.]+), [\d.]+, [\d.]+, (\d+), \d+$/, '$1 MB, $2 records'),
  )

/** Summarizes a verifiable client's events and record counts. */
function totals(lines: readonly string[]): string[] {
  const events = lines.filter((text) => text.startsWith('{')).map((text) => JSON.parse(text))
  const counted = new Map<string, number>()
  for (const { name, count = 0 } of events) counted.set(name, (counted.get(name) ?? 0) + count)
  return [...counted].map(([name, count]) => `${name}: ${count}`).sort()
}
