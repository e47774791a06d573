import type { ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { kill, startJava } from '../../support/clients/java.js'
import { type Teardown, temporaryDirectory } from '../../support/teardown.js'
import { until } from '../../support/until.js'

const SETTLE_TIMEOUT_MS = 90_000

/** What instances are of, and where. */
export interface Application {
  readonly classes: string
  readonly bootstrap: string
  /** Of the application, and so of its group; its topics begin with it. */
  readonly name: string
}

/** An instance of Shop.java in a process of its own. What it keeps on its disk outlives the process. */
export class Instance {
  /** Tasks that it has, as `SUBTOPOLOGY_PARTITION`. */
  active: readonly string[] = []
  standby: readonly string[] = []
  readonly #directory: string
  #child!: ChildProcess

  constructor(
    private readonly t: Teardown,
    private readonly of: Application,
    readonly name: string,
  ) {
    this.#directory = temporaryDirectory(t)
    this.start()
  }

  start(): void {
    const { classes, bootstrap, name } = this.of
    this.#child = startJava(this.t, classes, 'Shop', [bootstrap, name, this.#directory])
    createInterface({ input: this.#child.stdout! }).on('line', (line) => this.#heard(line))
  }

  #heard(line: string): void {
    const [what, ...rest] = line.split(' ').filter((word) => word !== '')
    if (what === 'active') this.active = rest
    if (what === 'standby') this.standby = rest
  }

  /** Throws if it has ended by itself. */
  check(): void {
    const { exitCode, signalCode } = this.#child
    if (exitCode === null && signalCode === null) return
    throw new Error(`${this.name} has ended with ${exitCode ?? signalCode}`)
  }

  /** Commits what it has done, leaves the group and ends. */
  async leave(): Promise<void> {
    this.check()
    const gone = once(this.#child, 'exit')
    this.#child.stdin!.end()
    await gone
    this.#forget()
  }

  /** Ends without a word. */
  async crash(): Promise<void> {
    await kill(this.#child)
    this.#forget()
  }

  #forget(): void {
    this.active = []
    this.standby = []
  }
}

/** Waits until each of so many tasks has one owner, and each instance some, and a standby if it keeps something. */
export async function settled(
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
  await until(isShared, 'shares', SETTLE_TIMEOUT_MS).catch((error) => {
    throw new Error(`${error.message}: ${state()}`)
  })
}
