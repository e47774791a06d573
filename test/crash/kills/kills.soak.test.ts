// @timeout 1800

import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { type Test, t } from '#tap'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { Diagnosis } from '../../../src/tools/diagnostics/diagnosis/report/diagnose.ts'
import { Cluster, type Node } from '../../support/chaos/cluster.ts'
import { nodeName } from '../../support/chaos/network.ts'
import { Timeline } from '../../support/chaos/timeline.ts'
import type { Body } from '../../support/requests/session.ts'
import { until } from '../../support/until.ts'
import { readCommitted, TransactionalProducer, tryRequest } from './clients.ts'
import { COMPACTED_TOPICS, PartitionModel, TOPIC_CONFIGS, TOPICS, type Topic } from './model.ts'
import { compareReplicas } from './replica-files.ts'

const KILLS = Number(process.env.SOAK_KILLS ?? 100)
const SEED = Number(process.env.SOAK_KILLS_SEED ?? 1)
const RECOVERY_TIMEOUT_MS = 120_000
/** The number of nodes that a round kills is drawn from this list. */
const VICTIM_COUNTS = [1, 1, 1, 1, 1, 1, 2, 3]
const LOSS_RULES = ['discarded-write', 'write-not-repeated']
const PROPERTIES = {
  'broker.heartbeat.interval.ms': 250,
  'broker.session.timeout.ms': 1500,
  'controller.quorum.fetch.timeout.ms': 1000,
  'controller.quorum.election.timeout.ms': 500,
  'leader.imbalance.check.interval.seconds': 10,
  'log.cleaner.backoff.ms': 500,
  'log.initial.task.delay.ms': 200,
  'log.retention.check.interval.ms': 500,
  'transaction.state.log.num.partitions': 1,
  'transaction.state.log.segment.bytes': 1_048_576,
}

class KillSoak {
  readonly #cluster: Cluster
  readonly #models = TOPICS.map((topic) => new PartitionModel(topic))
  readonly #producers: readonly TransactionalProducer[]
  readonly #failure = new AbortController()
  readonly #load = new AbortController()
  #verifiedReads = 0

  constructor(directory: string, timeline: Timeline) {
    this.#cluster = new Cluster({
      seed: SEED,
      roles: ['broker,controller', 'broker,controller', 'broker,controller'],
      properties: PROPERTIES,
      directory,
      timeline,
      isApacheKafka: false,
      onFailure: (error) => this.#failure.abort(error),
    })
    this.#producers = ['a', 'b', 'c', 'd'].map(
      (name) => new TransactionalProducer(`producer-${name}`, this.#cluster, this.#models),
    )
  }

  async run(t: Test): Promise<void> {
    await this.#cluster.start()
    await this.#createTopics()
    const producing = this.#producers.map((producer) => producer.run(this.#load.signal))
    const clients = Promise.all([...producing, this.#verifyContinuously()]).catch((error) =>
      this.#failure.abort(error),
    )
    await this.#waitForRecovery()
    for (let kills = 0, round = 0; kills < KILLS; round++) {
      await this.#setConfig('switched', 'cleanup.policy', round % 2 === 0 ? 'compact' : 'delete')
      kills += await this.#killAndRestart(KILLS - kills)
      await this.#waitForRecovery()
      await this.#requireNoLostWrites()
    }
    await this.#setConfig('switched', 'cleanup.policy', 'compact')
    await this.#waitForCleanup(t)
    // Leave records for the comparison on disk.
    await this.#setConfig('expiring', 'retention.ms', '-1')
    await this.#waitForRecovery()
    this.#load.abort()
    await clients
    await this.#verifyCompleteLogs()
    await this.#waitForCoordinator()
    await Promise.all(this.#cluster.nodes.map((node) => node.end('SIGTERM')))
    for (const topic of [...TOPICS, '__transaction_state' as const]) {
      const paths = this.#cluster.nodes.map((node) => join(node.dataDirectory, `${topic}-0`))
      const isCompacted = topic === '__transaction_state' || COMPACTED_TOPICS.includes(topic)
      const count = compareReplicas(paths, isCompacted)
      t.ok(count > 0, `the replicas of ${topic} agree on disk (${count} compared)`)
    }
    for (const { transactionalId, counts } of this.#producers) {
      t.ok(counts.aborted > 0, `${transactionalId} ran transactions: ${JSON.stringify(counts)}`)
    }
    t.ok(this.#verifiedReads > 0, `${this.#verifiedReads} reads were verified under load`)
  }

  async close(): Promise<void> {
    this.#failure.abort()
    this.#load.abort()
    await this.#cluster.close()
  }

  async #createTopics(): Promise<void> {
    const topics = TOPICS.map((name) => ({
      name,
      numPartitions: 1,
      replicationFactor: 3,
      assignments: [],
      configs: Object.entries(TOPIC_CONFIGS[name]).map(([name, value]) => ({ name, value })),
    }))
    await this.#waitFor('topic creation', async () => {
      const request = { topics, timeoutMs: 10_000, validateOnly: false }
      const response = await tryRequest(this.#port(1), ApiKey.CreateTopics, 7, request)
      return response?.topics.every(({ errorCode }: Body) =>
        [ErrorCode.NONE, ErrorCode.TOPIC_ALREADY_EXISTS].includes(errorCode),
      )
    })
  }

  async #setConfig(topic: Topic, name: string, value: string): Promise<void> {
    const configs = [{ name, configOperation: 0, value }]
    const resource = { resourceType: ConfigResourceType.TOPIC, resourceName: topic, configs }
    await this.#waitFor(`${name}=${value} on ${topic}`, async () => {
      const request = { resources: [resource], validateOnly: false }
      const response = await tryRequest(this.#port(1), ApiKey.IncrementalAlterConfigs, 1, request)
      return response?.responses[0].errorCode === ErrorCode.NONE
    })
  }

  /** Kills random nodes and restarts them, before or after the failover. Returns their number. */
  async #killAndRestart(maxCount: number): Promise<number> {
    const { nodes, random } = this.#cluster
    const count = Math.min(maxCount, VICTIM_COUNTS[random.int(VICTIM_COUNTS.length)]!)
    const first = random.int(nodes.length)
    const waitsForFailover = count === 1 && random.int(2) === 0
    const restart = async (node: Node): Promise<void> => {
      const [upMs, downMs] = [random.int(1000), random.int(1000)]
      await sleep(upMs)
      await this.#kill(node)
      await sleep(downMs)
      if (waitsForFailover) await this.#waitForCommits()
      this.#failure.signal.throwIfAborted()
      this.#cluster.trace(`start node ${node.id}`)
      await node.start()
    }
    await Promise.all([...nodes, ...nodes].slice(first, first + count).map(restart))
    return count
  }

  /** Drops the node's last messages to its peers, so that it can die with unreplicated records. */
  async #kill(node: Node): Promise<void> {
    const { network, nodes, random } = this.#cluster
    const name = nodeName(node.id)
    const peers = nodes.filter((other) => other !== node).map(({ id }) => nodeName(id))
    for (const peer of peers) network.block(name, peer)
    await sleep(random.int(100))
    this.#cluster.trace(`kill -9 node ${node.id}`)
    await node.end('SIGKILL')
    for (const peer of peers) network.disconnect(name, peer)
    network.heal()
  }

  async #waitForRecovery(): Promise<void> {
    for (const nodeId of this.#cluster.brokerIds) {
      await this.#waitFor(`full ISRs on node ${nodeId}`, async () => {
        const response = await tryRequest(this.#port(nodeId), ApiKey.Metadata, 1, { topics: null })
        return response?.topics.every(({ partitions }: Body) => partitions[0].isrNodes.length === 3)
      })
    }
    await this.#waitForCommits()
  }

  /** The producers avoid the bugs of kafkajs, so no node may report a lost write. */
  async #requireNoLostWrites(): Promise<void> {
    for (const { id, dataDirectory } of this.#cluster.nodes) {
      const { problems, notes } = await this.#waitFor(`the diagnosis of node ${id}`, async () => {
        const log = readFileSync(join(dataDirectory, '..', 'server.log'), 'utf8')
        const origin = log.match(/http:\/\/[\w.]+:\d+/g)?.at(-1)
        const response = await fetch(`${origin}/console/api/diagnosis`).catch(() => undefined)
        return response?.ok ? ((await response.json()) as Diagnosis) : undefined
      })
      const lost = [...problems, ...notes].find(({ rule }) => LOSS_RULES.includes(rule))
      if (lost !== undefined) throw new Error(`Node ${id} reports: ${lost.findings[0]!.text}`)
    }
  }

  async #waitForCommits(): Promise<void> {
    const before = this.#producers.map(({ counts }) => counts.committed)
    await this.#waitFor('a commit by every producer', async () =>
      this.#producers.every(({ counts }, index) => counts.committed > before[index]!),
    )
  }

  async #verifyContinuously(): Promise<void> {
    while (!this.#load.signal.aborted) {
      for (const [nodeId, model] of this.#replicas()) {
        await sleep(200)
        if (this.#load.signal.aborted) return
        const read = await readCommitted(this.#port(nodeId), model.topic)
        if (read === undefined) continue
        model.verify(nodeId, read)
        this.#verifiedReads++
      }
    }
  }

  /** Waits until retention and compaction have removed committed records from every replica. */
  async #waitForCleanup(t: Test): Promise<void> {
    for (const [nodeId, model] of this.#replicas()) {
      if (model.topic === 'permanent') continue
      const removed = await this.#waitFor(
        `cleanup of ${model.topic} on node ${nodeId}`,
        async () => {
          const read = await readCommitted(this.#port(nodeId), model.topic)
          return read && model.verify(nodeId, read)
        },
      )
      t.pass(`node ${nodeId} removed ${removed} records from ${model.topic}`)
    }
  }

  async #verifyCompleteLogs(): Promise<void> {
    for (const [nodeId, model] of this.#replicas()) {
      await this.#waitFor(`all records of ${model.topic} on node ${nodeId}`, async () => {
        const read = await readCommitted(this.#port(nodeId), model.topic)
        if (read === undefined) return false
        model.verify(nodeId, read)
        return read.endOffset > model.endOffset
      })
    }
  }

  /** Waits until the last transaction has ended and its final state is committed. */
  async #waitForCoordinator(): Promise<void> {
    const stateFilters = ['Ongoing', 'PrepareCommit', 'PrepareAbort']
    for (const nodeId of this.#cluster.brokerIds) {
      await this.#waitFor(`the end of all transactions on node ${nodeId}`, async () => {
        const request = { stateFilters, producerIdFilters: [] }
        const response = await tryRequest(this.#port(nodeId), ApiKey.ListTransactions, 0, request)
        return response?.errorCode === ErrorCode.NONE && response.transactionStates.length === 0
      })
    }
  }

  *#replicas(): Generator<[nodeId: number, model: PartitionModel]> {
    for (const model of this.#models) {
      for (const nodeId of this.#cluster.brokerIds) yield [nodeId, model]
    }
  }

  #port(nodeId: number): number {
    return this.#cluster.brokerAddress(nodeId).port
  }

  /** Polls a condition. Rejects as soon as a node exits or a client finds a violation. */
  #waitFor<T>(description: string, condition: () => Promise<T>): Promise<NonNullable<T>> {
    this.#cluster.trace(`wait for ${description}`)
    const poll = async (): Promise<T> => {
      await sleep(50)
      this.#failure.signal.throwIfAborted()
      return condition()
    }
    return until(poll, description, RECOVERY_TIMEOUT_MS)
  }
}

t.test(`a three-process cluster survives ${KILLS} kills, seed ${SEED}`, async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-kills-'))
  const timeline = new Timeline(join(directory, 'timeline.txt'))
  const soak = new KillSoak(directory, timeline)
  t.teardown(() => soak.close())
  try {
    await soak.run(t)
  } catch (error) {
    const { message, stack } = error as Error
    t.fail(message, { thrown: stack, 'timeline, logs and data': directory })
  }
  timeline.flush()
  if (t.passing()) rmSync(directory, { recursive: true, force: true })
})
