import { assertInvariant } from '../../../support/broken-invariant.ts'
import { Client } from '../../../support/cluster/client.ts'
import { SimulatedCluster } from '../cluster.ts'
import type { Machine } from '../machine.ts'
import { scenarioOf } from '../scenario.ts'
import { BackupRestores } from './backup-restores.ts'
import { CarelessOperator } from './careless-operator.ts'
import { Ledger } from './ledger.ts'
import { pathOfLog, readLog, recordsIn } from './replica-files.ts'

/** Seeds from this one run an {@link OperatorSimulation}. */
export const FIRST_OPERATOR_SEED = 3_000_000

/** `min.insync.replicas` of each topic. No client writes to `unused`. */
const TOPICS = { orders: 2, payments: 2, clicks: 1, unused: 2 }
const COMPACTED_TOPIC = 'payments'
const OUTAGES = 2
const RECOVERY_MS = 90_000

/**
 * A cluster whose files an operator damages. The other simulations forbid any loss of a committed record. Here
 * that can be unavoidable, but the brokers must not destroy the copies that remain.
 */
export class OperatorSimulation {
  readonly cluster: SimulatedCluster
  readonly #client: Client
  readonly #operator: CarelessOperator
  readonly #ledgers: readonly Ledger[]
  readonly #brokers: readonly Machine[]
  #error: unknown

  constructor(seed: number, write: ((line: string) => void) | undefined) {
    const scenario = scenarioOf(seed)
    const check = () => this.#checkLeaders()
    const cluster = new SimulatedCluster({ ...scenario, seed, write, check, hasOperator: true })
    const topics = Object.keys(TOPICS)
    this.cluster = cluster
    this.#client = new Client(cluster, 'admin')
    this.#ledgers = topics.map(
      (topic) => new Ledger(new Client(cluster, topic), topic, topic === COMPACTED_TOPIC),
    )
    this.#operator = new CarelessOperator(
      cluster,
      this.#ledgers.map(({ partitionName }) => partitionName),
    )
    this.#brokers = cluster.machines.filter(({ hasBroker }) => hasBroker)
  }

  readonly fail = (error: unknown): void => {
    this.#error ??= error
  }

  async run() {
    const { world } = this.cluster
    await this.cluster.start()
    // With latency, a killed leader has records that no follower has.
    world.network.latencyMs = () => 15
    for (const [topic, minIsr] of Object.entries(TOPICS)) {
      const config = {
        'min.insync.replicas': minIsr,
        'cleanup.policy': topic === COMPACTED_TOPIC ? 'compact' : 'delete',
        // Startup trusts the files of a log only if it has index entries.
        'index.interval.bytes': 200,
      }
      await world.run(this.#client.createTopic(topic, 1, 3, config))
    }
    let setAside = 0
    for (let outage = 0; outage < OUTAGES; outage++) {
      await world.run(this.#whileProducing(() => this.#outage()))
      for (const ledger of this.#ledgers) setAside += await world.run(this.#checkRecords(ledger))
    }
    await world.run(this.#whileProducing(() => this.#failover()))
    const restore = await world.run(new BackupRestores(this.cluster, this.#usedLedgers).run())
    const faults = { ...this.#operator.counts, [restore]: 1 }
    const sentRegions = this.cluster.counters['sent regions']
    return { faults, counters: { 'records set aside': setAside, 'sent regions': sentRegions } }
  }

  get #usedLedgers(): Ledger[] {
    return this.#ledgers.filter(({ topic }) => topic !== 'unused')
  }

  async #whileProducing(work: () => Promise<void>): Promise<void> {
    let isActive = true
    const producers = this.#usedLedgers.map((ledger) => ledger.produceWhile(() => isActive))
    await this.#client.pause(500)
    this.#operator.backUp()
    await this.#client.pause(500)
    await work()
    isActive = false
    await Promise.all(producers)
    await this.#recover(() => this.#isCommitted())
  }

  async #outage(): Promise<void> {
    const operator = this.#operator
    const some = this.#client.shuffle(this.#brokers).slice(1)
    const stopped = this.#client.pick([this.cluster.machines, this.#brokers, this.#brokers, some])
    await operator.stop(stopped)
    // Responses in flight reach the producers.
    await this.#client.pause(100)
    const before = this.#recordsOnReplicas()
    const victims = this.#client.shuffle(stopped.filter(({ hasBroker }) => hasBroker))
    for (const machine of victims.slice(0, this.#client.pick([1, 2]))) operator.damage(machine)
    const after = this.#recordsOnReplicas()
    const destroyedByOperator = [...before].filter((record) => !after.has(record))
    for (const { acknowledged } of this.#ledgers) {
      for (const record of destroyedByOperator) acknowledged.delete(record)
    }
    await operator.start(stopped)
    await this.#recover()
  }

  async #failover(): Promise<void> {
    const strayLogs = () => this.#brokers.flatMap((machine) => machine.strayLogs).join()
    const before = strayLogs()
    const machine = this.#client.pick(this.#brokers)
    machine.kill()
    await this.#operator.start([machine])
    await this.#recover()
    assertInvariant('an ordinary failover leaves no stray log', strayLogs() === before, strayLogs)
  }

  async #recover(isDone = () => true): Promise<void> {
    const deadline = this.#client.now() + RECOVERY_MS
    while (!this.#isInSync() || !isDone()) {
      assertInvariant('the cluster recovers', this.#client.now() < deadline, () =>
        JSON.stringify(this.#brokers.map((machine) => this.#imagesOn(machine))[0]),
      )
      await this.#operator.followAdvice()
      await this.#client.pause(200)
    }
    this.#operator.emptied.clear()
    for (const machine of this.#brokers) machine.acceptedLosses = ''
  }

  #imagesOn({ broker }: Machine) {
    return this.#ledgers.map(({ topic }) =>
      broker?.metadata.topicsByName.get(topic)?.partitions.get(0),
    )
  }

  #isInSync(): boolean {
    const images = this.#brokers.flatMap((machine) => this.#imagesOn(machine))
    return images.every((image) => image?.isr.length === 3)
  }

  #isCommitted(): boolean {
    const logs = this.#brokers.flatMap(({ broker }) => [...broker!.logs.logs()])
    return logs.every((log) => log.highWatermark === log.nextOffset)
  }

  #recordsOnReplicas(): Set<string> {
    return new Set(this.#ledgers.flatMap((ledger) => this.#replicasOf(ledger).flat()))
  }

  #replicasOf({ partitionName }: Ledger): string[][] {
    return this.#brokers.flatMap((machine) => {
      const path = pathOfLog(machine, partitionName)
      return path === undefined ? [] : [recordsIn(readLog(machine, path))]
    })
  }

  /** Returns the number of acknowledged records that only a stray log has. */
  async #checkRecords(ledger: Ledger): Promise<number> {
    const served = await ledger.served()
    const reported = this.#brokers.flatMap((machine) =>
      machine.strayLogs.flatMap((path) => recordsIn(readLog(machine, path))),
    )
    const unserved = [...ledger.acknowledged].filter((record) => !served.includes(record))
    const destroyed = unserved.filter((record) => !reported.includes(record))
    assertInvariant(
      'an acknowledged record that survived on a replica is served, or set aside and reported',
      destroyed.length === 0,
      () => `${destroyed.length} records of ${ledger.topic} are gone, from ${destroyed[0]}`,
    )
    assertInvariant(
      'the replicas converge',
      this.#replicasOf(ledger).every((records) => `${records}` === `${served}`),
      () => `a replica of ${ledger.topic} differs from its leader`,
    )
    // The next outage may delete the stray logs.
    for (const record of unserved) ledger.acknowledged.delete(record)
    return unserved.length
  }

  #checkLeaders(): void {
    if (this.#error !== undefined) throw this.#error
    const { emptied } = this.#operator
    for (const { id, broker, isUp } of emptied.size > 0 ? this.#brokers : []) {
      for (const { topic, partitionName } of isUp ? this.#ledgers : []) {
        const key = `${id} ${partitionName}`
        if (!emptied.has(key) || broker!.logs.log(topic, 0) === undefined) continue
        const { isLeader, isInIsr } = broker!.replicas.partition(topic, 0)
        assertInvariant('an emptied replica catches up before it leads', !isLeader, () => key)
        if (isInIsr) emptied.delete(key)
      }
    }
  }
}
