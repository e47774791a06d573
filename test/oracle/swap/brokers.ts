import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type ApacheKafkaOptions,
  configureApacheKafka,
  launchApacheKafka,
  reachable,
} from '../../support/apache-kafka/apache-kafka.ts'
import { freePort } from '../../support/ports.ts'
import { Session } from '../../support/requests/session.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'

/** The partition count of `__transaction_state`. */
export const STATE_PARTITIONS = 3
const MARKER_LOGGER = 'kafka.coordinator.transaction.TransactionMarkerChannelManager'
const MARKERS_SKIPPED_MESSAGE = "Couldn't find leader endpoint"
const SESSION_TIMEOUT_MS = 5 * 60 * 1000

/** The configuration of both brokers, apart from addresses and paths. */
const PROPERTIES = {
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': STATE_PARTITIONS,
  // Members must survive a broker swap and get their assignments without delay.
  'group.consumer.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.consumer.max.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.consumer.assignment.interval.ms': 0,
  'group.streams.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.streams.max.session.timeout.ms': SESSION_TIMEOUT_MS,
  'group.streams.assignment.interval.ms': 0,
  'group.streams.initial.rebalance.delay.ms': 0,
  // The session of a killed broker expires quickly.
  'broker.session.timeout.ms': 2000,
  'broker.heartbeat.interval.ms': 400,
  // Make both brokers write snapshots, which the other one then loads.
  'metadata.log.max.record.bytes.between.snapshots': 3000,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'log.cleaner.backoff.ms': 100,
  'log.cleaner.dedupe.buffer.size': 2 * 1024 * 1024,
}

/** A broker that runs on the directory. */
export interface Broker {
  readonly kind: 'samsa' | 'Apache Kafka'
  stop(exit: 'stopped' | 'killed'): Promise<void>
}

/**
 * Apache Kafka 4.3.1 treats leaderless partitions as deleted and skips their markers. That can happen when it
 * starts after a kill, between the old broker session and the new one. If its coordinator then records the
 * transaction as complete, the markers are never written. This depends on the order in which partitions lose
 * their leaders, and therefore on the topic ids.
 */
export class MarkersSkippedError extends Error {}

/** A data directory and server.properties that successive brokers share. */
export class Directory {
  private readonly t: Teardown
  private readonly options: ApacheKafkaOptions & { readonly port: number }
  private readonly propertiesFile: string
  /** The log directory. */
  readonly data: string

  private constructor(
    t: Teardown,
    options: ApacheKafkaOptions & { readonly port: number },
    propertiesFile: string,
    data: string,
  ) {
    this.t = t
    this.options = options
    this.propertiesFile = propertiesFile
    this.data = data
  }

  /** @param standalone whether the quorum is dynamic, which requires Apache Kafka to start first */
  static async create(t: Teardown, standalone: boolean): Promise<Directory> {
    const directory = temporaryDirectory(t)
    const options = {
      directory,
      standalone,
      port: await freePort(),
      controllerPort: await freePort(),
      properties: PROPERTIES,
      heap: '256m',
      javaOptions: [`-Dorg.slf4j.simpleLogger.log.${MARKER_LOGGER}=info`],
    }
    const { propertiesFile, dataDirectory } = await configureApacheKafka(options)
    return new Directory(t, options, propertiesFile, dataDirectory)
  }

  /**
   * @param awaitCompletion waits for prepared transactions to complete, and returns whether they did
   * @throws MarkersSkippedError
   */
  async start(
    kind: Broker['kind'],
    awaitCompletion: (session: Session) => Promise<boolean> = async () => true,
  ): Promise<Broker> {
    if (kind === 'samsa') return this.#startSamsa()
    const earlierLog = this.#serverLog()
    const kafka = await this.#startApacheKafka()
    if (await this.withSession(awaitCompletion)) return kafka
    if (!this.#serverLog().slice(earlierLog.length).includes(MARKERS_SKIPPED_MESSAGE)) return kafka
    await kafka.stop('killed')
    throw new MarkersSkippedError(`Apache Kafka skipped transaction markers in ${this.data}`)
  }

  /** Starts samsa while another broker holds the directory, and returns its error output. */
  async startConflictingSamsa(): Promise<string> {
    const samsa = this.#samsa('--port', '0')
    await samsa.ended()
    return samsa.stderr
  }

  /** Runs requests against the current broker. */
  async withSession<T>(use: (session: Session) => Promise<T>): Promise<T> {
    const session = new Session('127.0.0.1', this.options.port, () => {})
    try {
      return await use(session)
    } finally {
      session.close()
    }
  }

  /** Returns Apache Kafka's output so far. */
  #serverLog(): string {
    const log = join(this.options.directory, 'server.log')
    return existsSync(log) ? readFileSync(log, 'utf8') : ''
  }

  #samsa(...more: string[]): Samsa {
    const args = ['--config', this.propertiesFile, '--log-level', 'error', ...more]
    return new Samsa(this.t, this.options.directory, args)
  }

  async #startSamsa(): Promise<Broker> {
    const samsa = this.#samsa()
    await samsa.ready()
    return {
      kind: 'samsa',
      stop: async (exit) => {
        await samsa.kill(exit === 'killed' ? 'SIGKILL' : 'SIGTERM')
      },
    }
  }

  async #startApacheKafka(): Promise<Broker> {
    const kafka = await launchApacheKafka(this.options)
    this.t.teardown(() => kafka.stop('SIGKILL'))
    await reachable(kafka)
    return {
      kind: 'Apache Kafka',
      stop: (exit) => kafka.stop(exit === 'killed' ? 'SIGKILL' : 'SIGTERM'),
    }
  }
}
