// A broker with real clients, on which a test causes a problem and applies its remedy.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  type Consumer,
  type ConsumerConfig,
  type ConsumerRunConfig,
  Kafka,
  type KafkaConfig,
  logLevel,
  type Producer,
  type ProducerConfig,
  type ProducerRecord,
} from 'kafkajs'
import type { Test } from '#tap'
import type { BrokerOptions, RunningBrokers } from '../../../src/index.ts'
import type { Diagnosis } from '../../../src/tools/diagnostics/diagnosis/report/diagnose.ts'
import type { Problem } from '../../../src/tools/diagnostics/diagnosis/report/problems.ts'
import type { RuleName } from '../../../src/tools/diagnostics/diagnosis/rules/rules.ts'
import { disconnectPermanently, producerOf } from '../../support/clients/kafkajs.ts'
import { startBroker } from '../../support/full-waits.ts'
import { run } from '../../support/run.ts'
import { MAIN } from '../../support/samsa-command.ts'
import { until } from '../../support/until.ts'

/** This is shorter than the time in which any problem expires without a remedy. */
const RECOVERY_MS = 20_000
const POLL_MS = 200
/** A group or transactional id that a command must both quote and separate from its options. */
export const ODD_NAME = "-Ann's $HOME app"
export const RECORDS = 5
export const OPTIONS = {
  controlPort: 0,
  seed: {
    topics: { orders: { records: Array.from({ length: RECORDS }, () => ({ value: 'x' })) } },
  },
  config: { 'group.min.session.timeout.ms': '1000' },
} satisfies BrokerOptions

/** Causes a problem, and returns a function that applies its remedy. */
export type Case = (stage: Stage) => Promise<(problem: Problem) => Promise<unknown>>
export type Cases = Partial<Record<RuleName, Case | Readonly<Record<string, Case>>>>

type ConsumerOptions = Partial<ConsumerConfig> & ConsumerRunConfig & { readonly topic?: string }

export class Stage {
  address = ''
  /** The id of its kafkajs and kcat clients. Their default ids identify them least. */
  clientId: string | undefined
  diagnose!: () => Promise<Diagnosis>
  readonly t: Test

  constructor(t: Test) {
    this.t = t
  }

  async start(options: BrokerOptions = {}) {
    const config = { ...OPTIONS.config, ...options.config }
    const broker = await startBroker({ ...OPTIONS, ...options, config })
    this.t.teardown(() => broker.close())
    this.use(broker)
    return broker
  }

  use({ bootstrapServers, controlUrl, controlToken }: RunningBrokers): void {
    const headers: Record<string, string> = controlToken
      ? { authorization: `Bearer ${controlToken}` }
      : {}
    this.address = bootstrapServers
    this.diagnose = async () =>
      (await fetch(`${controlUrl}/console/api/diagnosis`, { headers })).json() as Promise<Diagnosis>
  }

  /** Diagnoses with the command, instead of the console's route. */
  useDoctor(...options: string[]): void {
    this.diagnose = async () => JSON.parse(await this.samsa('doctor', '--json', ...options))
  }

  async samsa(...args: string[]): Promise<string> {
    const { stdout, stderr } = await run(process.execPath, [MAIN, ...args, '-b', this.address])
    if (stdout === '') throw new Error(stderr)
    return stdout
  }

  /** Waits for a problem or a note of a rule. */
  async find(rule: string, list: 'problems' | 'notes' = 'problems'): Promise<Problem> {
    const isSought = (each: Problem): boolean => each.rule === rule
    const diagnosis = await this.#waitFor((found) => found[list].some(isSought), rule, 60_000)
    return diagnosis[list].find(isSought)!
  }

  /** Requires a second diagnosis without problems, because the first one changes the state of the failures. */
  async recovered(): Promise<Diagnosis> {
    const isHealthy = ({ problems }: Diagnosis): boolean => problems.length === 0
    await this.#waitFor(isHealthy, 'the recovery', RECOVERY_MS)
    return this.#waitFor(isHealthy, 'a lasting recovery', RECOVERY_MS)
  }

  async #waitFor(
    test: (found: Diagnosis) => boolean,
    what: string,
    timeoutMs: number,
  ): Promise<Diagnosis> {
    const deadline = Date.now() + timeoutMs
    for (;;) {
      const diagnosis = await this.diagnose()
      if (test(diagnosis)) return diagnosis
      const seen = [...diagnosis.problems, ...diagnosis.notes].map(
        ({ id, tone, findings }) => `${tone} ${id}: ${findings[0]!.text}`,
      )
      if (Date.now() > deadline) throw new Error(`Waited for ${what}, and saw ${seen.join(' ')}`)
      await sleep(POLL_MS)
    }
  }

  /** Runs the commands of a remedy in a shell, as they are printed. */
  async follow({ remedy }: Problem): Promise<void> {
    const commands = remedy.match(/(?<=`)samsa [^`]+/g)
    if (commands === null) throw new Error(`The remedy has no command: ${remedy}`)
    for (const command of commands) {
      // A command without an address would change the developer's own broker.
      const port = / -b [\w.]+(:\d+)/.exec(command)?.[1]
      if (!port || !this.address.split(',').some((address) => address.endsWith(port)))
        throw new Error(`The command does not select the broker of this test: ${command}`)
      const script = `samsa() { "$NODE" "$MAIN" "$@"; }; ${command}`
      const { code, stderr } = await run('sh', ['-c', script], {
        env: { NODE: process.execPath, MAIN },
      })
      if (code !== 0) throw new Error(`${command}: ${stderr}`)
    }
  }

  kafka(config: Partial<KafkaConfig> = {}): Kafka {
    return new Kafka({
      brokers: this.address.split(','),
      logLevel: logLevel.NOTHING,
      connectionTimeout: 20_000,
      retry: { retries: 5, initialRetryTime: 30 },
      ...(this.clientId && { clientId: this.clientId }),
      ...config,
      // kafkajs stores state in this object.
      ...(config.sasl && { sasl: { ...config.sasl } }),
    })
  }

  async producer(config: ProducerConfig = {}): Promise<Producer> {
    const producer = producerOf(this.kafka(), config)
    this.t.teardown(() => producer.disconnect())
    await producer.connect()
    return producer
  }

  /** Connects, produces and disconnects. */
  async produce(
    record: Partial<ProducerRecord> = {},
    config: Partial<KafkaConfig> & ProducerConfig = {},
  ): Promise<void> {
    const producer = producerOf(this.kafka(config), config)
    try {
      await producer.connect()
      await producer.send({ topic: 'orders', messages: [{ value: 'x' }], ...record })
    } finally {
      await producer.disconnect()
    }
  }

  /** Starts a consumer in the group `billing`. */
  async consume(
    options: ConsumerOptions = {},
    config: Partial<KafkaConfig> = {},
  ): Promise<Consumer> {
    const consumer = this.kafka(config).consumer({
      groupId: 'billing',
      maxWaitTimeInMs: 100,
      heartbeatInterval: 200,
      retry: { retries: 5, initialRetryTime: 30 },
      ...options,
    })
    this.t.teardown(() => disconnectPermanently(consumer))
    await consumer.subscribe({ topic: options.topic ?? 'orders', fromBeginning: true })
    await consumer.run({ eachMessage: async () => {}, ...options })
    return consumer
  }

  /** Starts kcat, which uses librdkafka. */
  kcat(args: string, input = ''): Program {
    const id = this.clientId ? ['-X', `client.id=${this.clientId}`] : []
    return this.spawn('kcat', ['-b', this.address, '-u', ...id, ...args.split(' ')], input)
  }

  spawn(command: string, args: readonly string[], input = ''): Program {
    const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'ignore'] })
    const ended = once(child, 'close')
    let hasPrinted = false
    child.stdout.on('data', () => {
      hasPrinted = true
    })
    child.stdin.end(input || undefined)
    this.t.teardown(() => child.kill('SIGKILL'))
    return {
      ended,
      printed: () => until(() => hasPrinted, `the output of ${command}`),
      stop: (signal) => {
        child.kill(signal)
        return ended
      },
    }
  }
}

export interface Program {
  readonly ended: Promise<unknown>
  printed(): Promise<unknown>
  stop(signal?: NodeJS.Signals): Promise<unknown>
}
