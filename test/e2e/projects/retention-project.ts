// A project with the topic `orders`, whose retention the tests change.
import { until } from '../../support/until.ts'
import { FILE, type Machine, OVERRIDE_FILE } from './machine.ts'

export const A = `a/${FILE}`
export const OVERRIDE = `a/${OVERRIDE_FILE}`
export const KEEP = 'log.retention.ms: -1'
export const CONFIRM = 'up --accept-data-loss'
export const DAY_MS = 86_400_000

/** Without other settings, the project has Kafka's retention of seven days. */
export const project = (config: string, configs = '', rest = ''): string => `profile: fast
port: 0
config: { log.retention.check.interval.ms: 100, log.cleaner.backoff.ms: 100, log.retention.hours: 168, ${config} }
seed: { topics: { orders: { configs: { ${configs} } } } }
${rest}`

export const seedOf = (orders: string, rest = ''): string =>
  `seed: { topics: { orders: { ${orders} } }, ${rest} }`

export const hold = (cause: string) => ({
  exitCode: 0,
  stderr: new RegExp(`deletes no records of orders, because ${cause}.*samsa ${CONFIRM}\\n`),
})

export const heldTopics = async (machine: Machine): Promise<unknown[]> =>
  JSON.parse((await machine.run('a', 'status --json')).stdout).brokers[0].heldTopics

/** Resolves when a retention check has run. */
export async function awaitRetention(machine: Machine): Promise<void> {
  await machine.run(
    'a',
    'topics create canary --config retention.ms=1 --config cleanup.policy=delete',
  )
  await machine.run('a', 'produce canary x')
  await until(async () => (await countRecords(machine, 'canary')) === 0, 'a retention check')
  await machine.run('a', 'topics delete canary')
}

/** Imports two records with the same key, in separate batches. */
export async function writeOldRecords(machine: Machine, days: number): Promise<void> {
  const timestamp = Date.now() - days * DAY_MS
  machine.write({ 'old.jsonl': JSON.stringify({ key: 'k', value: 'old', timestamp }) })
  for (let i = 0; i < 2; i++) await machine.run('a', 'import orders ../old.jsonl')
}

export const countRecords = async (machine: Machine, topic = 'orders'): Promise<number> =>
  JSON.parse((await machine.run('a', `records ${topic} --json`)).stdout).records.length

export const COMPACT = 'cleanup.policy: compact'
export const YEAR = `${365 * DAY_MS}`
