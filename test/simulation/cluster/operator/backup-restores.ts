import { ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../../src/protocol/schema/delete-topics.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { Client } from '../../../support/cluster/client.ts'
import { Operator } from '../../../support/cluster/operator.ts'
import type { SimulatedCluster } from '../cluster.ts'
import { DATA_DIRECTORY, type Machine } from '../machine.ts'
import type { Ledger } from './ledger.ts'
import { backUp, pathOfLog, readLog, recordsIn } from './replica-files.ts'

const METADATA_LOG = `${DATA_DIRECTORY}/__cluster_metadata-0`
/** Time in ms in which started brokers elect their leaders, truncate and catch up. */
const SETTLE_MS = 6_000

/** Restores backups of whole nodes in a healthy, idle cluster. The following start must not erase records. */
export class BackupRestores {
  readonly #client: Client
  readonly #brokers: readonly Machine[]
  private readonly cluster: SimulatedCluster
  private readonly ledgers: readonly Ledger[]

  constructor(cluster: SimulatedCluster, ledgers: readonly Ledger[]) {
    this.cluster = cluster
    this.ledgers = ledgers
    this.#client = new Client(cluster, 'restorer')
    this.#brokers = cluster.machines.filter(({ hasBroker }) => hasBroker)
  }

  /** Performs one kind of restore, and returns its name. The cluster may be unusable afterwards. */
  async run(): Promise<string> {
    const kinds = {
      'restores after a deletion': () => this.#undoRemoval((topic) => this.#delete(topic)),
      'restores after a reassignment': () =>
        this.#undoRemoval((topic, broker) => this.#reassign(topic, broker)),
      'partial restores': () => this.#restoreAllButOne(),
    }
    const [name, restore] = this.#client.pick(Object.entries(kinds))
    this.#client.trace(`step: ${name}`)
    await restore()
    return name
  }

  /** Removes a replica, and then restores the broker's earlier backup. */
  async #undoRemoval(remove: (topic: string, broker: Machine) => Promise<unknown>): Promise<void> {
    const client = this.#client
    const { topic, partitionName } = client.pick(this.ledgers)
    const broker = client.pick(this.#brokers.filter((each) => pathOfLog(each, partitionName)))
    await this.#stop([broker])
    const restore = backUp(broker, directoriesOf(broker))
    await this.#start([broker])
    while (pathOfLog(broker, partitionName) !== undefined) {
      await remove(topic, broker)
      await client.pause(1_000)
    }
    await this.#stop([broker])
    restore()
    await this.#keepingRecords(broker, () => this.#start([broker]))
    const others = broker.renamedLogs.filter((path) => !path.includes(`/${partitionName}.`))
    assertInvariant(
      'only a removed replica is marked stray',
      others.length === 0,
      () => `${others}`,
    )
  }

  #delete(name: string): Promise<unknown> {
    return this.#client.requestAny(DeleteTopicsRequest, DeleteTopicsResponse, {
      topics: [{ name, topicId: ZERO_UUID }],
      topicNames: [],
      timeoutMs: 1_000,
    })
  }

  #reassign(topic: string, from: Machine): Promise<unknown> {
    const { brokerIds } = this.cluster
    const others = brokerIds.filter((id) => id !== from.id)
    return new Operator(this.#client, brokerIds, [], 0).moveLeader({ topic, partition: 0 }, others)
  }

  /** Restores the cluster except for one broker's partitions. The controllers then reuse leader epochs. */
  async #restoreAllButOne(): Promise<void> {
    const client = this.#client
    const { machines } = this.cluster
    const survivor = client.pick(this.#brokers)
    await this.#stop(machines)
    const restores = machines.map((machine) =>
      backUp(machine, machine === survivor ? [METADATA_LOG] : directoriesOf(machine)),
    )
    await this.#start(machines)
    const endMs = client.now() + 1_000
    await Promise.all(this.ledgers.map((ledger) => ledger.produceWhile(() => client.now() < endMs)))
    await this.#stop(machines)
    for (const restore of restores) restore()
    survivor.hasOldMetadata = true
    await this.#keepingRecords(survivor, () => this.#start(machines))
  }

  async #keepingRecords(broker: Machine, action: () => Promise<void>): Promise<void> {
    const before = this.#acknowledgedOn(broker)
    await action()
    const after = this.#acknowledgedOn(broker)
    const erased = before.filter((record) => !after.includes(record))
    assertInvariant(
      'a start after a restore erases no acknowledged record',
      erased.length === 0,
      () => `${erased.length} records on ${broker.name} are gone, from ${erased[0]}`,
    )
  }

  /** Returns the acknowledged records in a broker's replicas and reported stray logs. */
  #acknowledgedOn(broker: Machine): string[] {
    const replicas = this.ledgers.map(({ partitionName }) => pathOfLog(broker, partitionName))
    return [...replicas, ...broker.strayLogs, ...broker.renamedLogs]
      .flatMap((path) => recordsIn(readLog(broker, path)))
      .filter((record) => this.ledgers.some(({ acknowledged }) => acknowledged.has(record)))
  }

  async #stop(machines: readonly Machine[]): Promise<void> {
    // Controlled shutdown needs the quorum.
    const ordered = machines.toSorted((a, b) => Number(a.hasController) - Number(b.hasController))
    for (const machine of ordered) await machine.close()
  }

  async #start(machines: readonly Machine[]): Promise<void> {
    for (const machine of machines) machine.start()
    await this.#client.until(async () => machines.every(({ isUp }) => isUp) || undefined)
    await this.#client.pause(SETTLE_MS)
  }
}

const directoriesOf = ({ logDirectories }: Machine): string[] => [
  ...new Set([DATA_DIRECTORY, ...logDirectories]),
]
