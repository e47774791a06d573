import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { setTimeout as after } from 'node:timers/promises'
import type kafkajs from 'kafkajs'
import { javaCommand, kill } from '../../support/clients/java.js'
import { Copier, clientOf, PARTITIONS, TOPIC as STEPS } from '../../support/copier.js'
import type { Teardown } from '../../support/teardown.js'
import { until } from '../../support/until.js'
import { PATIENCE_MS, Sequence } from './sequence.js'

/** What librdkafka writes, and Java's clients copy. */
const NUMBERS = 'numbers'
const COPIED = 'copied'

const PYTHON = process.env.SAMSA_TEST_PYTHON ?? 'python3'
const WRITE_EVERY_MS = 200
/** Who has lost its place in a classic group waits so long for it. */
const SESSION_MS = 6000

/** Where a test has failed and no broker is left, kafkajs would look for one for many minutes first. */
const leave = (disconnected: Promise<void> | undefined) =>
  Promise.race([disconnected, after(SESSION_MS, undefined, { ref: false })])

/** Errors by which applications go on as they would when Apache Kafka alone is restarted node by node. */
const ORDINARY: ReadonlyMap<string, RegExp> = new Map([
  // It gives up what others try again.
  ['kafkajs writes', /./],
  // Returned by a coordinator that does not know yet that it has been deposed.
  ['Java copies', /^InvalidTxnStateException: /],
])

/** An error that the user of a client would see. */
interface Seen {
  readonly client: string
  readonly error: string
}

interface Program {
  readonly name: string
  readonly process: ChildProcess
}

/**
 * Clients that go on whatever happens to their cluster: kafkajs writes in transactions and reads in a
 * classic group; librdkafka writes as an idempotent producer and reads in a consumer group; Java's copy
 * exactly once, in a consumer group, and read in a classic one.
 */
export class Clients {
  readonly #errors: Seen[] = []
  readonly #sequences: Sequence[] = []
  readonly #programs: Program[] = []
  #written = 0
  #steps = 0
  #isWriting = true
  #isPaused = false
  /** What everybody has read; what came before the next ones is committed. */
  #last = { written: -1, steps: -1 }
  #copying: Promise<void> = Promise.resolve()
  #step: Promise<void> = Promise.resolve()

  private constructor(
    private readonly t: Teardown,
    private readonly bootstrap: readonly string[],
    private readonly kafka: kafkajs.Kafka,
  ) {}

  /** @param classes the folder of Java's programs */
  static async start(t: Teardown, bootstrap: readonly string[], classes: string): Promise<Clients> {
    const kafka = clientOf([...bootstrap])
    const admin = kafka.admin()
    t.teardown(() => leave(admin.disconnect()))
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
    const writer = this.#run('librdkafka writes', PYTHON, [
      ...['test/compat/confluent/writer.py', at, NUMBERS],
    ])
    const copy = javaCommand(classes, 'SteadyCopy', [at, 'java', NUMBERS, COPIED])
    this.#run('Java copies', copy.command, copy.args)
    const classic = javaCommand(classes, 'GroupMember', [
      ...[at, 'java-readers', COPIED],
      ...['isolation.level=read_committed', `session.timeout.ms=${SESSION_MS}`],
    ])
    this.#read('Java reads', classic.command, classic.args)
    this.#read('librdkafka reads', PYTHON, [
      ...['test/compat/confluent/reader.py', at, 'librdkafka-readers', COPIED],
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

  #run(name: string, command: string, args: readonly string[], hear?: (line: string) => void) {
    const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] })
    child.stdin.on('error', () => {})
    createInterface({ input: child.stdout }).on('line', (line) => {
      if (line.startsWith('error ')) this.#saw(name, line.slice('error '.length))
      else hear?.(line)
    })
    createInterface({ input: child.stderr }).on('line', (line) => {
      // Of what librdkafka logs, a program sees nothing.
      if (/^[\w.]*(Exception|Error)\b/.test(line)) this.#saw(name, line)
    })
    this.#programs.push({ name, process: child })
    this.t.teardown(() => kill(child))
    return child
  }

  #read(name: string, command: string, args: readonly string[]): void {
    const sequence = this.#sequence(name)
    this.#run(name, command, args, (line) => {
      if (line.startsWith('read ')) sequence.hear(Number(line.slice('read '.length)))
    })
  }

  #sequence(name: string): Sequence {
    const sequence = new Sequence(name)
    this.#sequences.push(sequence)
    return sequence
  }

  async #readSteps(): Promise<void> {
    const sequences = PARTITIONS.map((partition) => this.#sequence(`kafkajs reads ${partition}`))
    const consumer = this.kafka.consumer({ groupId: 'kafkajs-readers', sessionTimeout: SESSION_MS })
    this.t.teardown(() => leave(consumer.disconnect()))
    consumer.on('consumer.crash', ({ payload: { error, restart } }) => {
      // Otherwise it goes on by itself.
      if (!restart) this.#saw('kafkajs reads', `${error}`)
    })
    await consumer.connect()
    await consumer.subscribe({ topic: STEPS, fromBeginning: true })
    await consumer.run({
      eachMessage: async ({ partition, message }) => {
        sequences[partition]!.hear(Number(message.value))
      },
    })
  }

  async #copySteps(): Promise<void> {
    const copier = new Copier(this.kafka)
    this.t.teardown(() => leave(copier.close()))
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
        this.#saw('kafkajs writes', `${error}`)
        isStarted = false
      }
    }
    await copier.close()
  }

  #saw(client: string, error: string): void {
    this.#errors.push({ client, error })
  }

  /** What a rolling restart wouldn't show applications. */
  get unusualErrors(): readonly Seen[] {
    return this.#errors.filter(({ client, error }) => !ORDINARY.get(client)?.test(error))
  }

  /**
   * Has nobody begin anything while something happens.
   *
   * @param settle waits until the last transactions are over
   */
  async pauseFor(settle: () => Promise<unknown>, happens: () => Promise<void>): Promise<void> {
    this.#isPaused = true
    await this.#step.catch(() => {})
    await this.#readAll()
    await settle()
    await happens()
    this.#isPaused = false
  }

  #check(): void {
    for (const { name, process } of this.#programs) {
      if (process.exitCode === null && process.signalCode === null) continue
      const errors = this.#errors.filter(({ client }) => client === name).map(({ error }) => error)
      throw new Error(`${name} has ended with ${process.exitCode}: ${errors.join('\n')}`)
    }
  }

  /**
   * Waits until everybody has written and read more.
   *
   * @returns who has read again what it had committed before
   */
  async goOn(): Promise<readonly string[]> {
    const committed = this.#last
    this.#last = await this.#readWhatIsWritten()
    return this.#sequences.flatMap((sequence) => {
      const again = sequence.settle(this.#lastOf(sequence, committed))
      return again.length > 0 ? [`${sequence.name}: ${again}`] : []
    })
  }

  async #readWhatIsWritten() {
    const last = { written: this.#written, steps: this.#steps }
    const { written, steps } = last
    await until(
      () => this.#written > written && this.#steps > steps,
      'more to be written',
      PATIENCE_MS,
    ).catch((error: Error) => {
      const seen = this.#errors.slice(-3).map(({ client, error }) => `${client}: ${error}`)
      throw new Error(`${error.message}, the last errors were ${seen.join('; ')}`, { cause: error })
    })
    this.#check()
    await Promise.all(this.#sequences.map((each) => each.reach(this.#lastOf(each, last))))
    this.#check()
    return last
  }

  async #readAll(): Promise<void> {
    const last = { written: this.#written - 1, steps: this.#steps - 1 }
    await Promise.all(this.#sequences.map((each) => each.reach(this.#lastOf(each, last))))
  }

  #lastOf({ name }: Sequence, { written, steps }: { written: number; steps: number }): number {
    return name.startsWith('kafkajs') ? steps : written
  }

  /**
   * Ends the writers, and the readers once they have read all.
   *
   * @param read the numbers that are committed in a topic
   * @returns them, sorted, and what they have to be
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
      if (code !== 0) this.#saw(name, `it ended with ${code}`)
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
