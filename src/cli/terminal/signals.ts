import type { Logger } from '../../env/logger.js'
import { memoryInUse } from '../../env/net/host.js'
import { HAS_SIGNALS, SAME_SIGNAL_MS } from '../../env/process/processes.js'
import { systemClock } from '../../env/time/clock.js'
import { isOnTerminal } from './terminal.js'

/** Shell convention: 128 plus the signal number. SIGBREAK is Ctrl-Break on Windows. */
const EXIT_CODES = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143, SIGBREAK: 149 } as const
type Signal = keyof typeof EXIT_CODES

/** A broker's signal handling. As in Apache Kafka, the first signal starts a clean shutdown. */
export class Signals {
  /** Resolves to the exit code when a stop signal arrives. */
  readonly stopped: Promise<number>
  /** Until this is set, a signal exits the process immediately. */
  isReady = false
  #stoppedMs: number | undefined
  #stop: (exitCode: number) => void = () => {}

  constructor(private readonly logger: Logger) {
    this.stopped = new Promise((resolve) => {
      this.#stop = resolve
    })
    for (const name of Object.keys(EXIT_CODES) as Signal[]) {
      process.on(name, () => this.#received(name))
    }
    process.on('SIGQUIT', () => logger.info(memoryInUse(), 'the broker is running'))
  }

  #received(name: Signal): void {
    // SIGHUP means that the terminal closed. nohup would ignore it, but Node resets the disposition.
    if (name === 'SIGHUP' && !isOnTerminal()) return
    if (!this.isReady) exitProcess(EXIT_CODES[name])
    const nowMs = systemClock.monotonicMs()
    if (this.#stoppedMs === undefined) {
      this.#stoppedMs = nowMs
      this.logger.info({ signal: name }, 'stopping')
      this.#stop(EXIT_CODES[name])
    } else if (nowMs - this.#stoppedMs > SAME_SIGNAL_MS) {
      // A second signal forces the exit. The next start recovers as after a crash.
      exitProcess(EXIT_CODES[name])
    }
  }
}

/** Calls the listener on the first SIGINT or SIGTERM. A later one exits the process. */
export function onStopSignal(listener: (exitCode: number) => void): void {
  let stoppedMs: number | undefined
  for (const name of ['SIGINT', 'SIGTERM'] as const) {
    process.on(name, () => {
      stoppedMs ??= systemClock.monotonicMs()
      if (systemClock.monotonicMs() - stoppedMs > SAME_SIGNAL_MS) process.exit(EXIT_CODES[name])
      listener(EXIT_CODES[name])
    })
  }
}

/**
 * Exits the process. If the terminal has closed, Node would fail to reset it and dump core, so SIGHUP is
 * raised again with its default action instead.
 */
export function exitProcess(exitCode: number): never {
  if (exitCode === EXIT_CODES.SIGHUP && HAS_SIGNALS) {
    process.removeAllListeners('SIGHUP')
    process.kill(process.pid, 'SIGHUP')
  }
  process.exit(exitCode)
}
