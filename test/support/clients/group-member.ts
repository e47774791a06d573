import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import type { Teardown } from '../teardown.ts'
import { kill } from './java.ts'

const LEAVE_TIMEOUT_MS = 30_000

/** The command that runs a client as a group member. */
export interface MemberCommand {
  readonly command: string
  readonly args: readonly string[]
  /** The signal that makes the member leave (default: it leaves when stdin closes). */
  readonly leavesOn?: NodeJS.Signals
}

const REBALANCED = /^% Group .* rebalanced \(memberid .*\): (assigned|revoked): (.*)$/

/**
 * A group member in a child process. The program prints `assigned 0 1 2` when its assignment
 * changes and `read VALUE` for each record. kcat reports assignments in its own format.
 */
export class Member {
  /** The currently assigned partitions. */
  assigned: readonly number[] = []
  readonly read: string[] = []
  readonly #child: ChildProcess
  #diagnostics = ''
  readonly name: string
  readonly kind: MemberCommand

  constructor(t: Teardown, name: string, kind: MemberCommand) {
    this.name = name
    this.kind = kind
    this.#child = spawn(kind.command, kind.args, { stdio: ['pipe', 'pipe', 'pipe'] })
    this.#child.stdin!.on('error', () => {})
    createInterface({ input: this.#child.stdout! }).on('line', (line) => this.#onLine(line))
    createInterface({ input: this.#child.stderr! }).on('line', (line) => this.#onLine(line))
    t.teardown(() => kill(this.#child))
  }

  #onLine(line: string): void {
    const [event, ...rest] = line.split(' ').filter((word) => word !== '')
    const rebalanced = REBALANCED.exec(line)
    if (event === 'read') this.read.push(rest.join(' '))
    else if (event === 'assigned') this.assigned = rest.map(Number)
    else if (rebalanced?.[1] === 'revoked') this.assigned = []
    else if (rebalanced) this.assigned = [...line.matchAll(/\[(\d+)\]/g)].map((it) => Number(it[1]))
    else this.#diagnostics = `${this.#diagnostics}${line}\n`.slice(-2000)
  }

  /** Throws if the process has exited. */
  check(): void {
    const { exitCode, signalCode } = this.#child
    if (exitCode === null && signalCode === null) return
    throw new Error(`${this.name} has exited with ${exitCode ?? signalCode}: ${this.#diagnostics}`)
  }

  /** Leaves the group and waits for the process to exit. */
  async leave(): Promise<void> {
    this.check()
    const exited = once(this.#child, 'exit')
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), LEAVE_TIMEOUT_MS)
    if (this.kind.leavesOn) this.#child.kill(this.kind.leavesOn)
    else this.#child.stdin!.end()
    const [code, signal] = await exited
    clearTimeout(timer)
    this.assigned = []
    if (signal === 'SIGKILL' || (code !== 0 && !this.kind.leavesOn)) {
      throw new Error(`${this.name} exited with ${code ?? signal}: ${this.#diagnostics}`)
    }
  }

  /** Kills the process without leaving the group. */
  async crash(): Promise<void> {
    await kill(this.#child)
    this.assigned = []
  }
}
