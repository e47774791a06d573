import { type ChildProcess, spawn } from 'node:child_process'
import fs from 'node:fs'
import { join, resolve } from 'node:path'
import { createInterface } from 'node:readline'
import { directoryWith, type Files } from '../../support/files.ts'
import { MAIN } from '../../support/samsa-command.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { CALLERS, type Situation } from './situations.ts'

/** `SIGNAL_TEST_MAIN` selects another build, such as that of a release. */
export const SAMSA = [process.execPath, process.env.SIGNAL_TEST_MAIN ?? MAIN]
export const python = (name: string) => ['python3', '-S', resolve('test/e2e/signals', name)]

/** A command under its caller, as the job of a shell. */
export class Job {
  readonly directory: string
  /** The exit code or the signal of the job's first process. */
  end: number | string | undefined
  #output = ''
  #pid: number | undefined
  #acknowledged = 0
  readonly #shell: ChildProcess
  private readonly situation: Situation

  constructor(t: Teardown, situation: Situation, command: string[], files: Files = {}) {
    this.situation = situation
    const called = CALLERS[situation.caller](command)
    const directory = directoryWith(t, { ...called.files, ...files })
    this.directory = directory
    const [program, ...args] = python('job.py')
    const mode = situation.hasTerminal ? 'terminal' : 'pipe'
    this.#shell = spawn(program!, [...args, mode, ...called.command], {
      cwd: directory,
      env: { ...process.env, XDG_STATE_HOME: directory, TMPDIR: directory },
      detached: true,
    })
    this.#shell.stdout!.on('data', (text) => {
      this.#output += text
    })
    createInterface(this.#shell.stderr!).on('line', (line) => {
      const { pid, end, done } = JSON.parse(line)
      this.#pid ??= pid
      // make 4.3 exits with 2 instead of ending by a signal, if its child ends at the same moment.
      this.end ??= situation.caller === 'make' && end === 2 ? situation.signal : end
      if (done) this.#acknowledged++
    })
    t.teardown(() => this.#kill())
  }

  /** The text on stdout and stderr. */
  get output(): string {
    return this.#output + this.read('nohup.out')
  }

  get hasContinued(): boolean {
    return fs.existsSync(join(this.directory, 'continued'))
  }

  /** The pids of the job's processes, including those that have left its group. */
  get processes(): string[] {
    const marker = `SIGNAL_TEST_JOB=${this.directory}\0`
    const pids = fs.readdirSync('/proc').filter((name) => /^\d+$/.test(name))
    return pids.filter((pid) => readOrEmpty(`/proc/${pid}/environ`).includes(marker))
  }

  read(name: string): string {
    return readOrEmpty(join(this.directory, name))
  }

  /** Sends the situation's signals, and waits until the processes have reacted to each. */
  async interrupt(): Promise<void> {
    const { signal, target, times } = this.situation
    const pid = await until(() => this.#pid, 'the job to start')
    await this.settle()
    for (let sent = 0; sent < times; sent++) {
      if (target === 'terminal') await this.#tellShell(signal === 'SIGINT' ? 'C' : 'H')
      else process.kill(target === 'group' ? -pid : pid, signal)
      await this.settle()
    }
  }

  signalGroup(signal: NodeJS.Signals): void {
    process.kill(-this.#pid!, signal)
  }

  /** Waits until every thread sleeps in several samples in a row, and the shell has reported everything. */
  async settle(): Promise<void> {
    let samples = 0
    await until(() => {
      const pids = [`${this.#shell.pid}`, ...this.processes]
      samples = pids.every(isAsleep) ? samples + 1 : 0
      return samples === 3
    }, 'the processes to sleep')
    await this.#tellShell(' ')
  }

  async ended(): Promise<void> {
    await until(
      () => this.end !== undefined && this.processes.length === 0,
      'the job to end',
    ).catch((cause) => {
      const left = this.processes.map((pid) => readOrEmpty(`/proc/${pid}/cmdline`))
      throw new Error(`processes remain: ${JSON.stringify(left)}\n${this.output}`, { cause })
    })
    await this.settle()
  }

  async #tellShell(command: string): Promise<void> {
    const before = this.#acknowledged
    this.#shell.stdin!.write(command)
    await until(() => this.#acknowledged > before, 'the shell')
  }

  async #kill(): Promise<void> {
    await until(() => {
      const pids = this.processes
      for (const pid of pids) killIfRunning(Number(pid))
      return pids.length === 0
    }, 'the killed processes to exit')
    this.#shell.kill('SIGKILL')
  }
}

function isAsleep(pid: string): boolean {
  try {
    const threads = fs.readdirSync(`/proc/${pid}/task`)
    return threads.every((id) => /\) S /.test(readOrEmpty(`/proc/${pid}/task/${id}/stat`)))
  } catch {
    return false
  }
}

function killIfRunning(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL')
  } catch {
    // It has exited.
  }
}

function readOrEmpty(path: string): string {
  try {
    return fs.readFileSync(path, 'utf8')
  } catch {
    return ''
  }
}
