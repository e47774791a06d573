// @tools latest-kafka kcat
// @weight 2
// @timeout 900

import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Test, t } from '#tap'
import { RemoteSchemas } from '../../src/tools/schema-registry/remote-schemas.ts'
import { launchWithZooKeeper } from '../support/apache-kafka/zookeeper.ts'
import { kafkaAt } from '../support/client/kafka-fixture.ts'
import { clientOf, producerOf } from '../support/clients/kafkajs.ts'
import { evolvedSchema, HISTORY_PARTITIONS, writeHistory } from '../support/clone-history.ts'
import { commandLine } from '../support/command-line.ts'
import { startBroker } from '../support/full-waits.ts'
import { samsa } from '../support/samsa-command.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'
import {
  BUSY_PARTITIONS,
  BusySource,
  type BusyTopics,
  type SecuredKafka,
  startSecuredKafka,
} from './support/busy-source.ts'

const STARTING_MS = 120_000
const SEEDS = [1, 2, 3]
const PROPERTIES = {
  'log.cleaner.backoff.ms': 100,
  'log.cleaner.dedupe.buffer.size': 2 ** 21,
  'log.retention.hours': -1,
  'offsets.topic.num.partitions': 2,
  'transaction.state.log.num.partitions': 2,
}
const COMPACTED = ['cleanup.policy=compact', 'segment.ms=20', 'min.cleanable.dirty.ratio=0.01']
/** An offset of a data record in the busy topics. No later one is trimmed. */
const COMMITTED_OFFSET = 52

interface Offsets {
  readonly partition: number
  readonly logStartOffset: number
  readonly lastStableOffset: number
}

interface Consumed {
  readonly partition: number
  readonly offset: number
  readonly key: string
  readonly payload: string | null
  /** Names and values, alternating. */
  readonly headers: readonly string[]
}

function commandsOn(t: Test, bootstrap: string) {
  const { run } = commandLine(t)
  return (line: string) => run([...line.split(' '), '-b', bootstrap])
}

/** Returns what librdkafka's consumer gets from a topic. */
async function consume(bootstrap: string, topic: string, isolation: string) {
  const options = [
    '-X',
    `isolation.level=${isolation}`,
    '-X',
    'fetch.wait.max.ms=10',
    '-X',
    'check.crcs=true',
  ]
  const args = ['-C', '-b', bootstrap, '-t', topic, '-e', '-q', '-J', ...options]
  const { stdout } = await promisify(execFile)('kcat', args, {
    encoding: 'latin1',
    timeout: 30_000,
    // kcat handles SIGTERM, and can then wait for a broker forever.
    killSignal: 'SIGKILL',
    maxBuffer: 2 ** 26,
  })
  return stdout
    .split('\n')
    .filter((line) => line !== '')
    .map((line): Consumed => ({ ...JSON.parse(line), broker: 0 }))
    .sort((a, b) => a.partition - b.partition || a.offset - b.offset)
}

/** Writes a history to a trimmed and to a compacted topic, and commits a group's offsets. */
async function prepare(t: Test, bootstrap: string, registry: RemoteSchemas, seed: number) {
  const run = commandsOn(t, bootstrap)
  const [plain, compacted] = [`h${seed}.plain`, `h${seed}.compacted`]
  await run(`topics create ${plain} -p ${HISTORY_PARTITIONS}`)
  await run(
    `topics create ${compacted} -p ${HISTORY_PARTITIONS} --set ${COMPACTED.join(' --set ')}`,
  )
  const register = async (n: number) =>
    (await registry.register(`${plain}-value`, { schema: evolvedSchema(n + seed) })).id
  const topics = [plain, compacted]
  await (await writeHistory({ bootstrap, topics, seed, steps: 150, register }))()
  await run(`topics trim ${plain} --before ${3 + seed}`)
  await run(`groups commit g${seed} ${plain}=${20 + seed} ${compacted}=20`)
  const early = async (topic: string) =>
    (await consume(bootstrap, topic, 'read_uncommitted')).filter(({ offset }) => offset < 40)
  const written = (await early(plain)).length
  await until(async () => (await early(compacted)).length < written, 'a compaction')
  await run(`configs set topic ${compacted} min.compaction.lag.ms=9000000000000`)
  let previous = ''
  await until(async () => {
    const before = previous
    previous = JSON.stringify(await consume(bootstrap, compacted, 'read_uncommitted'))
    return previous === before
  }, 'the last compaction to end')
  return topics
}

async function compareClones(t: Test, bootstrap: string): Promise<void> {
  await using hosted = await startBroker({ schemaRegistry: true })
  const { url } = hosted.schemaRegistry!
  const run = commandsOn(t, bootstrap)
  let openTransactions = 0
  for (const seed of SEEDS) {
    const topics = await prepare(t, bootstrap, new RemoteSchemas(url), seed)
    const state = () => Promise.all(['topics', 'groups', `groups offsets g${seed}`].map(run))
    const before = await state()
    const groupStart = (topic: string): number => (topic === topics[0] ? 20 + seed : 0)
    for (const [options, from, end] of [
      [`--topics h${seed}.*`, () => 0, Infinity],
      [`--groups g${seed}`, groupStart, Infinity],
      [`--topics h${seed}.* --from ${10 + seed} --until ${50 + seed}`, () => 10 + seed, 50 + seed],
    ] as const) {
      const directory = join(temporaryDirectory(t), 'clone')
      const { notes } = await run(`clone ${directory} ${options} --schema-registry ${url}`)
      if (/open transaction/.test(notes.join())) openTransactions++
      await using copy = await startBroker({ seed: directory })
      for (const topic of topics) {
        const partitions: Offsets[] = (await run(`topics describe ${topic}`)).partitions
        for (const isolation of ['read_committed', 'read_uncommitted']) {
          const expected = (await consume(bootstrap, topic, isolation)).filter(
            ({ partition, offset }) =>
              offset >= from(topic) &&
              offset < Math.min(end, partitions[partition]!.lastStableOffset),
          )
          t.ok(expected.length > 0 || topic === topics[1])
          const actual = await consume(copy.bootstrapServers, topic, isolation)
          t.strictSame(actual, expected, `${topic}, ${options}, ${isolation}`)
        }
      }
      const [loaded, original] = [copy.schemaRegistry!.url, url].map(async (each) => {
        const { id, schema } = await new RemoteSchemas(each).version(`${topics[0]}-value`, 2)
        return { id, schema }
      })
      t.strictSame(await loaded, await original)
    }
    t.strictSame(await state(), before, 'the source is unchanged')
  }
  t.ok(openTransactions > 0, 'a history ends with an open transaction')
}

const stepOf = ({ headers }: Consumed): number => Number(headers[1])
const contentOf = (record: Consumed): string => `${stepOf(record)} ${record.key} ${record.payload}`

function latestValues(records: readonly Consumed[]): Record<string, string> {
  const latest = new Map(records.map((record) => [record.key, record]))
  const present = [...latest].filter(([, { payload }]) => payload !== null)
  return Object.fromEntries(present.map(([key, record]) => [key, contentOf(record)]))
}

/** Checks that each partition of a clone has a state of the source, from a time after a transaction. */
async function compareWithHistory(
  t: Test,
  source: string,
  seed: string,
  topics: BusyTopics,
  minStep: number,
) {
  await using copy = await startBroker({ seed })
  const history = await consume(source, topics.history, 'read_committed')
  const compacted = await consume(copy.bootstrapServers, topics.compacted, 'read_committed')
  const trimmed = await consume(copy.bootstrapServers, topics.trimmed, 'read_committed')
  for (let partition = 0; partition < BUSY_PARTITIONS; partition++) {
    const own = (records: readonly Consumed[]) =>
      records.filter((each) => each.partition === partition)
    const historyFor = (records: readonly Consumed[]) => {
      const lastStep = Math.max(minStep, ...own(records).map(stepOf))
      return own(history).filter((each) => stepOf(each) <= lastStep)
    }
    t.strictSame(latestValues(own(compacted)), latestValues(historyFor(compacted)), 'every key')
    const events = own(trimmed).map(contentOf)
    t.strictSame(events, historyFor(trimmed).slice(-events.length).map(contentOf), 'no gap')
    t.ok(own(trimmed)[0]!.offset <= COMMITTED_OFFSET, "the group's next record")
  }
}

async function compareBusyClones(
  t: Test,
  { operator, serviceOptions }: SecuredKafka,
  seed: number,
) {
  const run = commandsOn(t, operator)
  const topics = {
    compacted: `b${seed}.table`,
    trimmed: `b${seed}.events`,
    history: `history${seed}`,
  }
  const shape = `-p ${BUSY_PARTITIONS} --replicas 2`
  await run(`topics create ${topics.compacted} ${shape} --set ${COMPACTED.join(' --set ')}`)
  await run(`topics create ${topics.trimmed} ${topics.history} ${shape}`)
  await run(
    `acls create --principal service --operation read --operation describe --topic b${seed}. --pattern prefixed`,
  )
  await run(`acls create --principal service --operation read --group busy${seed}`)
  const producer = producerOf(clientOf(operator, 20), {
    transactionalId: `busy${seed}`,
    retry: { retries: 100, initialRetryTime: 5, maxRetryTime: 100 },
  })
  await producer.connect()
  try {
    const source = new BusySource((await kafkaAt(t, operator)).brokers, producer, topics, seed)
    await source.fill()
    await run(
      `groups commit busy${seed} ${topics.compacted}=${COMMITTED_OFFSET} ${topics.trimmed}=${COMMITTED_OFFSET}`,
    )
    for (const [index, selection] of [`--groups busy${seed}`, `--topics b${seed}.*`].entries()) {
      const directory = join(temporaryDirectory(t), 'clone')
      const { lastCommitted, leaderMoves } = source
      // A transaction's markers follow its commit.
      await until(async () => {
        const all = await Promise.all(
          [topics.compacted, topics.trimmed].map((each) => run(`topics describe ${each}`)),
        )
        return all
          .flatMap(({ partitions }) => partitions)
          .every((each) => each.lastStableOffset === each.logEndOffset)
      }, 'the markers')
      const line = `clone ${directory} ${selection} --max-rate 60kB ${serviceOptions}`
      const maxTrim = (COMMITTED_OFFSET * (index + 1)) / 2
      await source.disturb(commandLine(t).run(line.split(' ')), maxTrim)
      t.ok(source.leaderMoves > leaderMoves, 'the leaders have moved')
      await compareWithHistory(t, operator, directory, topics, lastCommitted)
    }
  } finally {
    await producer.disconnect()
  }
}

const hasBrokers = (t: Test, address: string, count: number) =>
  until(
    () =>
      commandsOn(
        t,
        address,
      )('brokers').then(
        ({ brokers }) => brokers.length === count,
        () => false,
      ),
    'the brokers',
    STARTING_MS,
  )

t.test('a clone of Apache Kafka has the same records', async (t) => {
  const kafka = await startSecuredKafka(t, PROPERTIES)
  await hasBrokers(t, kafka.operator, 2)
  await t.test('configs set prints the new value', async (t) => {
    const name = 'log.cleaner.backoff.ms'
    const printedBy = async (line: string) => {
      const { configs } = await commandsOn(t, kafka.operator)(line)
      return configs.find((each: { name: string }) => each.name === name)?.value
    }
    for (const value of ['101', '102', '103', '104', '105', '106'])
      t.equal(await printedBy(`configs set broker 2 ${name}=${value}`), value)
    t.equal(await printedBy(`configs unset broker 2 ${name}`), undefined)
  })
  await t.test('on a quiet cluster', (t) => compareClones(t, kafka.operator))
  for (const seed of SEEDS)
    await t.test(`on a busy cluster, seed ${seed}`, (t) => compareBusyClones(t, kafka, seed))
})

t.test('the commands work through each broker of Apache Kafka 3.9 with ZooKeeper', async (t) => {
  const addresses = await launchWithZooKeeper(t, PROPERTIES)
  for (const address of addresses) await hasBrokers(t, address, 2)
  for (const [id, address] of addresses.entries()) {
    const run = commandsOn(t, address)
    for (const line of [
      `topics create t${id}`,
      `topics alter t${id} --partitions 2`,
      `generate new${id} --template {"a":1} -n 1`,
      `configs set broker ${1 - id} log.cleaner.threads=1`,
      'cluster info',
      `topics delete t${id}`,
    ])
      await t.resolves(run(line), `${line} through broker ${id}`)
    const describe = ['tool', 'kafka-topics', '--bootstrap-server', address, '--describe']
    t.match(await samsa(t, temporaryDirectory(t), ...describe), { exitCode: 0, stdout: /new0/ })
  }
  await compareClones(t, addresses[1]!)
})
