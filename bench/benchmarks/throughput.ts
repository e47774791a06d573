import type { Benchmark } from '../support/benchmark.js'
import { benchmarkOf } from '../support/workloads.js'
import { backlog } from './backlog.js'
import { realClients } from './clients.js'
import { fetching } from './fetch.js'
import { overview } from './overview.js'

/** Runs four benchmarks on the same brokers, after one warm-up. */
export const throughput: Benchmark = benchmarkOf(overview, fetching, backlog, realClients)
