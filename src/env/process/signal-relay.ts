import { type ChildProcess, spawn } from 'node:child_process'
import type { Clock } from '../time/clock.ts'
import { signalGroup } from './process-tree.ts'
import { HAS_SIGNALS } from './processes.ts'
import {
  childIgnoresHangup,
  noteRelayedSignal,
  RELAYED_SIGNALS,
  relaySignals,
  SAME_SIGNAL_MS,
} from './signals.ts'

/** The probe's exit code is this number plus the index of its signal in `RELAYED_SIGNALS`. */
const FIRST_EXIT_CODE = 100

function probeScript(): string {
  const traps = RELAYED_SIGNALS.map((signal, i) => {
    const action = signal === 'SIGHUP' && childIgnoresHangup() ? '' : `exit ${FIRST_EXIT_CODE + i}`
    return `trap '${action}' ${signal.slice('SIG'.length)}`
  })
  return [...traps, 'while read -r _; do echo; done'].join('; ')
}

/**
 * A process in this process group, which exits on a signal. Node does not report a signal's target, but
 * one that the probe has survived was sent to this process alone.
 */
class GroupProbe {
  readonly #process = spawn('/bin/sh', ['-c', probeScript()], { stdio: ['pipe', 'pipe', 'ignore'] })
  readonly #ended = new Promise<NodeJS.Signals | undefined>((resolve) => {
    this.#process.on('exit', (code, signal) =>
      resolve(signal ?? RELAYED_SIGNALS[code! - FIRST_EXIT_CODE]),
    )
    // Without a shell, every signal is forwarded.
    this.#process.on('error', () => resolve(undefined))
    this.#process.stdin.on('error', () => {})
  })

  receivedSignal(): Promise<NodeJS.Signals | undefined> {
    const responded = new Promise<undefined>((resolve) => {
      this.#process.stdout.once('data', () => resolve(undefined))
    })
    this.#process.stdin.write('\n')
    return Promise.race([this.#ended, responded])
  }

  async close(): Promise<void> {
    this.#process.stdin.destroy()
    await this.#ended
  }
}

/** A signal that has requested the end of the child. */
export interface Interruption {
  readonly signal: NodeJS.Signals
  /** Whether the child's whole process group has received it, and not only the child. */
  readonly reachedGroup: boolean
  /** The monotonic time at which it was relayed. */
  readonly timeMs: number
}

/**
 * Makes a child receive each signal once, as if it were in the place of this process. Many test runners skip their
 * cleanup after a second Ctrl-C. From its creation, these signals no longer stop this process.
 */
export class SignalRelay {
  target: ChildProcess | undefined
  #interruption: Interruption | undefined
  #probe = HAS_SIGNALS ? new GroupProbe() : undefined
  #pending = Promise.resolve()
  /** The time at which the whole group last received each signal. */
  readonly #groupSignalMs = new Map<NodeJS.Signals, number>()
  readonly #endRelay = relaySignals((signal) => {
    this.#pending = this.#pending.then(() => this.#forward(signal))
  })
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  async lastInterruption(): Promise<Interruption | undefined> {
    // Node can report the child's exit before the signal that has caused it.
    this.#pending = this.#pending.then(async () => {
      const signal = await this.#probe?.receivedSignal()
      if (signal === undefined) return
      noteRelayedSignal(signal)
      this.#record(signal, true)
    })
    await this.#pending
    return this.#interruption
  }

  /** Tests whether a further interruption has followed, which is not a copy of the same signal. */
  isRepeated({ timeMs }: Interruption): boolean {
    return this.#interruption!.timeMs - timeMs > SAME_SIGNAL_MS
  }

  async close(): Promise<void> {
    this.#endRelay()
    await this.#pending
    await this.#probe?.close()
  }

  async #forward(signal: NodeJS.Signals): Promise<void> {
    const nowMs = this.clock.monotonicMs()
    const wasSentToGroup =
      this.#probe === undefined || (await this.#probe.receivedSignal()) !== undefined
    if (wasSentToGroup) {
      this.#groupSignalMs.set(signal, nowMs)
      this.#probe &&= new GroupProbe()
      // A child that leads its own group, as timeout does, has not received it. Otherwise, no such group exists.
      if (HAS_SIGNALS && this.target?.pid !== undefined) signalGroup(this.target.pid, signal)
    } else {
      const groupMs = this.#groupSignalMs.get(signal)
      if (groupMs !== undefined && nowMs - groupMs <= SAME_SIGNAL_MS) return
      this.target?.kill(signal)
    }
    this.#record(signal, wasSentToGroup)
  }

  #record(signal: NodeJS.Signals, reachedGroup: boolean): void {
    if (signal.startsWith('SIGUSR')) return
    this.#interruption = { signal, reachedGroup, timeMs: this.clock.monotonicMs() }
  }
}
