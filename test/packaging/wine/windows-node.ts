import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { join } from 'node:path'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

/** Contains node.exe and a script that runs Wine with its own prefix; see scripts/test/tools.ts. */
const WINE_HOME = process.env.SAMSA_TEST_WINE!

/** Windows Node under Wine, whose drive Z: is the root directory. */
export class WindowsNode {
  readonly ended: Promise<number | null>
  readonly #process: ChildProcess
  readonly #outputFile: string

  /** @param directory the working directory, which also receives the state of brokers */
  constructor(t: Teardown, directory: string, args: readonly string[]) {
    // Windows Node cannot write to a Unix pipe.
    this.#outputFile = join(fs.mkdtempSync(join(directory, 'output-')), 'text')
    const output = fs.openSync(this.#outputFile, 'a')
    this.#process = spawn('sh', [join(WINE_HOME, 'wine'), join(WINE_HOME, 'node.exe'), ...args], {
      cwd: directory,
      env: { ...process.env, NODE_OPTIONS: '', XDG_STATE_HOME: directory },
      stdio: ['ignore', output, output],
    })
    fs.closeSync(output)
    this.ended = once(this.#process, 'exit').then(([code]) => code)
    t.teardown(() => this.kill())
  }

  /** The text on stdout and stderr. */
  get output(): string {
    return fs.readFileSync(this.#outputFile, 'utf8')
  }

  /** Waits for a broker's ready line and returns its port. */
  async ready(): Promise<number> {
    const port = await until(
      () => {
        if (this.#process.exitCode !== null && !/is ready/.test(this.output)) {
          throw new Error(`samsa exited: ${this.output}`)
        }
        return /is ready at localhost:(\d+)/.exec(this.output)?.[1]
      },
      'samsa to be ready',
      120_000,
    )
    return Number(port)
  }

  async kill(): Promise<void> {
    this.#process.kill('SIGKILL')
    await this.ended
  }
}
