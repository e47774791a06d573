// A cluster of Apache Kafka that is written, compacted, trimmed and rebalanced while a service's user clones it.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Producer } from 'kafkajs'
import { type Random, seededRandom } from '../../../src/env/random.ts'
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from '../../../src/protocol/schema/elect-leaders.ts'
import { Admin } from '../../../src/tools/admin/admin.ts'
import { reassign } from '../../../src/tools/admin/reassignments.ts'
import type { ClusterClient } from '../../../src/tools/cluster-client/cluster-client.ts'
import { launchApacheKafka, reachable } from '../../support/apache-kafka/apache-kafka.ts'
import { freePorts } from '../../support/ports.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

export const BUSY_PARTITIONS = 3
const KEYS_PER_PARTITION = 60
const KEYS_PER_TRANSACTION = 6
const PADDING = 'x'.repeat(300)
const LOGIN =
  'org.apache.kafka.common.security.plain.PlainLoginModule required user_service="secret";'

export interface SecuredKafka {
  /** For a super user. */
  readonly operator: string
  /** The options of a command that runs as the user `service`, who has no ACLs yet. */
  readonly serviceOptions: string
}

/** Starts two brokers with an authorizer. */
export async function startSecuredKafka(
  t: Teardown,
  properties: Readonly<Record<string, string | number>>,
): Promise<SecuredKafka> {
  const directory = temporaryDirectory(t)
  const [controllerPort, ...ports] = await freePorts(5)
  const launched = []
  for (const id of [1, 2]) {
    const port = ports[id - 1]!
    const advertised = `PLAINTEXT://127.0.0.1:${port},SERVICE://127.0.0.1:${ports[id + 1]}`
    const kafka = await launchApacheKafka({
      directory: join(directory, `${id}`),
      port,
      controllerPort: controllerPort!,
      heap: '320m',
      properties: {
        'node.id': id,
        'process.roles': id === 1 ? 'broker,controller' : 'broker',
        listeners: id === 1 ? `${advertised},CONTROLLER://127.0.0.1:${controllerPort}` : advertised,
        'advertised.listeners': advertised,
        'listener.security.protocol.map':
          'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SERVICE:SASL_PLAINTEXT',
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.service.plain.sasl.jaas.config': LOGIN,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
        'replica.fetch.backoff.ms': 20,
        'replica.fetch.wait.max.ms': 50,
        ...properties,
      },
    })
    t.teardown(() => kafka.stop('SIGKILL'))
    launched.push(kafka)
  }
  await Promise.all(launched.map(reachable))
  const file = join(directory, 'service.properties')
  const login = 'sasl.mechanism=PLAIN\nsasl.username=service\nsasl.password=secret\n'
  writeFileSync(file, `security.protocol=SASL_PLAINTEXT\n${login}`)
  return {
    operator: launched[0]!.bootstrapServers,
    serviceOptions: `-b 127.0.0.1:${ports[2]} --command-config ${file}`,
  }
}

/** Each transaction writes the same records to these topics. The header `step` numbers the transactions. */
export interface BusyTopics {
  readonly compacted: string
  readonly trimmed: string
  /** It keeps every record. */
  readonly history: string
}

/** Changes a cluster in generated steps. */
export class BusySource {
  /** The number of the last committed transaction. */
  lastCommitted = 0
  /** The offset before which the trimmed topic has been deleted. */
  trimmedBefore = 0
  leaderMoves = 0
  #step = 0
  readonly #random: Random
  private readonly brokers: ClusterClient
  private readonly producer: Producer
  private readonly topics: BusyTopics

  constructor(brokers: ClusterClient, producer: Producer, topics: BusyTopics, seed: number) {
    this.brokers = brokers
    this.producer = producer
    this.topics = topics
    this.#random = seededRandom(seed)
  }

  /** Writes every key. */
  async fill(): Promise<void> {
    for (let first = 0; first < KEYS_PER_PARTITION; first += KEYS_PER_TRANSACTION)
      await this.#write(first, 'commit')
  }

  /** Changes the cluster until a task has ended. @param maxTrim the offset up to which records may be deleted */
  async disturb<T>(task: Promise<T>, maxTrim: number): Promise<T> {
    let isRunning = true
    const stop = (): void => {
      isRunning = false
    }
    task.then(stop, stop)
    for (let round = 0; isRunning; round++) {
      const outcome = this.#random.int(5) === 0 ? 'abort' : 'commit'
      await this.#write(this.#random.int(KEYS_PER_PARTITION), outcome)
      if (round % 2 === 1) await this.#trim(maxTrim)
      if (round % 4 === 2) await this.#moveLeaders()
    }
    return task
  }

  async #write(firstKey: number, outcome: 'commit' | 'abort'): Promise<void> {
    const step = ++this.#step
    const messages = Array.from({ length: BUSY_PARTITIONS * KEYS_PER_TRANSACTION }, (_, i) => {
      const key = (firstKey + Math.floor(i / BUSY_PARTITIONS)) % KEYS_PER_PARTITION
      const value = this.#random.int(10) === 0 ? null : `${step} ${PADDING}`
      return { partition: i % BUSY_PARTITIONS, key: `k${key}`, value, headers: { step: `${step}` } }
    })
    const transaction = await this.producer.transaction()
    // When kafkajs repeats a send to several partitions after a leader move, it can drop some of them.
    for (const topic of Object.values(this.topics)) {
      for (const own of Map.groupBy(messages, ({ partition }) => partition).values())
        await transaction.send({ topic, messages: own })
    }
    await transaction[outcome]()
    if (outcome === 'commit') this.lastCommitted = step
  }

  async #trim(maxOffset: number): Promise<void> {
    this.trimmedBefore = Math.min(maxOffset, this.trimmedBefore + 1 + this.#random.int(3))
    const admin = new Admin(() => this.brokers)
    await Promise.all(
      Array.from({ length: BUSY_PARTITIONS }, (_, partition) =>
        admin.deleteRecords(this.topics.trimmed, partition, this.trimmedBefore),
      ),
    )
  }

  async #moveLeaders(): Promise<void> {
    const { brokers } = this
    const names = [this.topics.compacted, this.topics.trimmed]
    const leader = 1 + (++this.leaderMoves % 2)
    const partitions = Array.from({ length: BUSY_PARTITIONS }, (_, index) => index)
    const replicas = [leader, 3 - leader]
    await reassign(
      brokers,
      names.flatMap((topic) => partitions.map((partition) => ({ topic, partition, replicas }))),
    )
    await until(async () => {
      await brokers.client.send(ElectLeadersRequest, ElectLeadersResponse, 2, {
        electionType: 0,
        topicPartitions: names.map((topic) => ({ topic, partitions })),
      })
      const topics = await brokers.topics(names)
      return topics.every((each) => each.partitions.every(({ leaderId }) => leaderId === leader))
    }, 'the new leaders')
  }
}
