import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { Teardown } from '../../support/teardown.ts'

/** The result of a command. */
export interface CommandResult {
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
}

const REPEATER = fileURLToPath(new URL('./repeater.ts', import.meta.url))

/**
 * Runs many commands, one after the other, in one process, because starting a process costs more than most
 * commands. Use `samsa` to test that a process exits correctly.
 */
export class CommandLine {
  readonly #process: ChildProcess
  #last: Promise<unknown> = Promise.resolve()

  /** @param environment variables added to those of this process */
  constructor(t: Teardown, directory: string, environment: Readonly<Record<string, string>> = {}) {
    const env = { ...process.env, ...environment }
    this.#process = fork(REPEATER, { cwd: directory, env })
    // Windows cannot remove the working directory of a running process.
    t.teardown(() => this.#process.kill('SIGKILL') && once(this.#process, 'exit'))
  }

  run(...args: string[]): Promise<CommandResult> {
    const ended = this.#last.then(() => this.#run(args))
    this.#last = ended.catch(() => {})
    return ended
  }

  #run(args: readonly string[]): Promise<CommandResult> {
    return new Promise((resolve, reject) => {
      const died = () => reject(new Error(`the process of samsa ${args.join(' ')} ended`))
      this.#process.once('exit', died)
      this.#process.once('message', (ended: CommandResult) => {
        this.#process.off('exit', died)
        resolve(ended)
      })
      this.#process.send(args)
    })
  }
}
