import type { Benchmark } from '../support/benchmark.ts'
import { benchmarkOf } from '../support/workloads.ts'
import { backlog } from './backlog.ts'
import { realClients } from './clients.ts'
import { fetching } from './fetch.ts'
import { overview } from './overview.ts'

/** Runs four benchmarks on the same brokers, after one warm-up. */
export const throughput: Benchmark = benchmarkOf(overview, fetching, backlog, realClients)
