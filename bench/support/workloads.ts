import { join } from 'node:path'
import type { Benchmark, BenchmarkOptions } from './benchmark.ts'
import { type Contender, EXECUTABLE } from './brokers.ts'
import type { Figures } from './report.ts'
import { runRounds } from './rounds.ts'

interface PreparedWorkload {
  /** A bare server that runs only this workload. */
  readonly baseline?: Contender
  measure(broker: Contender, round: number): Promise<Figures>
  close?(): Promise<void> | void
}

/** Prepares loads on running brokers. Workloads can share brokers, so their topic names must differ. */
export type Workload = (
  brokers: readonly Contender[],
  options: BenchmarkOptions,
) => PreparedWorkload | Promise<PreparedWorkload>

const PROPERTIES = { 'group.initial.rebalance.delay.ms': '0' }

/**
 * Returns a benchmark that runs the workloads on the same brokers after one warm-up. To save time, an
 * executable runs only the first workload.
 */
export const benchmarkOf =
  (...workloads: readonly Workload[]): Benchmark =>
  async (options) => {
    const brokers: Contender[] = []
    const participants = new Map<PreparedWorkload, Contender[]>()
    try {
      for (const [index, start] of options.starters.entries()) {
        brokers.push(await start(join(options.directory, String(index)), PROPERTIES))
      }
      for (const [index, prepare] of workloads.entries()) {
        const selected = brokers.filter(({ name }) => index === 0 || name !== EXECUTABLE)
        const workload = await prepare(selected, options)
        participants.set(workload, selected.concat(workload.baseline ?? []))
      }
      const contenders = [...new Set([...participants.values()].flat())]
      await runRounds(contenders, { ...options, untilWarm: true }, async (broker, round) => {
        const figures: Figures = {}
        for (const [{ measure }, selected] of participants) {
          if (selected.includes(broker)) Object.assign(figures, await measure(broker, round))
        }
        return figures
      })
    } finally {
      for (const workload of participants.keys()) await workload.close?.()
      for (const broker of brokers) await broker.stop()
    }
  }
