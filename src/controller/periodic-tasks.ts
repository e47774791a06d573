import type { Clock, Timer } from '../env/time/clock.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import { removeExpiredTokens } from './credentials/delegation-tokens.ts'
import type { DecisionContext, PeriodicDecision } from './decision.ts'
import { balanceLeaders, electUncleanLeaders } from './elections.ts'

interface PeriodicTask {
  readonly intervalMs: number
  readonly decide: (context: DecisionContext) => PeriodicDecision
}

/** Delay before an incomplete task continues, so that requests can run in between. */
const PAUSE_MS = 10

const NO_OP: PeriodicDecision = {
  records: [{ type: 'NoOpRecord', version: 0, data: {} }],
  isIncomplete: false,
}

function tasksOf(config: BrokerConfig): PeriodicTask[] {
  const balanceMs = Number(config.get('leader.imbalance.check.interval.seconds')) * 1000
  return [
    // Advances the log when idle, so that followers can tell that it is live (KIP-835).
    { intervalMs: config.get('metadata.max.idle.interval.ms'), decide: () => NO_OP },
    {
      intervalMs: config.get('auto.leader.rebalance.enable') ? balanceMs : 0,
      decide: balanceLeaders,
    },
    {
      intervalMs: Number(config.get('unclean.leader.election.interval.ms')),
      decide: electUncleanLeaders,
    },
    {
      intervalMs: config.get('delegation.token.secret.key')
        ? Number(config.get('delegation.token.expiry.check.interval.ms'))
        : 0,
      decide: removeExpiredTokens,
    },
  ].filter(({ intervalMs }) => intervalMs > 0)
}

/** Runs the active controller's periodic tasks (Kafka's `PeriodicTaskControlManager`). */
export class PeriodicTasks {
  readonly #timers = new Map<PeriodicTask, Timer>()
  private readonly clock: Clock
  private readonly perform: (decide: PeriodicTask['decide']) => boolean

  /** @param perform applies a decision and returns whether work remains */
  constructor(
    config: BrokerConfig,
    clock: Clock,
    perform: (decide: PeriodicTask['decide']) => boolean,
  ) {
    this.clock = clock
    this.perform = perform
    for (const task of tasksOf(config)) this.#schedule(task, task.intervalMs)
  }

  /** Schedules a task to run immediately. */
  runNow(decide: PeriodicTask['decide']): void {
    for (const [task, timer] of this.#timers) {
      if (task.decide !== decide) continue
      timer.cancel()
      this.#schedule(task, 0)
    }
  }

  close(): void {
    for (const timer of this.#timers.values()) timer.cancel()
    this.#timers.clear()
  }

  #schedule(task: PeriodicTask, delayMs: number): void {
    const timer = this.clock.after(delayMs, () => {
      const isIncomplete = this.perform(task.decide)
      // The tasks were closed during the run.
      if (this.#timers.get(task) !== timer) return
      this.#schedule(task, isIncomplete ? PAUSE_MS : task.intervalMs)
    })
    this.#timers.set(task, timer)
  }
}
