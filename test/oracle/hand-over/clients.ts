import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as after } from 'node:timers/promises'
import type kafkajs from 'kafkajs'
import { javaCommand, kill } from '../../support/clients/java.ts'
import { disconnectPermanently } from '../../support/clients/kafkajs.ts'
import { Copier, clientOf, PARTITIONS, TOPIC as STEPS } from '../../support/copier.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { Sequence, TIMEOUT_MS } from './sequence.ts'

/** librdkafka produces to this topic, and the Java client copies it to {@link COPIED}. */
const NUMBERS = 'numbers'
const COPIED = 'copied'

const PYTHON = process.env.SAMSA_TEST_PYTHON ?? 'python3'
const WRITE_EVERY_MS = 200
/** The session timeout, which limits how long a classic group waits for a lost member. */
const SESSION_MS = 6000

/** Limits the wait for a disconnect. If a failed test leaves no broker, kafkajs retries for many minutes. */
const withTimeout = (disconnected: Promise<void> | undefined) =>
  Promise.race([disconnected, after(SESSION_MS, undefined, { ref: false })])

/** The errors that each client also sees during a rolling restart of a pure Apache Kafka cluster. */
const EXPECTED_ERRORS: ReadonlyMap<string, RegExp> = new Map([
  // kafkajs fails on errors that other clients retry.
  ['kafkajs producer', /./],
  // Returned by a coordinator that does not know yet that it has been deposed.
  ['Java copier', /^InvalidTxnStateException: /],
])

/** An error that the user of a client would see. */
interface ClientError {
  readonly client: string
  readonly error: string
}

interface Program {
  readonly name: string
  readonly process: ChildProcess
}

/**
 * Clients that run throughout the migration:
 * - kafkajs produces in transactions, and consumes in a classic group.
 * - librdkafka produces idempotently, and consumes with the consumer protocol.
 * - Java copies records exactly once with the consumer protocol, and consumes in a classic group.
 */
export class Clients {
  readonly #errors: ClientError[] = []
  readonly #sequences: Sequence[] = []
  readonly #programs: Program[] = []
  #written = 0
  #steps = 0
  #isWriting = true
  #isPaused = false
  /** The last numbers that all consumers have read. They count as committed once later ones have been read. */
  #last = { written: -1, steps: -1 }
  #copying: Promise<void> = Promise.resolve()
  #step: Promise<void> = Promise.resolve()
  private readonly t: Teardown
  private readonly bootstrap: readonly string[]
  private readonly kafka: kafkajs.Kafka

  private constructor(t: Teardown, bootstrap: readonly string[], kafka: kafkajs.Kafka) {
    this.t = t
    this.bootstrap = bootstrap
    this.kafka = kafka
  }

  /** @param classes the directory of the compiled Java programs */
  static async start(t: Teardown, bootstrap: readonly string[], classes: string): Promise<Clients> {
    const kafka = clientOf([...bootstrap])
    const admin = kafka.admin()
    t.teardown(() => withTimeout(admin.disconnect()))
    await admin.connect()
    const topics = [STEPS, NUMBERS, COPIED].map((topic) => ({
      topic,
      numPartitions: PARTITIONS.length,
      replicationFactor: 1,
    }))
    await admin.createTopics({ topics, waitForLeaders: true })
    const clients = new Clients(t, bootstrap, kafka)
    await clients.#startAll(classes)
    return clients
  }

  async #startAll(classes: string): Promise<void> {
    const at = this.bootstrap.join()
    const writer = this.#run('librdkafka producer', PYTHON, [
      'test/compat/confluent/writer.py',
      at,
      NUMBERS,
    ])
    const copy = javaCommand(classes, 'SteadyCopy', [at, 'java', NUMBERS, COPIED])
    this.#run('Java copier', copy.command, copy.args)
    const classic = javaCommand(classes, 'GroupMember', [
      at,
      'java-readers',
      COPIED,
      'isolation.level=read_committed',
      `session.timeout.ms=${SESSION_MS}`,
    ])
    this.#read('Java consumer', classic.command, classic.args)
    this.#read('librdkafka consumer', PYTHON, [
      'test/compat/confluent/reader.py',
      at,
      'librdkafka-readers',
      COPIED,
    ])
    await this.#readSteps()
    this.#copying = this.#copySteps()
    const timer = setInterval(() => {
      if (this.#isWriting && !this.#isPaused) writer.stdin!.write(`${this.#written++}\n`)
    }, WRITE_EVERY_MS)
    this.t.teardown(() => {
      this.#isWriting = false
      clearInterval(timer)
    })
  }

  #run(name: string, command: string, args: readonly string[], receive?: (line: string) => void) {
    const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] })
    child.stdin.on('error', () => {})
    createInterface({ input: child.stdout }).on('line', (line) => {
      if (line.startsWith('error ')) this.#recordError(name, line.slice('error '.length))
      else receive?.(line)
    })
    createInterface({ input: child.stderr }).on('line', (line) => {
      // Ignore librdkafka's log lines, which an application does not see as errors.
      if (/^[\w.]*(Exception|Error)\b/.test(line)) this.#recordError(name, line)
    })
    this.#programs.push({ name, process: child })
    this.t.teardown(() => kill(child))
    return child
  }

  #read(name: string, command: string, args: readonly string[]): void {
    const sequence = this.#sequence(name)
    this.#run(name, command, args, (line) => {
      if (line.startsWith('read ')) sequence.receive(Number(line.slice('read '.length)))
    })
  }

  #sequence(name: string): Sequence {
    const sequence = new Sequence(name)
    this.#sequences.push(sequence)
    return sequence
  }

  async #readSteps(): Promise<void> {
    const sequences = PARTITIONS.map((partition) =>
      this.#sequence(`kafkajs consumer of partition ${partition}`),
    )
    const consumer = this.kafka.consumer({ groupId: 'kafkajs-readers', sessionTimeout: SESSION_MS })
    this.t.teardown(() => withTimeout(disconnectPermanently(consumer)))
    consumer.on('consumer.crash', ({ payload: { error, restart } }) => {
      // A consumer that restarts recovers without the application.
      if (!restart) this.#recordError('kafkajs consumer', `${error}`)
    })
    await consumer.connect()
    await consumer.subscribe({ topic: STEPS, fromBeginning: true })
    await consumer.run({
      eachMessage: async ({ partition, message }) => {
        sequences[partition]!.receive(Number(message.value))
      },
    })
  }

  async #copySteps(): Promise<void> {
    const copier = new Copier(this.kafka)
    this.t.teardown(() => withTimeout(copier.close()))
    let isStarted = false
    while (this.#isWriting) {
      try {
        if (!isStarted) this.#steps = await copier.start()
        isStarted = true
        if (!this.#isPaused) {
          this.#step = copier.copy(this.#steps)
          await this.#step
          this.#steps++
        }
        await new Promise((resolve) => setTimeout(resolve, WRITE_EVERY_MS))
      } catch (error) {
        this.#recordError('kafkajs producer', `${error}`)
        isStarted = false
      }
    }
    await copier.close()
  }

  #recordError(client: string, error: string): void {
    this.#errors.push({ client, error })
  }

  /** The errors that a rolling restart would not cause. */
  get unexpectedErrors(): readonly ClientError[] {
    return this.#errors.filter(({ client, error }) => !EXPECTED_ERRORS.get(client)?.test(error))
  }

  /**
   * Pauses the producers while `action` runs.
   *
   * @param settle waits until the last transactions have completed
   */
  async pauseFor(settle: () => Promise<unknown>, action: () => Promise<void>): Promise<void> {
    this.#isPaused = true
    await this.#step.catch(() => {})
    await this.#readAll()
    await settle()
    await action()
    this.#isPaused = false
  }

  #checkRunning(): void {
    for (const { name, process } of this.#programs) {
      if (process.exitCode === null && process.signalCode === null) continue
      const errors = this.#errors.filter(({ client }) => client === name).map(({ error }) => error)
      throw new Error(`${name} exited with code ${process.exitCode}: ${errors.join('\n')}`)
    }
  }

  /**
   * Waits until every client has made progress.
   *
   * @returns the consumers that received committed records again
   */
  async checkProgress(): Promise<readonly string[]> {
    const committed = this.#last
    this.#last = await this.#awaitNewRecords()
    return this.#sequences.flatMap((sequence) => {
      const repeated = sequence.settle(this.#lastOf(sequence, committed))
      return repeated.length > 0 ? [`${sequence.name}: ${repeated}`] : []
    })
  }

  async #awaitNewRecords() {
    const last = { written: this.#written, steps: this.#steps }
    const { written, steps } = last
    await until(
      () => this.#written > written && this.#steps > steps,
      'the producers to make progress',
      TIMEOUT_MS,
    ).catch((error: Error) => {
      const seen = this.#errors.slice(-3).map(({ client, error }) => `${client}: ${error}`)
      throw new Error(`${error.message}, the last errors were ${seen.join('; ')}`, { cause: error })
    })
    this.#checkRunning()
    await Promise.all(this.#sequences.map((each) => each.awaitNumber(this.#lastOf(each, last))))
    this.#checkRunning()
    return last
  }

  async #readAll(): Promise<void> {
    const last = { written: this.#written - 1, steps: this.#steps - 1 }
    await Promise.all(this.#sequences.map((each) => each.awaitNumber(this.#lastOf(each, last))))
  }

  #lastOf({ name }: Sequence, { written, steps }: { written: number; steps: number }): number {
    return name.startsWith('kafkajs') ? steps : written
  }

  /**
   * Stops the producers, and then the consumers once they have read everything.
   *
   * @param read returns the committed numbers of a topic
   * @returns the actual and expected numbers of each topic, sorted
   */
  async finish(
    read: (topic: string) => Promise<number[]>,
  ): Promise<
    readonly { readonly topic: string; readonly found: number[]; readonly expected: number[] }[]
  > {
    this.#isWriting = false
    await this.#copying
    await this.#readAll()
    for (const { name, process } of this.#programs) {
      const ended = once(process, 'exit')
      process.stdin!.end()
      const [code] = await ended
      if (code !== 0) this.#recordError(name, `exited with code ${code}`)
    }
    const topics = [
      { topic: NUMBERS, written: this.#written, copies: 1 },
      { topic: COPIED, written: this.#written, copies: 1 },
      { topic: STEPS, written: this.#steps, copies: PARTITIONS.length },
    ]
    return Promise.all(
      topics.map(async ({ topic, written, copies }) => ({
        topic,
        found: (await read(topic)).sort((a, b) => a - b),
        expected: Array.from({ length: copies * written }, (_, i) => Math.floor(i / copies)),
      })),
    )
  }
}
