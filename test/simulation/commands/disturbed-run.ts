import type { FetchRequest } from '../../../src/protocol/schema/fetch.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import type { CommandCluster, RequestHook } from './cluster.ts'
import { CommandProcess, type Sink } from './command-process.ts'
import type { ModelTopic } from './model-topic.ts'

export const EXACT = 'exit code 0 without a warning means exact'
export const REPORTED = 'a failure is reported, and its advice gives the exact result'
export const RESILIENT = 'a short disturbance causes no failure, and every partition advances'
const QUIET = 'a warning has a cause'

/** Prepares a disturbance before the command starts. */
export type Disturbance = (run: DisturbedRun) => void | Promise<void>

/** A command's first attempt, with its disturbances and the outcomes that they justify. */
export class DisturbedRun {
  readonly sink: Sink = {}
  /** The names of the command and of its disturbances. */
  readonly events: string[] = []
  /** Resolves when the command has exited. */
  readonly ended: Promise<void>
  process: CommandProcess | undefined
  /** The way in which records have been removed from the topic during the run. */
  removal: 'deletion' | 'compaction' | 'recreation' | undefined
  /** The offsets of DeleteRecords, by partition. A kill before the next checkpoint restores those records. */
  readonly deletedBefore = new Map<number, number>()
  /** Selects the fetches that show that the command has looked up the offsets of {@link topic}. */
  readsTopic: (request: FetchRequest) => boolean = () => true
  readonly #failures = new Map<string, RegExp>()
  readonly #warnings = new Map<string, RegExp>()
  readonly #triggers: RequestHook[] = []
  readonly #actions: Promise<void>[] = []
  #end = (): void => {}
  readonly cluster: CommandCluster
  readonly topic: ModelTopic
  /** Whether the command must fail if a selected record is missing. */
  readonly requiresWhole

  constructor(cluster: CommandCluster, topic: ModelTopic, requiresWhole = false) {
    this.cluster = cluster
    this.topic = topic
    this.requiresWhole = requiresWhole
    this.ended = new Promise((resolve) => {
      this.#end = resolve
    })
  }

  async addOneOf(table: Readonly<Record<string, Disturbance>>, probability: number): Promise<void> {
    if (!this.cluster.chance(probability)) return
    const [name, prepare] = this.cluster.pick(Object.entries(table))
    this.events.push(name)
    this.cluster.note(`with ${name}`)
    await prepare(this)
  }

  async addEachOf(
    table: Readonly<Record<string, Disturbance>>,
    probability: number,
  ): Promise<void> {
    for (const [name, each] of Object.entries(table)) {
      await this.addOneOf({ [name]: each }, probability)
    }
  }

  /** Allows the command to fail with a message that names this cause. */
  allowFailure(cause: RegExp): void {
    this.#failures.set(cause.source, cause)
  }

  allowWarning(warning: RegExp): void {
    this.#warnings.set(warning.source, warning)
  }

  /** Allows a report of missing records, which is a failure if the command requires the whole selection. */
  allowLoss(report: RegExp): void {
    if (!this.requiresWhole) this.allowWarning(report)
    else this.allowFailure(new RegExp(`the selection is incomplete: .*${report.source}`))
  }

  intercept(hook: RequestHook): void {
    this.cluster.hooks.add(hook)
  }

  /** Starts an action while one of the command's first requests is in flight. */
  atRandomRequest(description: string, action: () => Promise<void>): void {
    let remaining = this.cluster.random.int(this.cluster.pick([4, 40]))
    this.#trigger(() => {
      if (remaining-- === 0) void this.#act(description, action)
    })
  }

  /** Starts an action at one of the first fetches, which may wait for it. */
  afterSelection(description: string, action: () => Promise<void>): void {
    const { cluster } = this
    let remaining = cluster.random.int(3)
    this.#trigger((api, { request }, proceed) => {
      if (api !== 'Fetch' || !this.readsTopic(request as FetchRequest)) return undefined
      if (remaining-- !== 0) return undefined
      const done = this.#act(description, action)
      return Promise.race([done, cluster.sleep(cluster.pick([0, 3000]))]).then(() => proceed())
    })
  }

  async start(args: readonly string[], stdin?: string): Promise<CommandProcess> {
    // Configs and transaction markers reach every broker.
    await this.cluster.sleep(200)
    this.process = new CommandProcess(this.cluster, args, this.sink, stdin)
    this.process.exited.then(this.#end, this.#end)
    return this.process
  }

  /** Waits for the actions that have started, and prevents the others. */
  async finishActions(): Promise<void> {
    for (const trigger of this.#triggers) this.cluster.hooks.delete(trigger)
    await Promise.all(this.#actions)
  }

  /** Waits for the command, and then until the cluster is healthy. */
  async finish(): Promise<void> {
    await this.process!.exited
    this.cluster.hooks.clear()
    await this.finishActions()
    await this.cluster.sleep(this.#actions.length > 0 ? 5000 : 500)
  }

  /** Checks that a disturbance justifies the exit code and every line on stderr. */
  checkMessages(
    { exitCode, stderr }: Pick<CommandProcess, 'exitCode' | 'stderr'>,
    successCodes = [0],
  ): void {
    const lines = stderr.split('\n').filter((line) => line.startsWith('samsa: '))
    const accepted = [...this.#warnings.values()]
    if (!successCodes.includes(exitCode!)) {
      const error = lines.pop() ?? ''
      const causes = [...this.#failures.values()]
      assertInvariant(RESILIENT, causes.length > 0, () => error)
      const isNamed = causes.some((cause) => cause.test(error))
      assertInvariant(REPORTED, isNamed, () => `the cause is not named: ${error}`)
      // A failed read can be followed by a failed commit.
      accepted.push(...causes)
    }
    for (const line of lines) {
      const hasCause = accepted.some((pattern) => pattern.test(line))
      assertInvariant(QUIET, hasCause, () => line)
    }
  }

  #trigger(hook: RequestHook): void {
    this.#triggers.push(hook)
    this.intercept(hook)
  }

  #act(description: string, action: () => Promise<void>): Promise<void> {
    this.cluster.note(description)
    const done = this.cluster.sleep(0).then(action)
    this.#actions.push(done)
    return done.catch(() => {})
  }
}
