import { assertInvariant, BrokenInvariant } from '../broken-invariant.js'
import { ChurnWorkload } from './churn/churn-workload.js'
import { SimulatedCluster } from './cluster.js'
import { type Counters, newCounters } from './counters.js'
import { CrashBudget } from './crash-budget.js'
import { Invariants } from './invariants.js'
import { Histories } from './model/histories.js'
import { type FaultKind, Nemesis } from './nemesis.js'
import { scenarioOf } from './scenario.js'
import { Workload } from './workload.js'

/** Virtual time in ms before the first fault, in which the logs fill. */
const WARM_UP_MS = 1_000
/** The duration of the fault phase and the time limit for recovery, in virtual ms. */
const TROUBLE_MS = 10_000
const RECOVERY_MS = 60_000
/** The number of trace lines that a failure includes. */
const TOLD_LINES = 40

/** The statistics of a run. */
export interface Outcome {
  readonly seed: number
  readonly events: number
  readonly virtualMs: number
  /** The number of acknowledged operations of each client. */
  readonly progress: Readonly<Record<string, number>>
  readonly leaderEpochs: number
  /** The number of faults of each kind. */
  readonly troubles: Readonly<Partial<Record<FaultKind, number>>>
  readonly counters: Readonly<Counters>
}

/** A cluster and its clients in virtual time. The seed determines every event. */
class Simulation {
  readonly #cluster: SimulatedCluster
  readonly #invariants: Invariants
  readonly #workload: Workload
  readonly #churn: ChurnWorkload
  readonly #counters = newCounters()
  readonly #nemesis: Nemesis
  #error: unknown

  constructor(
    private readonly seed: number,
    write: (line: string) => void,
  ) {
    const { roles, platform, settings, flushesEveryAppend } = scenarioOf(seed)
    const check = (): void => this.#check()
    this.#cluster = new SimulatedCluster({ seed, roles, platform, settings, write, check })
    this.#workload = new Workload(this.#cluster, {
      partitions: 2,
      pauseMs: 250,
      recordsMax: 50,
    })
    const histories = new Histories((partition, batch) =>
      this.#workload.committed(partition, batch),
    )
    this.#churn = new ChurnWorkload(this.#cluster, histories, this.#counters, flushesEveryAppend)
    this.#invariants = new Invariants(this.#cluster.machines, histories, this.#counters, (line) =>
      this.#cluster.tell(line),
    )
    const budget = new CrashBudget(
      (machine) => this.#invariants.isInSync(machine),
      flushesEveryAppend,
    )
    this.#nemesis = new Nemesis(this.#cluster, this.#invariants, budget, this.#workload.names)
  }

  /** Fails the run after the current event. */
  readonly fail = (error: unknown): void => {
    this.#error ??= error
  }

  async run(): Promise<Outcome> {
    const { world } = this.#cluster
    await this.#cluster.start()
    await world.run(this.#workload.createTopics())
    await world.run(this.#churn.createTopics())
    this.#workload.start(this.fail)
    this.#churn.start(this.fail)
    await world.pass(WARM_UP_MS)
    this.#nemesis.begin()
    await world.pass(TROUBLE_MS)
    await world.run(this.#nemesis.end())
    await this.#recovers()
    return {
      seed: this.seed,
      events: this.#cluster.events,
      virtualMs: Math.round(world.passedMs),
      progress: Object.fromEntries(this.#workload.progress),
      leaderEpochs: this.#invariants.leaderEpochs,
      troubles: Object.fromEntries(this.#nemesis.troubles),
      counters: this.#counters,
    }
  }

  #check(): void {
    if (this.#error !== undefined) throw this.#error
    this.#invariants.check()
    this.#workload.check()
  }

  /**
   * Checks that after the faults end, every producer makes progress, all records are copied, and all replicas
   * converge.
   */
  async #recovers(): Promise<void> {
    const workload = this.#workload
    const before = workload.acknowledged
    const { world } = this.#cluster
    await world.run(Promise.all([workload.stopOperating(), this.#churn.stop()]))
    await this.#comesTo('every producer makes progress', () =>
      [...workload.acknowledged].every(([name, count]) => count > before.get(name)!),
    )
    await world.run(workload.stopProducing())
    await this.#comesTo('all records are copied', () => workload.isAllMoved)
    await world.run(workload.stopMoving())
    await this.#comesTo('every transaction ends', () => !this.#invariants.hasOpenTransactions)
    await this.#comesTo('all replicas are in sync', () => this.#invariants.isWhole)
    this.#invariants.checkMetadata()
  }

  async #comesTo(what: string, condition: () => boolean): Promise<void> {
    const { world } = this.#cluster
    const deadline = world.clock.now() + RECOVERY_MS
    await world.runUntil(() => condition() || world.clock.now() > deadline, 2 * RECOVERY_MS)
    assertInvariant('the cluster recovers', condition(), () =>
      [
        `timed out waiting until ${what}`,
        this.#workload.describe(),
        this.#invariants.describe(),
      ].join('; '),
    )
  }
}

/**
 * Runs the cluster simulation for a seed.
 * @param write receives the trace, one line at a time
 * @throws Error with the broken invariant, the end of the trace and the command to reproduce it
 */
export async function simulateCluster(
  seed: number,
  write?: (line: string) => void,
): Promise<Outcome> {
  const story: string[] = []
  const tell = (line: string): void => {
    story.push(line)
    write?.(line)
  }
  const simulation = new Simulation(seed, tell)
  // An unhandled rejection would end a real broker's process.
  process.on('unhandledRejection', simulation.fail)
  try {
    return await simulation.run()
  } catch (error) {
    const replay = `CLUSTER_SEED=${seed} CLUSTER_TRACE=trace.txt node scripts/test.mjs simulation/cluster`
    const { message, stack } = error as Error
    const reason = error instanceof BrokenInvariant ? message : stack
    const last = story.slice(-TOLD_LINES).join('\n')
    throw new Error(`seed ${seed}: ${reason}\n${last}\nto reproduce: ${replay}`, { cause: error })
  } finally {
    process.off('unhandledRejection', simulation.fail)
  }
}
