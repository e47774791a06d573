import { assertInvariant, BrokenInvariant } from '../../support/broken-invariant.ts'
import { AdminWorkload } from './admin/admin-workload.ts'
import { ChurnWorkload } from './churn/churn-workload.ts'
import { SimulatedCluster } from './cluster.ts'
import { ClassicGroupModel } from './coordinators/classic-group-model.ts'
import { ConsumerGroupModel } from './coordinators/consumer-group-model.ts'
import { OffsetModel } from './coordinators/offset-model.ts'
import { TransactionModel } from './coordinators/transaction-model.ts'
import type { Counters } from './counters.ts'
import { CrashBudget } from './crash-budget.ts'
import { DiskWorkload } from './disks/disk-workload.ts'
import { GroupWorkload } from './groups/group-workload.ts'
import { Invariants } from './invariants.ts'
import { checkProduceResponses } from './model/check-produce.ts'
import { Histories } from './model/histories.ts'
import { Nemesis } from './nemesis.ts'
import { Observer } from './observer.ts'
import { CarefulSimulation, FIRST_CAREFUL_SEED } from './operator/careful-simulation.ts'
import { FIRST_OPERATOR_SEED, OperatorSimulation } from './operator/operator-simulation.ts'
import { PipelineWorkload } from './pipeline-workload.ts'
import { FIRST_BUSY_SEED, type Scenario, scenarioOf, type WorkloadName } from './scenario.ts'
import { ShareWorkload } from './share/share-workload.ts'
import type { SimulatedWorkload, SimulationContext } from './simulated-workload.ts'
import { UncleanWorkload } from './unclean/unclean-workload.ts'

/** Virtual time in ms before the first fault, in which the logs fill. */
const WARM_UP_MS = 1_500
/** The duration of the fault phase and the time limit for recovery, in virtual ms. */
const FAULT_PHASE_MS = 10_000
const RECOVERY_MS = 60_000

/** The statistics of a run. */
export interface Outcome {
  /** The number of faults of each kind. */
  readonly faults: Readonly<Record<string, number>>
  readonly counters: Readonly<Record<string, number>>
}

const WORKLOADS: Record<WorkloadName, new (context: SimulationContext) => SimulatedWorkload> = {
  churn: ChurnWorkload,
  pipeline: PipelineWorkload,
  groups: GroupWorkload,
  share: ShareWorkload,
  unclean: UncleanWorkload,
  admin: AdminWorkload,
}

type Write = (line: string) => void

/** A cluster and its clients in virtual time. The seed determines every event. */
class Simulation implements SimulationContext {
  readonly scenario: Scenario
  readonly cluster: SimulatedCluster
  readonly counters: Counters
  readonly observer = new Observer()
  readonly histories = new Histories((batch, history) => this.observer.committed(batch, history))
  readonly #invariants: Invariants
  readonly #transactions: TransactionModel
  readonly #workloads: SimulatedWorkload[]
  readonly #disks: DiskWorkload | undefined
  readonly #nemesis: Nemesis
  #error: unknown

  constructor(seed: number, write: Write | undefined) {
    const { observer, histories } = this
    const scenario = scenarioOf(seed)
    const cluster = new SimulatedCluster({
      ...scenario,
      seed,
      observer,
      write,
      check: () => this.#check(),
    })
    this.scenario = scenario
    this.cluster = cluster
    this.counters = cluster.counters
    const trace = write && ((line: string) => cluster.trace(line))
    this.#invariants = new Invariants(cluster.machines, histories, this.counters, observer, trace)
    this.#transactions = new TransactionModel(this)
    for (const Model of [OffsetModel, ClassicGroupModel, ConsumerGroupModel]) new Model(this)
    checkProduceResponses(this)
    const budget = new CrashBudget(
      (machine) => this.#invariants.isInSync(machine),
      scenario.flushesEveryAppend,
    )
    this.#workloads = scenario.workloads.map((name) => new WORKLOADS[name](this))
    this.#disks = scenario.hasSeveralDisks ? new DiskWorkload(this, budget) : undefined
    this.#nemesis = new Nemesis(cluster, this.#invariants, budget)
  }

  readonly fail = (error: unknown): void => {
    this.#error ??= error
  }

  readonly waitUntil = async (goal: string, condition: () => boolean): Promise<void> => {
    const { world } = this.cluster
    const deadline = world.clock.now() + RECOVERY_MS
    await world.runUntil(() => condition() || world.clock.now() > deadline, 2 * RECOVERY_MS)
    assertInvariant('the cluster recovers', condition(), () => {
      return `timed out waiting until ${goal}\n${this.#invariants.describe()}`
    })
  }

  async run(): Promise<Outcome> {
    const { cluster } = this
    const { world } = cluster
    await cluster.start()
    if (this.#disks) await world.run(this.#disks.setUp())
    for (const workload of this.#workloads) await world.run(workload.setUp())
    for (const workload of this.#workloads) workload.start()
    await world.pass(WARM_UP_MS / 2)
    // The first disk fails before other faults use up the crash budget.
    this.#disks?.start()
    await world.pass(WARM_UP_MS / 2)
    if (this.scenario.hasOnlyLatency) this.#nemesis.addLatency()
    else this.#nemesis.start(this.observer)
    await world.pass(FAULT_PHASE_MS)
    const ended = this.#nemesis.end()
    await this.#disks?.stop()
    await world.run(ended)
    for (const workload of this.#workloads) await workload.finish()
    await this.waitUntil(
      'every transaction ends',
      () => !this.#invariants.hasOpenTransactions && !this.#transactions.hasPreparedTransactions,
    )
    await this.#disks?.finish()
    await this.waitUntil('all replicas are in sync', () => this.#invariants.isComplete)
    this.#invariants.checkMetadata()
    return {
      faults: Object.fromEntries(this.#nemesis.faults),
      counters: this.counters,
    }
  }

  #check(): void {
    if (this.#error !== undefined) throw this.#error
    this.#invariants.check()
    this.observer.endEvent()
    for (const workload of this.#workloads) workload.check?.()
  }
}

function createSimulation(seed: number, write: Write | undefined) {
  if (seed >= FIRST_BUSY_SEED) return new Simulation(seed, write)
  if (seed >= FIRST_CAREFUL_SEED) return new CarefulSimulation(seed, write)
  if (seed >= FIRST_OPERATOR_SEED) return new OperatorSimulation(seed, write)
  return new Simulation(seed, write)
}

/**
 * Runs the cluster simulation for a seed.
 * @param write receives the trace, one line at a time
 * @throws Error with the broken invariant and the command that writes the trace
 */
export async function simulateCluster(seed: number, write?: Write): Promise<Outcome> {
  const simulation = createSimulation(seed, write)
  // An unhandled rejection would end a real broker's process.
  process.on('unhandledRejection', simulation.fail)
  try {
    return await simulation.run()
  } catch (error) {
    const replay = `CLUSTER_SEED=${seed} CLUSTER_TRACE=trace.txt node scripts/test.ts simulation/cluster`
    const { message, stack } = error as Error
    const reason = error instanceof BrokenInvariant ? message : stack
    const atMs = simulation.cluster.world.passedMs.toFixed(1)
    throw new Error(`seed ${seed} at ${atMs} ms: ${reason}\nto reproduce: ${replay}`, {
      cause: error,
    })
  } finally {
    process.off('unhandledRejection', simulation.fail)
  }
}
