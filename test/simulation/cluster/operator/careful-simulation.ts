import { ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import {
  DeleteRecordsRequest,
  DeleteRecordsResponse,
} from '../../../../src/protocol/schema/delete-records.ts'
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../../src/protocol/schema/delete-topics.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { Client } from '../../../support/cluster/client.ts'
import { Operator } from '../../../support/cluster/operator.ts'
import { SimulatedCluster } from '../cluster.ts'
import type { Machine } from '../machine.ts'
import { scenarioOf } from '../scenario.ts'
import { Ledger } from './ledger.ts'
import { pathOfLog, readLog, recordsIn } from './replica-files.ts'

/** Seeds from this one run a {@link CarefulSimulation}. */
export const FIRST_CAREFUL_SEED = 4_000_000

/** The topics under load. Only `orders` retains all records. */
const TOPICS = {
  orders: { 'min.insync.replicas': 2 },
  purged: { 'min.insync.replicas': 1 },
  expiring: { 'min.insync.replicas': 2, 'internal.segment.bytes': 500, 'retention.bytes': 100 },
}
const RECREATED = 'recreated'
const TOPIC_OF_STRAY_LOG = /(\w+)-\d+\.\w+-stray$/
const CLEAN_STEPS = 4
const RECOVERY_MS = 60_000
const HIGH_WATERMARK = -1
/** The possible pauses in ms between two stops or starts. */
const PAUSES_MS = [0, 0, 50, 700]

/**
 * A cluster under load whose files no operator changes and whose disks never fail. The protection of
 * replicas must stay silent: a refused start or a report of missing logs fails the run.
 */
export class CarefulSimulation {
  readonly cluster: SimulatedCluster
  readonly #client: Client
  readonly #ledgers: readonly Ledger[]
  readonly #brokers: readonly Machine[]
  readonly #steps = {
    'simultaneous stops': () => this.#stopTogether(),
    'consecutive stops': () => this.#stopInTurn(),
    'purges during a stop': () => this.#purgeDuringStop(),
    reassignments: () => this.#reassign(),
  }
  readonly #counts: Record<string, number> = {}
  /** The replicas that a reassignment or deletion has removed, as `NODE TOPIC`. */
  readonly #removed = new Set<string>()
  #hasCrashed = false
  #error: unknown

  constructor(seed: number, write: ((line: string) => void) | undefined) {
    const check = () => this.#check()
    const cluster = new SimulatedCluster({ ...scenarioOf(seed), seed, write, check })
    this.cluster = cluster
    this.#client = new Client(cluster, 'admin')
    this.#ledgers = Object.keys(TOPICS).map(
      (topic) => new Ledger(new Client(cluster, topic), topic),
    )
    this.#brokers = cluster.machines.filter(({ hasBroker }) => hasBroker)
  }

  readonly fail = (error: unknown): void => {
    this.#error ??= error
  }

  async run() {
    const { world } = this.cluster
    const client = this.#client
    await this.cluster.start()
    world.network.latencyMs = () => 30 * client.random.fraction()
    for (const [topic, config] of Object.entries(TOPICS)) {
      await world.run(client.createTopic(topic, 1, 3, config))
    }
    await world.run(this.#createUnusedTopic())
    let isActive = true
    const producers = this.#ledgers.map((ledger) => ledger.produceWhile(() => isActive))
    for (let step = 0; step < CLEAN_STEPS; step++) {
      const [name, action] = client.pick(Object.entries(this.#steps))
      await this.#perform(name, action)
    }
    await this.#perform('crashes during a recreation', () => this.#crashDuringRecreation())
    isActive = false
    await world.run(Promise.all(producers))
    await world.run(this.#checkRecords())
    return {
      faults: this.#counts,
      counters: { 'sent regions': this.cluster.counters['sent regions'] },
    }
  }

  async #perform(name: string, action: () => Promise<void>): Promise<void> {
    const { world, machines } = this.cluster
    await world.pass(this.#client.pick([50, 1_000]))
    this.#client.trace(`step: ${name}`)
    this.#counts[name] = (this.#counts[name] ?? 0) + 1
    await world.run(action())
    for (const machine of this.#client.shuffle(machines)) {
      if (machine.process !== undefined) continue
      machine.start()
      await world.pass(this.#client.pick(PAUSES_MS))
    }
    await world.runUntil(() => this.#brokers.every(isInSync), RECOVERY_MS)
  }

  async #stopTogether(): Promise<void> {
    const machines = this.#client.pick([this.#brokers, this.cluster.machines])
    await Promise.all(machines.map((machine) => machine.close()))
  }

  async #stopInTurn(): Promise<void> {
    const brokers = this.#client.shuffle(this.#brokers)
    // Controlled shutdown needs the quorum.
    brokers.sort((a, b) => Number(a.hasController) - Number(b.hasController))
    for (const machine of brokers) {
      await machine.close()
      await this.#client.pause(this.#client.pick(PAUSES_MS))
    }
  }

  async #purgeDuringStop(): Promise<void> {
    const client = this.#client
    await client.pick(this.#brokers).close()
    await client.pause(2_000)
    const topics = [{ name: 'purged', partitions: [{ partitionIndex: 0, offset: HIGH_WATERMARK }] }]
    await client.until(async () => {
      const request = { topics, timeoutMs: 1_000 }
      const response = await client.requestAny(DeleteRecordsRequest, DeleteRecordsResponse, request)
      return response?.topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE || undefined
    })
  }

  async #reassign(): Promise<void> {
    const { brokerIds } = this.cluster
    const operator = new Operator(this.#client, brokerIds, [], 0)
    for (const { topic } of this.#ledgers) {
      const shuffled = this.#client.shuffle(brokerIds)
      for (const id of shuffled.slice(3)) this.#removed.add(`${id} ${topic}`)
      await operator.moveLeader({ topic, partition: 0 }, shuffled.slice(0, 3))
    }
  }

  /** Kills all nodes while their slow disks are replacing the logs of a topic. */
  async #crashDuringRecreation(): Promise<void> {
    const client = this.#client
    const holders = this.#brokers.filter((machine) => pathOfLog(machine, `${RECREATED}-0`))
    const slow = client.pick(holders)
    const { behaviour } = slow.disk
    // A slow controller can fence every replica, which the metadata cannot distinguish from a crash.
    this.#hasCrashed = true
    slow.disk.behaviour = { slowestMs: client.pick([2, 500]), failure: 0 }
    for (const { id } of this.#brokers) this.#removed.add(`${id} ${RECREATED}`)
    await client.requestAny(DeleteTopicsRequest, DeleteTopicsResponse, {
      topics: [{ name: RECREATED, topicId: ZERO_UUID }],
      topicNames: [],
      timeoutMs: 1_000,
    })
    await this.#createUnusedTopic()
    for (const machine of this.cluster.machines) machine.kill()
    slow.disk.behaviour = behaviour
  }

  #createUnusedTopic(): Promise<void> {
    const config = { 'file.delete.delay.ms': this.#client.pick([0, 60_000]) }
    return this.#client.createTopic(RECREATED, 2, 3, config)
  }

  #check(): void {
    if (this.#error !== undefined) throw this.#error
    for (const { id, renamedLogs } of this.#brokers) {
      for (const path of renamedLogs.splice(0)) {
        const isRemoved = this.#removed.has(`${id} ${TOPIC_OF_STRAY_LOG.exec(path)![1]}`)
        assertInvariant('only a removed replica is marked stray', isRemoved, () => path)
      }
    }
    if (this.#hasCrashed) return
    for (const { name, strayLogs } of this.#brokers) {
      assertInvariant(
        'without a crash, no records are set aside',
        strayLogs.length === 0,
        () => `${name} has ${strayLogs}`,
      )
    }
  }

  async #checkRecords(): Promise<void> {
    const setAside = this.#brokers.flatMap((machine) =>
      machine.strayLogs.flatMap((path) => recordsIn(readLog(machine, path))),
    )
    for (const { acknowledged } of this.#ledgers) {
      const copied = setAside.filter((record) => acknowledged.has(record))
      assertInvariant(
        'a stray log has only the doubtful tail',
        copied.length === 0,
        () => `${copied}`,
      )
    }
    const orders = this.#ledgers[0]!
    const served = await orders.served()
    const lost = [...orders.acknowledged].filter((record) => !served.includes(record))
    assertInvariant('every acknowledged record is served', lost.length === 0, () => `${lost}`)
  }
}

/** Returns whether a broker's metadata has every replica in sync. */
function isInSync({ broker }: Machine): boolean {
  if (broker === undefined) return false
  return [...broker.metadata.topicsByName.values()].every(({ partitions }) =>
    [...partitions.values()].every(({ isr, replicas }) => isr.length === replicas.length),
  )
}
