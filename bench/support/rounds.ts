import { join } from 'node:path'
import type { BenchmarkOptions } from './benchmark.ts'
import { APACHE_KAFKA, type Contender, type Properties } from './brokers.ts'
import type { Figures } from './report.ts'

/** On two cores, Apache Kafka speeds up during its first minute under load, and rounds include idle time. */
const JAVA_WARM_UP_MS = 120_000
const NODE_WARM_UP_MS = 15_000

interface WarmUpOptions {
  /** Repeats the warm-up, as rounds -1, -2 and so on, until the warm-up time has passed. */
  readonly untilWarm?: boolean
  /** Gives every contender the warm-up time of Apache Kafka. */
  readonly hasEqualWarmUp?: boolean
}

/** Runs round 0, which is not reported, for each contender. Smoke tests skip it. */
export async function warmUp<Each extends { readonly name: string }>(
  contenders: readonly Each[],
  { amount, untilWarm, hasEqualWarmUp }: Pick<BenchmarkOptions, 'amount'> & WarmUpOptions,
  work: (contender: Each, round: number) => Promise<unknown>,
): Promise<void> {
  for (const contender of contenders.slice(0, amount(contenders.length, 0))) {
    const isLong = hasEqualWarmUp || contender.name === APACHE_KAFKA
    const warmAt = Date.now() + (isLong ? JAVA_WARM_UP_MS : NODE_WARM_UP_MS)
    let round = 0
    do await work(contender, round--)
    while (untilWarm && Date.now() < warmAt)
  }
}

/** Runs {@link warmUp}, then measures the contenders alternately in each round. */
export async function runRounds<Each extends { readonly name: string }>(
  contenders: readonly Each[],
  options: Pick<BenchmarkOptions, 'rounds' | 'report' | 'amount'> & WarmUpOptions,
  measure: (contender: Each, round: number) => Promise<Figures>,
): Promise<void> {
  const { rounds, report } = options
  await warmUp(contenders, options, measure)
  for (let round = 1; round <= rounds; round++) {
    for (const contender of contenders) report.add(contender.name, await measure(contender, round))
  }
}

/** Starts each broker in a new directory and calls {@link runRounds}. */
export async function runBrokerRounds(
  options: BenchmarkOptions & WarmUpOptions,
  measure: (broker: Contender, round: number, directory: string) => Promise<Figures>,
  properties: Properties = {},
): Promise<void> {
  const { directory, starters } = options
  const running: Contender[] = []
  const directories = new Map<string, string>()
  try {
    for (const [index, start] of starters.entries()) {
      const own = join(directory, String(index))
      const broker = await start(own, properties)
      running.push(broker)
      directories.set(broker.name, own)
    }
    await runRounds(running, options, (broker, round) =>
      measure(broker, round, directories.get(broker.name)!),
    )
  } finally {
    for (const broker of running) await broker.stop()
  }
}
