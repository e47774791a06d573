import type { SimulatedCluster } from './cluster.ts'
import type { Counters } from './counters.ts'
import type { Histories } from './model/histories.ts'
import type { Observer } from './observer.ts'
import type { Scenario } from './scenario.ts'

/** The parts of a simulation that workloads and models use. */
export interface SimulationContext {
  readonly cluster: SimulatedCluster
  readonly scenario: Scenario
  readonly histories: Histories
  readonly observer: Observer
  readonly counters: Counters
  /** Fails the run after the current event. */
  readonly fail: (error: unknown) => void
  /** Advances time until the condition holds, and fails the run if that takes too long. */
  readonly waitUntil: (goal: string, condition: () => boolean) => Promise<void>
}

/** A set of clients, with the checks of their results. */
export interface SimulatedWorkload {
  /** Creates the topics. */
  setUp(): Promise<void>
  start(): void
  /** Runs after every event. */
  check?(): void
  /** Stops the clients after the faults have ended, and checks that their work completes. */
  finish(): Promise<void>
}
