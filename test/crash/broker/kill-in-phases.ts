import { join } from 'node:path'
import { partitionForKey } from '../../../src/coordinator/partition-for-key.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import {
  ClassicPair,
  checkOffset,
  consumerPair,
  SESSION_TIMEOUT_MS,
} from '../../support/workload/group-members.ts'
import { transactionOnDisk } from '../../support/workload/on-disk.ts'
import { streamsPair } from '../../support/workload/streams-member.ts'
import {
  createTopic,
  PARTITIONS,
  prepare,
  RetryingClient,
  readCommittedOffset,
  readFrom,
  Writer,
} from '../../support/workload/workload.ts'
import { checkWritten, repeatUntilBrokerGone, type Tap } from './kill-under-load.ts'
import {
  assignedPhases,
  classicPhases,
  type PhaseContext,
  TARGET_PARTITIONS,
  TARGET_STATE_PARTITION,
  TARGET_TOPIC,
  targetLogSizes,
  transactionPhases,
} from './phases.ts'
import {
  AbandoningProducer,
  COPIES,
  Copier,
  TRANSACTIONS,
  TRANSACTIONS_PARTITIONS,
  TransactionalWriter,
} from './transactions.ts'

const STATE_PARTITIONS = 4
const OTHER_STATE_PARTITIONS = [1, 2, 3]
/** The maximum number of background transactions before a phase starts. */
const MAX_TRANSACTIONS = 40
const MAX_BATCH_RECORDS = 20
const SETTINGS = {
  'transaction.state.log.num.partitions': STATE_PARTITIONS,
  'offsets.topic.num.partitions': 3,
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': 100,
  'group.initial.rebalance.delay.ms': 0,
  'group.min.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.consumer.min.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.consumer.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.consumer.min.heartbeat.interval.ms': 100,
  'group.consumer.heartbeat.interval.ms': 100,
  'group.consumer.assignment.interval.ms': 0,
  'group.streams.min.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.streams.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.streams.min.heartbeat.interval.ms': 100,
  'group.streams.heartbeat.interval.ms': 100,
  'group.streams.initial.rebalance.delay.ms': 0,
  'group.streams.assignment.interval.ms': 0,
}
/** The topics that receive transactional records. */
const TRANSACTIONAL: readonly [topic: string, partitions: number][] = [
  [TRANSACTIONS, TRANSACTIONS_PARTITIONS],
  [TARGET_TOPIC, TARGET_PARTITIONS],
  [COPIES, PARTITIONS],
]

export const phases: Readonly<Record<string, (context: PhaseContext) => Promise<void>>> =
  Object.fromEntries([
    ...Object.entries(transactionPhases).map(([name, phase]) => [`transaction ${name}`, phase]),
    ...Object.entries(classicPhases).map(([name, phase]) => [`classic group ${name}`, phase]),
    ...Object.entries(assignedPhases(({ consumers }) => consumers)).map(([name, phase]) => [
      `consumer group ${name}`,
      phase,
    ]),
    ...Object.entries(assignedPhases(({ streams }) => streams)).map(([name, phase]) => [
      `streams group ${name}`,
      phase,
    ]),
  ])

/** Returns a transactional id that maps to one of these partitions of `__transaction_state`. */
function idIn(partitions: readonly number[], name: string): string {
  for (let number = 0; ; number++) {
    const id = `${name}-${number}`
    if (partitions.includes(partitionForKey(id, STATE_PARTITIONS))) return id
  }
}

class Scenario {
  readonly #writers = Array.from({ length: PARTITIONS }, (_, partition) => new Writer(partition))
  readonly #copiers = this.#writers.map((_, partition) => {
    const id = idIn(OTHER_STATE_PARTITIONS, `copier ${partition}`)
    return new Copier(id, partition, versionOf(partition))
  })
  readonly #backgroundWriters = [0, 1, 2].map((index) => {
    return new TransactionalWriter(idIn(OTHER_STATE_PARTITIONS, `other ${index}`), versionOf(index))
  })
  readonly #abandoner = new AbandoningProducer((name) => idIn(OTHER_STATE_PARTITIONS, name))
  /** The producers that the phases interrupt. */
  readonly #targetWriters = [0, 1].map((index) => {
    const id = idIn([TARGET_STATE_PARTITION], `staged ${index}`)
    return new TransactionalWriter(id, versionOf(index), TARGET_TOPIC, TARGET_PARTITIONS)
  })
  readonly #targetClassic = new ClassicPair('staged classic')
  readonly #targetConsumers = consumerPair('staged consumers')
  readonly #targetStreams = streamsPair('staged streams')
  readonly #pairs = [
    new ClassicPair('other classic'),
    consumerPair('other consumers'),
    streamsPair('other streams'),
  ]

  async prepare(connection: RetryingClient): Promise<void> {
    await prepare(connection)
    for (const [topic, partitions] of TRANSACTIONAL) {
      const errorCode = await createTopic(connection, topic, partitions)
      if (errorCode !== 0) throw new Error(`${topic}: ${errorCode}`)
    }
  }

  /** Runs `phase` under background load. Returns a description of the state left on disk. */
  async runUntilKilled(
    samsa: Samsa,
    port: number,
    dataDirectory: string,
    phase: (context: PhaseContext) => Promise<void>,
    randomInt: (bound: number) => number,
  ): Promise<string> {
    let left = 1 + randomInt(MAX_TRANSACTIONS)
    let begin: () => void = () => {}
    const begun = new Promise<void>((resolve) => {
      begin = resolve
    })
    const tasks = [
      ...this.#writers.map((writer) => (connection: RetryingClient) => {
        return writer.write(connection, 1 + randomInt(MAX_BATCH_RECORDS))
      }),
      ...this.#copiers.map(
        (copier) => (connection: RetryingClient) => copier.copy(connection, randomInt),
      ),
      ...this.#backgroundWriters.map((other) => async (connection: RetryingClient) => {
        await other.transact(connection, randomInt)
        if (--left === 0) begin()
      }),
      ...this.#pairs.map((pair) => () => pair.stabilizeAndCommit(port)),
    ]
    const backgroundLoad = Promise.all(tasks.map((work) => repeatUntilBrokerGone(port, work)))
    await Promise.race([begun, backgroundLoad])
    const abandoning = new RetryingClient(port)
    await this.#abandoner.abandon(abandoning)
    abandoning.close()
    const writer = this.#targetWriters[randomInt(this.#targetWriters.length)]!
    const targets = {
      classic: this.#targetClassic,
      consumers: this.#targetConsumers,
      streams: this.#targetStreams,
    }
    const context = {
      samsa,
      port,
      dataDirectory,
      randomInt,
      writer,
      ...targets,
      sizes: targetLogSizes(dataDirectory),
    }
    await phase(context)
    await backgroundLoad
    for (const each of [...this.#backgroundWriters, ...this.#targetWriters, ...this.#copiers])
      each.reset()
    return describeDiskState(context)
  }

  /** Checks that exactly the committed records are visible, and that group offsets survived. */
  async check(t: Tap, port: number, when: string): Promise<void> {
    const connection = new RetryingClient(port)
    const writers = [...this.#backgroundWriters, ...this.#targetWriters]
    for (const each of [...writers, ...this.#copiers]) await each.recover(connection)
    await checkWritten(t, connection, this.#writers, when)
    const read = new Map<string, string[][]>()
    for (const [topic, partitions] of TRANSACTIONAL) {
      const values: string[][] = []
      for (let at = 0; at < partitions; at++) values.push(await readStable(connection, topic, at))
      read.set(topic, values)
    }
    const problems: string[] = []
    for (const each of writers) {
      const offset = await readCommittedOffset(connection, each.group, each.topic, 0)
      problems.push(...each.check(read.get(each.topic)!, offset))
    }
    for (const copier of this.#copiers) {
      problems.push(...(await copier.check(connection, read.get(COPIES)![copier.partition]!)))
    }
    problems.push(...this.#abandoner.check(read.get(TRANSACTIONS)!))
    const pairs = [...this.#pairs, this.#targetClassic, this.#targetConsumers, this.#targetStreams]
    for (const pair of pairs) problems.push(...(await checkOffset(connection, pair)))
    connection.close()
    t.strictSame(problems, [], `${when}: transactions and groups`)
    await Promise.all(pairs.map((pair) => pair.stabilizeAndCommit(port)))
  }
}

const versionOf = (index: number) => (index % 2 === 0 ? 2 : 1)

/** Describes how far the interrupted transaction progressed on disk. */
function describeDiskState({ dataDirectory, writer, sizes }: PhaseContext): string {
  const status = transactionOnDisk(dataDirectory, writer.id, STATE_PARTITIONS)?.transactionStatus
  const marked = targetLogSizes(dataDirectory).filter((size, i) => size > sizes[i]!)
  return `status ${status}, markers in ${marked.length} of ${TARGET_PARTITIONS} partitions`
}

/** Waits until no transaction is open in a partition, and reads what was committed. */
async function readStable(
  connection: RetryingClient,
  topic: string,
  partition: number,
): Promise<string[]> {
  const read = await until(async () => {
    const found = await readFrom(connection, topic, partition, 0, 'read_committed')
    return found.lastStableOffset === found.highWatermark ? found : undefined
  }, `the transactions in ${topic}-${partition} to end`)
  return read.values
}

async function startSamsa(t: Tap, directory: string): Promise<{ samsa: Samsa; port: number }> {
  const settings = Object.entries(SETTINGS).flatMap(([key, value]) => ['--set', `${key}=${value}`])
  const args = ['--port', '0', '--data-dir', 'data', ...settings]
  const samsa = new Samsa(t, directory, args)
  const { port } = await samsa.ready()
  return { samsa, port }
}

/**
 * Kills the broker in each named phase while transactional producers and all group types are
 * active. After each restart, committed records must be visible exactly once, aborted records must
 * be invisible, abandoned transactions must time out, and groups must keep their offsets.
 */
export async function killInPhases(
  t: Tap & { comment(text: string): void },
  seed: number,
  names: readonly string[],
): Promise<void> {
  const randomInt = seededRandom(seed).int
  const directory = temporaryDirectory(t)
  const dataDirectory = join(directory, 'data')
  const scenario = new Scenario()
  let last = 'the beginning'
  for (const name of names) {
    const { samsa, port } = await startSamsa(t, directory)
    if (last === 'the beginning') await scenario.prepare(new RetryingClient(port))
    else await scenario.check(t, port, `killed, ${last}`)
    const left = await scenario.runUntilKilled(samsa, port, dataDirectory, phases[name]!, randomInt)
    t.comment(`${name}: ${left}`)
    last = name
  }
  const { samsa, port } = await startSamsa(t, directory)
  await scenario.check(t, port, `killed, ${last}`)
  t.equal(await samsa.kill('SIGTERM'), 143, 'a clean shutdown')
  const again = await startSamsa(t, directory)
  await scenario.check(t, again.port, 'after a clean shutdown')
  await again.samsa.kill('SIGTERM')
}
