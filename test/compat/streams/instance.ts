import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { kill, startJava } from '../../support/clients/java.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const SETTLE_TIMEOUT_MS = 90_000

export interface Application {
  readonly classes: string
  readonly bootstrap: string
  /** The application id, group id and topic prefix. */
  readonly name: string
}

/** A Shop.java process. Its state directory survives restarts. */
export class Instance {
  /** Tasks that it has, as `SUBTOPOLOGY_PARTITION`. */
  active: readonly string[] = []
  standby: readonly string[] = []
  readonly #directory: string
  #child!: ChildProcess
  private readonly t: Teardown
  private readonly of: Application
  readonly name: string

  constructor(t: Teardown, of: Application, name: string) {
    this.t = t
    this.of = of
    this.name = name
    this.#directory = temporaryDirectory(t)
    this.start()
  }

  start(): void {
    const { classes, bootstrap, name } = this.of
    this.#child = startJava(this.t, classes, 'Shop', [bootstrap, name, this.#directory])
    createInterface({ input: this.#child.stdout! }).on('line', (line) => this.#onLine(line))
  }

  #onLine(line: string): void {
    const [what, ...rest] = line.split(' ').filter((word) => word !== '')
    if (what === 'active') this.active = rest
    if (what === 'standby') this.standby = rest
  }

  /** Throws if the process has exited. */
  check(): void {
    const { exitCode, signalCode } = this.#child
    if (exitCode === null && signalCode === null) return
    throw new Error(`${this.name} has exited with ${exitCode ?? signalCode}`)
  }

  /** Shuts down cleanly and leaves the group. */
  async leave(): Promise<void> {
    this.check()
    const gone = once(this.#child, 'exit')
    this.#child.stdin!.end()
    await gone
    this.#clearTasks()
  }

  /** Kills the process without leaving the group. */
  async crash(): Promise<void> {
    await kill(this.#child)
    this.#clearTasks()
  }

  #clearTasks(): void {
    this.active = []
    this.standby = []
  }
}

/** Waits until each task has one owner, no instance is idle, and the standbys are assigned. */
export async function waitForAssignment(
  instances: readonly Instance[],
  tasks: number,
  standbys: number,
): Promise<void> {
  const isShared = () => {
    for (const each of instances) each.check()
    const active = instances.flatMap((each) => each.active)
    const standby = instances.flatMap((each) => each.standby)
    return (
      active.length === tasks &&
      new Set(active).size === tasks &&
      standby.length === (instances.length > 1 ? standbys : 0) &&
      instances.every((each) => each.active.length > 0)
    )
  }
  const state = () => instances.map((it) => `${it.name}: ${it.active} (${it.standby})`).join('; ')
  await until(isShared, 'a stable assignment', SETTLE_TIMEOUT_MS).catch((error) => {
    throw new Error(`${error.message}: ${state()}`)
  })
}
