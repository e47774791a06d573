import type { Starter } from './brokers.js'
import type { ClusterStarter } from './clusters.js'
import type { Report } from './report.js'

export interface BenchmarkOptions {
  /** An empty directory, deleted afterwards. */
  readonly directory: string
  /** How often each figure is taken. */
  readonly rounds: number
  /** How long each load lasts. */
  readonly seconds: number
  /** How large the large log is. */
  readonly gigabytes: number
  /** The first, or the second where all that matters is whether the benchmark works. */
  readonly amount: (whole: number, least: number) => number
  readonly report: Report
  /** Those that are compared, the first with each of the others. */
  readonly starters: readonly Starter[]
  /** Apache Kafka with a JVM that gives up speed for a quick start; undefined where samsa runs alone. */
  readonly tunedKafka?: Starter
  /** As {@link starters}, with three nodes each. */
  readonly clusters: readonly ClusterStarter[]
  /** The `dist` of another build of samsa to compare with. */
  readonly earlier?: string
  /** The only part of the benchmark that is run, if it has several. */
  readonly only?: string
}

/** Puts all brokers to the same work and adds what it saw to the report. */
export type Benchmark = (options: BenchmarkOptions) => Promise<void>
