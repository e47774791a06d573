import { type ChildProcess, spawn } from 'node:child_process'
import type { Clock } from '../time/clock.js'
import { HAS_SIGNALS, SAME_SIGNAL_MS } from './processes.js'

const POSIX_SIGNALS = ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2'] as const
/** Windows sends Ctrl-C and Ctrl-Break to every process of the console. */
const CONSOLE_SIGNALS = ['SIGINT', 'SIGBREAK'] as const
const PROBE_SCRIPT = `trap exit ${POSIX_SIGNALS.join(' ').replaceAll('SIG', '')}; while read -r _; do echo; done`

/**
 * A process in this process group, which exits on a signal. Node does not report a signal's target, but
 * one that the probe has survived was sent to this process alone.
 */
class GroupProbe {
  readonly #process = spawn('/bin/sh', ['-c', PROBE_SCRIPT], { stdio: ['pipe', 'pipe', 'ignore'] })
  readonly #ended = new Promise<boolean>((resolve) => {
    this.#process.on('exit', () => resolve(true))
    // Without a shell, every signal is forwarded.
    this.#process.on('error', () => resolve(false))
    this.#process.stdin.on('error', () => {})
  })

  wasSignalled(): Promise<boolean> {
    const responded = new Promise<boolean>((resolve) => {
      this.#process.stdout.once('data', () => resolve(false))
    })
    this.#process.stdin.write('\n')
    return Promise.race([this.#ended, responded])
  }

  async close(): Promise<void> {
    this.#process.stdin.destroy()
    await this.#ended
  }
}

/**
 * Makes a child in this process group receive each signal once. Many test runners skip their cleanup after
 * a second Ctrl-C. From its creation, these signals no longer stop this process.
 */
export class SignalRelay {
  target: ChildProcess | undefined
  /** Whether a signal has requested the end of the child. */
  wasInterrupted = false
  #probe = HAS_SIGNALS ? new GroupProbe() : undefined
  #pending = Promise.resolve()
  /** The time at which the whole group last received each signal. */
  readonly #groupSignalMs = new Map<NodeJS.Signals, number>()

  constructor(private readonly clock: Clock) {
    for (const name of HAS_SIGNALS ? POSIX_SIGNALS : CONSOLE_SIGNALS) {
      process.on(name, () => {
        this.wasInterrupted ||= !name.startsWith('SIGUSR')
        this.#pending = this.#pending.then(() => this.#forward(name))
      })
    }
  }

  async close(): Promise<void> {
    this.target = undefined
    await this.#pending
    await this.#probe?.close()
  }

  async #forward(name: NodeJS.Signals): Promise<void> {
    const { target } = this
    if (this.#probe === undefined || target === undefined) return
    const nowMs = this.clock.monotonicMs()
    if (await this.#probe.wasSignalled()) {
      this.#groupSignalMs.set(name, nowMs)
      this.#probe = new GroupProbe()
    }
    const groupMs = this.#groupSignalMs.get(name)
    if (groupMs === undefined || nowMs - groupMs > SAME_SIGNAL_MS) target.kill(name)
  }
}
