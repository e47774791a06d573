import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Test } from 'tap'
import { assertInvariant } from '../../simulation/broken-invariant.js'
import type { Roles } from '../../simulation/cluster/machine.js'
import { INVOICES, Workload } from '../../simulation/cluster/workload.js'
import { until } from '../../support/until.js'
import { Checker } from './checker.js'
import { Cluster } from './cluster.js'
import { Nemesis } from './nemesis.js'
import { Timeline } from './timeline.js'

const LOAD = { partitions: 4, pauseMs: 10, recordsMax: 200 }
const RECOVERY_MS = 120_000

const COMBINED = 'broker,controller'
const KINDS: readonly (readonly Roles[])[] = [
  [COMBINED, COMBINED, COMBINED, COMBINED, COMBINED],
  [COMBINED, COMBINED, COMBINED, 'broker', 'broker'],
]

/** What a run came to. */
interface Outcome {
  readonly faults: number
  /** What each client knows to be done. */
  readonly progress: ReadonlyMap<string, number>
}

/**
 * Runs five nodes as processes, with clients at work, while nodes are killed, paused and cut off. What the
 * clients see has to be what Kafka promises.
 *
 * `SOAK_CHAOS_SEED=7` has other faults; `SOAK_CHAOS_DIRECTORY` keeps the logs of a run that went
 * well, too; `SOAK_CHAOS_OF=apache-kafka` tries the test itself.
 */
export function testChaos(t: Test, seconds: number): void {
  const seed = Number(process.env.SOAK_CHAOS_SEED ?? 1)
  const kept = process.env.SOAK_CHAOS_DIRECTORY
  t.test(`five processes run under faults for ${seconds} s, seed ${seed}`, async (t) => {
    const directory = kept ?? mkdtempSync(join(tmpdir(), 'samsa-chaos-'))
    mkdirSync(directory, { recursive: true })
    const timeline = new Timeline(join(directory, 'timeline.txt'))
    const story = new Story(seed, seconds * 1000, directory, timeline)
    // Also when the time of the test is up.
    t.teardown(() => story.end())
    try {
      const { faults, progress } = await story.run()
      t.comment(`${faults} faults; ${[...progress].map((each) => each.join(' ')).join(', ')}`)
      t.ok(faults > seconds / 20, 'much goes wrong')
      for (const [name, count] of progress) t.ok(count > seconds, `${name} gets on`)
    } catch (error) {
      const { message, stack } = error as Error
      const { faults, clients } = timeline.explain(message)
      const told = { faults: faults.join('\n'), clients: clients.join('\n') }
      t.fail(message, { ...told, thrown: stack, 'timeline, logs and data': directory })
      return
    }
    await story.end()
    timeline.flush()
    if (kept === undefined) rmSync(directory, { recursive: true, force: true })
  })
}

class Story {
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
    return await Promise.race([failure, this.#tell()])
  }

  /** Whatever is still under way. */
  async end(): Promise<void> {
    this.#failure.abort()
    await this.#cluster.close()
  }

  async #tell(): Promise<Outcome> {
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
    await this.#comesTo('every client makes progress', () =>
      [...workload.progress].every(([name, count]) => count > before.get(name)!),
    )
    await workload.stopProducing()
    await this.#comesTo('all records are copied', () => workload.isAllMoved)
    await workload.stopMoving()
    await this.#comesTo('all replicas are in sync', () => this.#checker.isInSync())
    this.#checker.stop()
    await reading
    workload.check()
    await this.#checker.compareReplicas()
    await this.#checkCommitted()
    return { faults: this.#nemesis.faults.length, progress: workload.progress }
  }

  async #comesTo(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    this.#cluster.tell(`waits until ${what}`)
    const hasCome = await until(condition, what, RECOVERY_MS).catch(() => false)
    assertInvariant(
      'the cluster recovers',
      hasCome,
      () => `${what}: no; ${this.#workload.describe()}`,
    )
  }

  /** Consumers of committed records are given each order once, in order. */
  async #checkCommitted(): Promise<void> {
    for await (const [partition, values] of this.#checker.committed(INVOICES)) {
      const counts = new Map<string, number>()
      for (const value of values) {
        const [source = '', offset] = value.split(' ')
        const count = counts.get(source) ?? 0
        assertInvariant(
          'committed transactions are read whole and once',
          Number(offset) === count,
          () => `${value} comes after ${count} records of ${source} in ${partition}`,
        )
        counts.set(source, count + 1)
      }
    }
  }
}
