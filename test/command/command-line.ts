import { type ChildProcess, fork } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { Teardown } from '../support/teardown.js'

/** What a command has come to. */
export interface Ended {
  readonly exitCode: number
  readonly stdout: string
  readonly stderr: string
}

const REPEATER = fileURLToPath(new URL('./repeater.js', import.meta.url))

/**
 * Runs the command again and again, to its end each time, in one process: to start one costs more
 * than most commands do. That a process of its own ends as it should is for `samsa` to show.
 */
export class CommandLine {
  readonly #process: ChildProcess
  #last: Promise<unknown> = Promise.resolve()

  /** @param environment beside that of this process */
  constructor(t: Teardown, directory: string, environment: Readonly<Record<string, string>> = {}) {
    const env = { ...process.env, ...environment }
    this.#process = fork(REPEATER, { cwd: directory, env })
    t.teardown(() => this.#process.kill('SIGKILL'))
  }

  run(...args: string[]): Promise<Ended> {
    const ended = this.#last.then(() => this.#run(args))
    this.#last = ended.catch(() => {})
    return ended
  }

  #run(args: readonly string[]): Promise<Ended> {
    return new Promise((resolve, reject) => {
      const died = () => reject(new Error(`the process of samsa ${args.join(' ')} ended`))
      this.#process.once('exit', died)
      this.#process.once('message', (ended: Ended) => {
        this.#process.off('exit', died)
        resolve(ended)
      })
      this.#process.send(args)
    })
  }
}
