// The policy for signals, and the only module that handles them.
//
// - A stop signal ends a command, after its listeners have had the time to report.
// - A shell continues its script unless the signal itself has ended the command. The signal is therefore raised
//   again, whatever the result of the command was. Only a server exits with a code.
// - A second stop signal ends the process immediately.
// - Node resets the dispositions that it inherits, so it cannot detect nohup. SIGHUP is ignored wherever nohup may
//   be in effect, which is without a terminal. For the command of `samsa exec`, the session must also have a terminal
//   that can close.

import { spawnSync } from 'node:child_process'
import { closeSync, constants, openSync } from 'node:fs'
import { isatty } from 'node:tty'
import { convertProcessSignalToExitCode } from 'node:util'
import type { Logger } from '../logger.ts'
import { memoryInUse } from '../net/host.ts'
import { monotonicMs, setImmediate, setTimeout } from '../time/machine-time.ts'
import { HAS_SIGNALS } from './processes.ts'

/** An exit code, or the signal that ends a process. */
export type ExitStatus = number | NodeJS.Signals

/** Signals within this interval in ms count as one. Ctrl-C reaches a whole group, and npm forwards it again. */
export const SAME_SIGNAL_MS = 1000
/** Time in ms after a stop signal at which the user learns how to force the exit. */
const SLOW_STOP_MS = 3000

/** SIGBREAK is Ctrl-Break on Windows. */
const STOP_SIGNALS: readonly NodeJS.Signals[] = ['SIGHUP', 'SIGINT', 'SIGTERM', 'SIGBREAK']
/** Windows sends Ctrl-C and Ctrl-Break to every process of the console. */
export const RELAYED_SIGNALS: readonly NodeJS.Signals[] = HAS_SIGNALS
  ? ['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2']
  : ['SIGINT', 'SIGBREAK']
/** The signals that end a process without a core dump, and that Node leaves at their default. */
const RAISED_SIGNALS: readonly NodeJS.Signals[] = ['SIGHUP', 'SIGINT', 'SIGKILL', 'SIGTERM']

const [STDIN, STDOUT, STDERR] = [0, 1, 2]

/** Receives 128 plus the number of the signal, which is the exit code that a shell reports. */
type StopListener = (exitCode: number) => void

const handled = new Set<NodeJS.Signals>()
const stopListeners = new Set<StopListener>()
let relay: ((signal: NodeJS.Signals) => void) | undefined
let onSlowStop = (): void => {}
let isServer = false
/** The standard streams that were terminals at the start. One that has closed is no longer recognized. */
let terminals: readonly number[] = []
/** Whether the session had a controlling terminal when a child was first started. */
let hasSessionTerminal: boolean | undefined
/** The signal that has interrupted this process. */
let stopSignal: NodeJS.Signals | undefined
/** The time of that signal, or of the last one that was relayed. */
let stopMs: number | undefined

/**
 * Applies the policy to this process. A library must not call it.
 *
 * @param notifySlowStop called if a command is still running some seconds after a stop signal
 */
export function installSignalPolicy(notifySlowStop: () => void): void {
  onSlowStop = notifySlowStop
  terminals = [STDIN, STDOUT, STDERR].filter(isatty)
  if (ignoresHangup()) handle(['SIGHUP'])
  // Process 1 of a container receives only the signals that it handles.
  if (process.pid === 1) handle(STOP_SIGNALS)
}

/** Tests whether SIGHUP is ignored. A server whose output is redirected outlives the terminal of its input. */
function ignoresHangup(): boolean {
  // The nohup of macOS does not redirect the input.
  const checksInput = !isServer && process.platform === 'linux'
  return !terminals.some((descriptor) => descriptor !== STDIN || checksInput)
}

/**
 * Tests whether SIGHUP is ignored on behalf of a child process. In a session without a terminal, such as a CI job,
 * the signal is never a hangup, and the child's tests may depend on it.
 */
export function childIgnoresHangup(): boolean {
  hasSessionTerminal ??= hasControllingTerminal()
  return hasSessionTerminal && ignoresHangup()
}

function hasControllingTerminal(): boolean {
  try {
    closeSync(openSync('/dev/tty', constants.O_RDONLY | constants.O_NONBLOCK))
    return true
  } catch {
    return false
  }
}

/**
 * Defers the end of the process after a stop signal, until {@link exitProcess} or a second signal.
 *
 * @returns a function that removes the listener
 */
export function onStopSignal(listener: StopListener): () => void {
  handle(STOP_SIGNALS)
  stopListeners.add(listener)
  // A command can have several steps, each with a listener.
  if (stopSignal !== undefined) listener(convertProcessSignalToExitCode(stopSignal))
  return () => stopListeners.delete(listener)
}

/**
 * Passes signals to the listener instead of acting on them, on behalf of a child process.
 *
 * @returns a function that ends the relay. A later stop signal is deferred as by {@link onStopSignal}.
 */
export function relaySignals(listener: (signal: NodeJS.Signals) => void): () => void {
  handle(RELAYED_SIGNALS)
  relay = listener
  return () => {
    relay = undefined
    stopListeners.add(() => {})
  }
}

/** Notes that the child has received a signal, so that this process does not act on its own copy after the relay. */
export function noteRelayedSignal(signal: NodeJS.Signals): void {
  if (STOP_SIGNALS.includes(signal)) stopMs = monotonicMs()
}

/** The signals of a process that serves until it is stopped. As in Apache Kafka, the first starts a clean shutdown. */
export class ServerSignals {
  /** Resolves to the exit code when a stop signal arrives. */
  readonly stopped: Promise<number>
  /** Until this is set, a signal exits the process immediately. */
  isReady = false

  /** @param logger receives the stop signal, and the memory usage on SIGQUIT */
  constructor(logger?: Logger) {
    isServer = true
    this.stopped = new Promise((resolve) => {
      onStopSignal((exitCode) => {
        if (!this.isReady) exitProcess(exitCode)
        logger?.info({ signal: stopSignal }, 'stopping')
        resolve(exitCode)
      })
    })
    if (logger) process.on('SIGQUIT', () => logger.info(memoryInUse(), 'the broker is running'))
  }
}

/** A handler is never removed, because that would lose a signal which Node has not dispatched yet. */
function handle(signals: readonly NodeJS.Signals[]): void {
  for (const signal of signals) {
    if (handled.has(signal)) continue
    handled.add(signal)
    process.on(signal, () => receive(signal))
  }
}

function receive(signal: NodeJS.Signals): void {
  if (signal === 'SIGHUP' && (relay ? childIgnoresHangup() : ignoresHangup())) return
  if (relay !== undefined) {
    noteRelayedSignal(signal)
    relay(signal)
  } else if (STOP_SIGNALS.includes(signal)) {
    stop(signal)
  }
}

function stop(signal: NodeJS.Signals): void {
  const isSecond = stopMs !== undefined
  if (isSecond && monotonicMs() - stopMs! <= SAME_SIGNAL_MS) return
  stopSignal = signal
  stopMs = monotonicMs()
  const exitCode = convertProcessSignalToExitCode(signal)
  if (isSecond || stopListeners.size === 0) exitProcess(exitCode)
  // The signal may also have ended the terminal, or the reader of a pipe.
  process.stderr.on('error', () => {})
  if (!isServer) setTimeout(onSlowStop, SLOW_STOP_MS)
  for (const listener of [...stopListeners]) listener(exitCode)
}

/** Resolves when Node has dispatched the signals that this process has already received. */
export function dispatchPendingSignals(): Promise<void> {
  // Only the second callback is certain to follow a poll for events.
  return new Promise((resolve) => setImmediate(() => setImmediate(() => resolve())))
}

/** Like {@link exitProcess}, but first lets Node dispatch a signal that arrived during synchronous work. */
export function exitAfterPendingSignals(status: ExitStatus): void {
  void dispatchPendingSignals().then(() => exitProcess(status))
}

/** Ends the process with this status, or by the signal that has interrupted it. */
export function exitProcess(status: ExitStatus): never {
  const endsBySignal = !isServer || stopSignal === 'SIGHUP'
  const end = endsBySignal ? (stopSignal ?? status) : status
  if (typeof end !== 'number' && HAS_SIGNALS && RAISED_SIGNALS.includes(end)) raise(end)
  // Node would fail to reset a terminal that has closed, and dump core.
  for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor)
  process.exit(typeof end === 'number' ? end : convertProcessSignalToExitCode(end))
}

/** Returns only in process 1, which a signal without a handler does not affect. */
function raise(signal: NodeJS.Signals): void {
  // Node makes pipes non-blocking, and undoes that when it exits or passes them to a child. Otherwise, the next
  // command of a script could fail with EAGAIN.
  spawnSync('true', { stdio: 'inherit' })
  process.removeAllListeners(signal)
  process.kill(process.pid, signal)
}
