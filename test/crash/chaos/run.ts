import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Test } from '#tap'
import { assertInvariant } from '../../support/broken-invariant.ts'
import { Cluster } from '../../support/chaos/cluster.ts'
import { Timeline } from '../../support/chaos/timeline.ts'
import type { Roles } from '../../support/cluster/node-config.ts'
import { INVOICES, Workload } from '../../support/cluster/workload.ts'
import { until } from '../../support/until.ts'
import { Checker } from './checker.ts'
import { Nemesis } from './nemesis.ts'

const LOAD = { partitions: 4, pauseMs: 10, recordsMax: 200 }
const RECOVERY_MS = 120_000

const COMBINED = 'broker,controller'
const KINDS: readonly (readonly Roles[])[] = [
  [COMBINED, COMBINED, COMBINED, COMBINED, COMBINED],
  [COMBINED, COMBINED, COMBINED, 'broker', 'broker'],
]

interface Outcome {
  readonly faults: number
  /** The number of acknowledged operations, by client. */
  readonly progress: ReadonlyMap<string, number>
}

/**
 * Runs five node processes under load while killing, pausing and isolating them, and checks that
 * clients observe Kafka's guarantees.
 * `SOAK_CHAOS_SEED` selects the faults. `SOAK_CHAOS_DIRECTORY` keeps the logs even if the run
 * passes. `SOAK_CHAOS_OF=apache-kafka` validates the test itself against Apache Kafka.
 */
export function testChaos(t: Test, seconds: number): void {
  const seed = Number(process.env.SOAK_CHAOS_SEED ?? 1)
  const outputDirectory = process.env.SOAK_CHAOS_DIRECTORY
  t.test(`five processes run under faults for ${seconds} s, seed ${seed}`, async (t) => {
    const directory = outputDirectory ?? mkdtempSync(join(tmpdir(), 'samsa-chaos-'))
    mkdirSync(directory, { recursive: true })
    const timeline = new Timeline(join(directory, 'timeline.txt'))
    const scenario = new Scenario(seed, seconds * 1000, directory, timeline)
    // Also runs if the test times out.
    t.teardown(() => scenario.end())
    try {
      const { faults, progress } = await scenario.run()
      t.comment(`${faults} faults; ${[...progress].map((each) => each.join(' ')).join(', ')}`)
      t.ok(faults > seconds / 20, 'enough faults were injected')
      for (const [name, count] of progress) t.ok(count > seconds, `${name} made progress`)
    } catch (error) {
      const { message, stack } = error as Error
      const { faults, clients } = timeline.explain(message)
      const details = { faults: faults.join('\n'), clients: clients.join('\n') }
      t.fail(message, { ...details, thrown: stack, 'timeline, logs and data': directory })
      return
    }
    await scenario.end()
    timeline.flush()
    if (outputDirectory === undefined) rmSync(directory, { recursive: true, force: true })
  })
}

class Scenario {
  readonly #cluster: Cluster
  readonly #workload: Workload
  readonly #checker: Checker
  readonly #nemesis: Nemesis
  readonly #failure = new AbortController()

  constructor(seed: number, durationMs: number, directory: string, timeline: Timeline) {
    this.#cluster = new Cluster({
      seed,
      roles: KINDS[seed % KINDS.length]!,
      directory,
      timeline,
      isApacheKafka: process.env.SOAK_CHAOS_OF === 'apache-kafka',
      onFailure: (error) => this.#failure.abort(error),
    })
    this.#workload = new Workload(this.#cluster, LOAD)
    this.#checker = new Checker(this.#cluster, this.#workload.partitions, (partition, batch) =>
      this.#workload.committed(partition, batch),
    )
    this.#nemesis = new Nemesis(this.#cluster, this.#workload.names, durationMs)
  }

  async run(): Promise<Outcome> {
    const { signal } = this.#failure
    const failure = new Promise<never>((_, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason))
    })
    return await Promise.race([failure, this.#runSteps()])
  }

  /** Cancels pending faults and kills the nodes. */
  async end(): Promise<void> {
    this.#failure.abort()
    await this.#cluster.close()
  }

  async #runSteps(): Promise<Outcome> {
    const fail = (error: unknown): void => this.#failure.abort(error)
    const workload = this.#workload
    await this.#cluster.start()
    await workload.createTopics()
    workload.start(fail)
    const reading = this.#checker.run()
    reading.catch(fail)
    await this.#nemesis.run(this.#failure.signal)

    const before = workload.progress
    await workload.stopOperating()
    await this.#waitFor('every client makes progress', () =>
      [...workload.progress].every(([name, count]) => count > before.get(name)!),
    )
    await workload.stopProducing()
    await this.#waitFor('all records are copied', () => workload.isAllCopied)
    await workload.stopCopying()
    await this.#waitFor('all replicas are in sync', () => this.#checker.isInSync())
    this.#checker.stop()
    await reading
    workload.check()
    await this.#checker.compareReplicas()
    await this.#checkCommitted()
    return { faults: this.#nemesis.faults.length, progress: workload.progress }
  }

  async #waitFor(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    this.#cluster.trace(`waits until ${what}`)
    const isMet = await until(condition, what, RECOVERY_MS).catch(() => false)
    assertInvariant(
      'the cluster recovers',
      isMet,
      () => `timed out waiting until ${what}; ${this.#workload.describe()}`,
    )
  }

  /** Checks that `read_committed` consumers see each order exactly once, in sequence. */
  async #checkCommitted(): Promise<void> {
    for await (const [partition, values] of this.#checker.committed(INVOICES)) {
      const counts = new Map<string, number>()
      for (const value of values) {
        const [source = '', offset] = value.split(' ')
        const count = counts.get(source) ?? 0
        assertInvariant(
          'committed transactions are read completely and exactly once',
          Number(offset) === count,
          () => `${value} comes after ${count} records of ${source} in ${partition}`,
        )
        counts.set(source, count + 1)
      }
    }
  }
}
