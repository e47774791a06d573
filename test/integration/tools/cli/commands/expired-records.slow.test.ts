// No import, generator or seed succeeds if the next retention check would undo it.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { type BrokerOptions, startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { KAFKA_EXPIRATION } from '../../../../../src/tools/embedded/options/expiration.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { warningLog } from '../../../../support/warning-log.ts'

const DAY_MS = 86_400_000
const MIB = 2 ** 20
const OLD = { value: 'old', timestamp: Date.now() - 8 * DAY_MS }
const FRESH = { value: 'fresh', timestamp: Date.now() - 6 * DAY_MS }
const KEPT = { 'retention.ms': '-1' }
const directory = temporaryDirectory(t)

function fileOf(name: string, records: readonly object[]): string {
  const path = join(directory, name)
  writeFileSync(path, records.map((each) => JSON.stringify(each)).join('\n'))
  return path
}

async function setUp(t: Test, options: BrokerOptions = {}) {
  const { logger, warnings } = warningLog()
  const config = { ...KAFKA_EXPIRATION, ...options.config }
  const broker = await startBroker({ clock: 'virtual', controlPort: 0, logger, ...options, config })
  t.teardown(() => broker.close())
  const samsa = async (...[name, ...args]: string[]) => {
    const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
    const quiet = { printStderr: () => {} }
    const [json] = await runCommand(name!, [...args, '--json'], environment, undefined, quiet)
    return JSON.parse(json!)
  }
  /** Returns a topic's own configs, and its number of records after a retention check. */
  const outcomeOf = async (topic: string) => {
    await broker.clock.advance('6m')
    const { configs } = await samsa('topics', 'describe', topic)
    return [configs, await broker.topic(topic).count()]
  }
  return { broker, warnings, samsa, outcomeOf }
}

/** Return the arguments of a command that writes one record. */
const COMMANDS = {
  import: (record: object) => [fileOf('records.jsonl', [record])],
  generate: (record: object) => ['--num=1', `--record-template=${JSON.stringify(record)}`],
}

for (const [command, argumentsOf] of Object.entries(COMMANDS)) {
  t.test(`${command} creates a topic that keeps expired records`, async (t) => {
    const { samsa, outcomeOf } = await setUp(t)
    t.strictSame((await samsa(command, 'old', ...argumentsOf(OLD))).warnings, [])
    t.strictSame(await outcomeOf('old'), [KEPT, 1])
    await samsa(command, 'fresh', ...argumentsOf(FRESH))
    await samsa(command, 'fresh', ...argumentsOf(FRESH))
    t.strictSame(await outcomeOf('fresh'), [{}, 2])
  })

  t.test(`an existing topic refuses them from ${command}, and the advice works`, async (t) => {
    const { broker, samsa, outcomeOf } = await setUp(t, { seed: { topics: { t: {} } } })
    const args = [command, 't', ...argumentsOf(OLD), '--bootstrap', broker.bootstrapServers]
    const refusal = /older than the retention.ms of topic t \(604800000 ms\).*Nothing was written/
    await t.rejects(samsa(...args, '--dry-run'), refusal)
    const message = await samsa(...args).catch(String)
    t.match(message, refusal)
    t.equal(await broker.topic('t').count(), 0)
    const [name, ...advised] = /first run: samsa (.*)/.exec(message)![1]!.split(' ')
    await runCommand(name!, advised, {})
    await samsa(...args)
    t.strictSame(await outcomeOf('t'), [KEPT, 1])
  })

  t.test(`${command} --accept-data-loss lets them expire`, async (t) => {
    const { broker, samsa, outcomeOf } = await setUp(t, { seed: { topics: { existing: {} } } })
    for (const topic of ['existing', 'new']) {
      await samsa(command, topic, ...argumentsOf(OLD), '--accept-data-loss')
      t.equal(await broker.topic(topic).count(), 1)
      t.strictSame(await outcomeOf(topic), [{}, 0])
    }
  })
}

t.test('a topic that would not delete old records accepts them', async (t) => {
  const { broker, samsa, outcomeOf } = await setUp(t)
  const file = fileOf('keyed.jsonl', [{ ...OLD, key: 'k' }])
  for (const [name, value] of [
    ['cleanup.policy', 'compact'],
    ['message.timestamp.type', 'LogAppendTime'],
    ['retention.ms', `${9 * DAY_MS}`],
  ] as const) {
    await broker.createTopic(name, { configs: { [name]: value } })
    await samsa('import', name, file)
    t.strictSame(await outcomeOf(name), [{ [name]: value }, 1])
  }
})

t.test("the console's import refuses expired records", async (t) => {
  const seed = { topics: { t: {}, kept: { configs: KEPT } } }
  const { broker, outcomeOf } = await setUp(t, { seed })
  const upload = async (topic: string, record: object) => {
    const response = await fetch(`${broker.controlUrl}/console/api/topics/${topic}/import-file`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({
        name: 'a.jsonl',
        base64: btoa(JSON.stringify(record)),
        dryRun: false,
      }),
    })
    return { status: response.status, text: await response.text() }
  }
  t.match(await upload('t', OLD), {
    status: 400,
    text: /older than the retention.ms of topic t .*first set retention.ms=-1/,
  })
  t.match(await upload('t', FRESH), { status: 200 })
  t.strictSame(await outcomeOf('t'), [{}, 1])
  t.match(await upload('kept', OLD), { status: 200 })
  t.strictSame(await outcomeOf('kept'), [KEPT, 1])
})

t.test('a seed creates a topic that keeps expired records, also after a reset', async (t) => {
  const topics = { old: { records: [OLD] }, fresh: { records: [FRESH] } }
  const { broker, warnings, outcomeOf } = await setUp(t, { seed: { topics } })
  t.strictSame(await outcomeOf('old'), [KEPT, 1])
  t.strictSame(await outcomeOf('fresh'), [{}, 1])
  await broker.reset()
  t.strictSame(await outcomeOf('old'), [KEPT, 1])
  await broker.seed({ topics: { later: { records: [OLD] } } })
  t.strictSame(await outcomeOf('later'), [KEPT, 1])
  t.strictSame(warnings, [])
})

t.test('an existing topic refuses them from a seed, and the advice works', async (t) => {
  const { broker, outcomeOf } = await setUp(t, { seed: { topics: { t: {} } } })
  await t.rejects(broker.seed({ topics: { other: {}, t: { records: [FRESH, OLD] } } }), {
    message: /records\[1\].* older than the retention.ms.*set retention.ms=-1 in the seed's/s,
  })
  t.strictSame([broker.topics(), await broker.topic('t').count()], [['t'], 0])
  await broker.seed({ topics: { t: { configs: KEPT, records: [OLD] } } })
  t.strictSame(await outcomeOf('t'), [KEPT, 1])
})

t.test('a seed whose own retention would delete its records is refused', async (t) => {
  const { broker, outcomeOf } = await setUp(t)
  const configs = { 'retention.ms': `${7 * DAY_MS}` }
  await t.rejects(broker.seed({ topics: { t: { configs, records: [OLD] } } }), {
    message: /older than the retention.ms of topic t .*Nothing was written.*set retention.ms=-1/s,
  })
  t.strictSame(broker.topics(), [])
  await broker.seed({ topics: { t: { configs, records: [FRESH, { value: 'now' }] } } })
  t.strictSame(await outcomeOf('t'), [configs, 2])
})

t.test('the seeds of one start act as one', async (t) => {
  const seedsWith = (topic: object) => [
    { topics: { t: topic } },
    { topics: { t: { records: [OLD] } } },
  ]
  const { outcomeOf } = await setUp(t, { seed: seedsWith({ partitions: 2 }) })
  t.strictSame(await outcomeOf('t'), [KEPT, 1])
  await t.rejects(setUp(t, { seed: seedsWith({ configs: { 'retention.ms': '1000' } }) }), {
    message: /older than the retention.ms of topic t \(1000 ms\)/,
  })
})

t.test('retention.bytes counts if the records exceed it by a segment', async (t) => {
  const config = { 'log.retention.bytes': `${MIB}`, 'log.segment.bytes': `${MIB}` }
  const { broker, samsa, outcomeOf } = await setUp(t, { config })
  const recordsOf = (length: number) =>
    Array.from({ length }, () => ({ value: 'x'.repeat(500_000) }))
  const large = fileOf('large.jsonl', recordsOf(5))
  const unlimited = { 'retention.bytes': '-1' }
  await samsa('import', 'imported', large)
  t.strictSame(await outcomeOf('imported'), [unlimited, 5])
  await broker.seed({ topics: { seeded: { records: recordsOf(5) }, existing: {} } })
  t.strictSame(await outcomeOf('seeded'), [unlimited, 5])
  await t.rejects(samsa('import', 'existing', large), {
    message: /exceed the retention.bytes of topic existing .*existing retention.bytes=-1/s,
  })
  await samsa('import', 'existing', fileOf('small.jsonl', recordsOf(4)))
  t.strictSame(await outcomeOf('existing'), [{}, 4])
  await broker.createTopic('wide', { partitions: 2 })
  await samsa('import', 'wide', large)
  t.strictSame(await outcomeOf('wide'), [{}, 5])
})

t.test('topic.produce() writes as a producer does', async (t) => {
  const { broker, warnings, outcomeOf } = await setUp(t, { seed: { topics: { existing: {} } } })
  for (const topic of ['existing', 'new']) {
    await broker.topic(topic).produce(OLD)
    t.equal(await broker.topic(topic).count(), 1)
    t.strictSame(await outcomeOf(topic), [{}, 0])
  }
  t.strictSame(warnings, [])
})
