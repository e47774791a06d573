// @tools jdk kafka go confluent-kafka aiokafka
// @weight 2
// @timeout 900

// Checks waits, resets and the diagnosis against what the handlers of real consumers receive.
import { join } from 'node:path'
import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { startBroker } from '../../../src/index.ts'
import { baseOffset, batchesOf, recordsCount } from '../../../src/protocol/records/index.ts'
import type { FetchResponse } from '../../../src/protocol/schema/fetch.ts'
import type { JournalEntry } from '../../../src/tools/diagnostics/journal-entry.ts'
import { compileJava, javaCommand } from '../../support/clients/java.ts'
import { diagnoseLater } from '../../support/problems.ts'
import { run } from '../../support/run.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { type Group, Recorder } from './recorder.ts'
import { Suite } from './suite.ts'

const SOURCES = 'test/compat/test-api'
const SEED = Number(process.env.TEST_API_SEED ?? 1)
/** The number of random tests. `quick` shortens the clients' intervals, which take seconds by default. */
const PACES = { default: ciOrSoak(0, 200), quick: ciOrSoak(15, 200) }
const TIMEOUT_MS = ciOrSoak(600_000, 3_600_000)

const franz = join(temporaryDirectory(t), 'recorder')
const [classes, built] = await Promise.all([
  compileJava(t, SOURCES),
  run('go', ['build', '-o', franz, './recorder'], { cwd: 'test/compat/go', timeoutMs: 400_000 }),
])
if (built.code !== 0) throw new Error(`go build: ${built.stderr}`)

const python = process.env.SAMSA_TEST_PYTHON!
const CLIENTS = {
  kafkajs: { command: process.execPath, args: [`${SOURCES}/kafkajs.mjs`] },
  'confluent-kafka': { command: python, args: [`${SOURCES}/with_confluent.py`] },
  aiokafka: { command: python, args: [`${SOURCES}/with_aiokafka.py`] },
  'franz-go': { command: franz, args: [] },
  Java: javaCommand(classes, 'Recorder', ['classic']),
  'Java with KIP-848': javaCommand(classes, 'Recorder', ['consumer']),
}

/** Counts the records that the broker sent again. Java's KIP-848 consumer occasionally fetches a batch twice. */
function repeatedRecords(fetches: readonly JournalEntry[]): number {
  const batches = fetches
    .flatMap(({ response }) => (response as FetchResponse | undefined)?.responses ?? [])
    .flatMap(({ partitions }) => partitions.flatMap(({ records }) => records ?? []))
    .flatMap((records) => [...batchesOf(records)].map((at) => records.subarray(at)))
  const copies = Map.groupBy(batches, (batch) => baseOffset(batch, 0))
  return [...copies.values()].reduce(
    (sum, same) => sum + (same.length - 1) * recordsCount(same[0]!, 0),
    0,
  )
}

t.jobs = Object.keys(CLIENTS).length * Object.keys(PACES).length
for (const [client, command] of Object.entries(CLIENTS)) {
  for (const [pace, count] of Object.entries(PACES)) {
    t.test(`${client}, ${pace} intervals, seed ${SEED}`, { timeout: TIMEOUT_MS }, async (t) => {
      const warnings: string[] = []
      await using broker = await startBroker({
        profile: pace === 'quick' ? 'fast' : 'test',
        seed: { topics: { orders: { partitions: 2 } } },
        logger: { ...silentLogger, warn: (_, text) => void warnings.push(text) },
      })
      await using recorder = new Recorder(command, broker.bootstrapServers, pace)
      // As the manual states, franz-go never adopts a new topic id.
      const suite = new Suite(broker, recorder, seededRandom(SEED), client !== 'franz-go')
      try {
        await suite.test('none', ['produce'])
        await suite.test('all', ['produce', 'produce'])
        await suite.test('keep-topics', ['assignment', 'produce'])
        for (let i = 0; i < count; i++) await suite.randomTest()
        t.pass('every wait agrees with the handlers')
        t.notMatch(warnings.join('\n'), /No group reads|still processing/)
      } catch (error) {
        const steps = suite.history.slice(-20).join(' ')
        const requests = broker.journal
          .entries()
          .slice(-80)
          .map(({ api, connection, request, errors }) =>
            [api, connection.split('-').at(-1), request.groupId, ...errors].join(' '),
          )
        t.fail((error as Error).message, {
          steps,
          requests: requests.join(', '),
          report: await broker.report(),
        })
      }
    })
  }
}

for (const [client, command] of Object.entries(CLIENTS)) {
  t.test(`${client}: the sentences agree with the handlers`, { timeout: TIMEOUT_MS }, async (t) => {
    const records = (count: number) => Array.from({ length: count }, () => ({ value: 'x' }))
    await using broker = await startBroker({
      seed: { topics: { orders: { records: records(5) } } },
    })
    await using recorder = new Recorder(command, broker.bootstrapServers, 'quick')
    const expected: string[] = []
    const runOnce = async (group: Group, written: number, start: string): Promise<void> => {
      const after = broker.journal.lastNumber
      await recorder.send('start', group)
      await broker.waitForAssignment(group, { timeoutMs: 120_000 })
      await broker.topic('orders').produce(...records(written))
      await broker.waitForProcessed(group, { timeoutMs: 120_000 })
      await recorder.send('stop', group)
      const repeats = repeatedRecords(broker.journal.entries({ api: 'Fetch', after }))
      const count = recorder.received[group].splice(0).length + repeats
      expected.unshift(`${group}: received ${count} records from orders: it ${start}`)
    }
    await runOnce(
      'latest',
      2,
      'started at the end, after 5 records (its group had no committed offset)',
    )
    await runOnce('earliest', 3, 'started at the beginning')
    await runOnce('latest', 4, "resumed at its group's committed offset 7")
    await until(async () =>
      (await diagnoseLater(broker)).activity.every((each) => !each.isConnected),
    )
    const { activity } = await diagnoseLater(broker)
    t.strictSame(
      activity.map(({ group, text }) => `${group}: ${text.split(';')[0]}`),
      expected,
      'the counts and starts',
      { sentences: activity.flatMap(({ text, details }) => [text, ...details]) },
    )
  })
}
