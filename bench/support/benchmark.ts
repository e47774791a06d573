import type { Build, Starter } from './brokers.ts'
import type { ClusterStarter } from './clusters.ts'
import type { Report } from './report.ts'

export interface BenchmarkOptions {
  /** An empty directory, deleted afterwards. */
  readonly directory: string
  /** Number of times each measurement is taken. */
  readonly rounds: number
  /** Duration of each load. */
  readonly seconds: number
  /** Size of the log in the `log` benchmark. */
  readonly gigabytes: number
  /** Returns `full` in a real run and `smoke` in a smoke test. */
  readonly amount: (full: number, smoke: number) => number
  readonly report: Report
  /** The builds of samsa to compare. */
  readonly builds: readonly Build[]
  /** The brokers to compare. The first is compared with each of the others. */
  readonly starters: readonly Starter[]
  /** Apache Kafka with a JVM tuned for fast startup; undefined if samsa runs alone. */
  readonly tunedKafka?: Starter
  /** Like {@link starters}, with three nodes each. */
  readonly clusters: readonly ClusterStarter[]
  /** The `dist` of another build of samsa to compare with. */
  readonly earlier?: string
  /** Runs only this part of a benchmark that has several. */
  readonly only?: string
}

/** Runs the same workload against every broker and adds the results to the report. */
export type Benchmark = (options: BenchmarkOptions) => Promise<void>
