import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import fs from 'node:fs'
import type { Clock, Timer } from '../time/clock.ts'

/** Interval between two searches for descendants that have left the process group, in ms. */
const SCAN_MS = 100
/** Maximum wait for the remaining output after a kill, in ms. */
const DRAIN_MS = 1000

/** A shell command, or a program and its arguments. */
export type Command = string | readonly string[]

export interface ProcessTreeOptions {
  /** Added to this process's environment; an undefined value removes a variable. */
  readonly environment: Readonly<Record<string, string | undefined>>
  readonly cwd?: string | undefined
  readonly clock: Clock
  /** Receives stdout and stderr. */
  readonly onOutput: (text: string) => void
}

/** A command and all processes that it starts. They are also killed if this process dies. */
export interface ProcessTree {
  /** Resolves with the command's exit code, or the name of the signal that ended it. */
  readonly exited: Promise<number | string>
  /** Kills all processes without a chance to clean up. Safe to call more than once. */
  kill(): Promise<void>
  /** Sends SIGTERM to the process group, and resolves when its processes have closed their output. Not for Windows. */
  terminate(): Promise<void>
}

interface Launched {
  readonly child: ChildProcess
  readonly killAll: () => unknown
}

export function startProcessTree(command: Command, options: ProcessTreeOptions): ProcessTree {
  const { clock, onOutput } = options
  const launch = process.platform === 'win32' ? launchOnWindows : launchOnPosix
  const { child, killAll } = launch(command, options)
  for (const stream of [child.stdout, child.stderr])
    stream?.setEncoding('utf8').on('data', onOutput)
  const exited = new Promise<number | string>((resolve) => {
    child.on('exit', (code, signal) => resolve(code ?? signal!))
    child.on('error', (error: NodeJS.ErrnoException) => {
      onOutput(`${error.message}\n`)
      resolve(error.code ?? 'error')
    })
  })
  const closed = ended(child, 'close')
  let killing: Promise<void> | undefined
  const kill = async (): Promise<void> => {
    if (child.pid !== undefined) await killAll()
    // A process that has escaped may still hold the pipes.
    const timer = clock.after(DRAIN_MS, () => {
      for (const stream of child.stdio) stream?.destroy()
    })
    await closed
    timer.cancel()
  }
  // A shell exits immediately, while the program that it started is still shutting down.
  const silent = [child.stdout, child.stderr].map(
    (stream) => stream && new Promise((resolve) => stream.on('close', resolve)),
  )
  const terminate = async (): Promise<void> => {
    if (child.pid !== undefined && killing === undefined) signalGroup(child.pid, 'SIGTERM')
    await Promise.all([exited, ...silent])
  }
  return { exited, terminate, kill: () => (killing ??= kill()) }
}

const ended = (child: ChildProcess, event: 'exit' | 'close'): Promise<unknown> =>
  new Promise((resolve) => child.on(event, resolve).on('error', resolve))

/**
 * Starts a watchdog in the command's process group, and then the command. The watchdog kills the
 * group when descriptor 3 closes, which also happens if this process gets SIGKILL.
 */
const WITH_WATCHDOG =
  '( trap "" TERM; (read _ <&3; kill -s KILL 0) >/dev/null 2>&1 & ); exec "$@" 3<&-'

function launchOnPosix(command: Command, options: ProcessTreeOptions): Launched {
  const words = typeof command === 'string' ? ['/bin/sh', '-c', command] : command
  // The name is unique, so that the processes of nested trees have the markers of all of them.
  const marker = `SAMSA_PROCESS_TREE_${randomUUID().replaceAll('-', '')}`
  const child = spawn('/bin/sh', ['-c', WITH_WATCHDOG, 'sh', ...words], {
    cwd: options.cwd,
    env: { ...process.env, ...options.environment, [marker]: '1' },
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  })
  const groups = new Set<number>()
  let timer: Timer | undefined
  const scan = (): void => {
    // The id of a group that has ended may be reused.
    for (const group of groups) if (!signalGroup(group, 0)) groups.delete(group)
    const isRunning = child.exitCode === null && child.signalCode === null
    for (const leader of isRunning ? groups : []) addGroupsOfDescendants(leader, groups)
    timer = options.clock.after(SCAN_MS, scan)
  }
  if (child.pid !== undefined) {
    groups.add(child.pid)
    scan()
  }
  const killAll = (): void => {
    timer?.cancel()
    for (const group of groupsWithVariable(marker)) groups.add(group)
    // Stopped processes can neither start others nor react to the death of their relatives.
    for (const group of groups) {
      if (signalGroup(group, 'SIGSTOP')) addGroupsOfDescendants(group, groups)
    }
    for (const group of groups) signalGroup(group, 'SIGKILL')
  }
  return { child, killAll }
}

/** @returns false if the group no longer exists, or belongs to another user */
export function signalGroup(group: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-group, signal)
  } catch {
    return false
  }
}

/** Adds the process groups of a process's descendants. Only Linux lists a process's children. */
function addGroupsOfDescendants(pid: number, groups: Set<number>): void {
  const threads = unlessGone(() => fs.readdirSync(`/proc/${pid}/task`)) ?? []
  for (const thread of threads) {
    for (const child of readProc(`${pid}/task/${thread}/children`).match(/\d+/g) ?? []) {
      const group = groupOf(child)
      if (group > 1) groups.add(group)
      addGroupsOfDescendants(Number(child), groups)
    }
  }
}

/** Finds daemons, which have left both their parent and its group, but inherit the environment. Linux only. */
function groupsWithVariable(name: string): number[] {
  return (unlessGone(() => fs.readdirSync('/proc')) ?? [])
    .filter((pid) => /^\d+$/.test(pid) && readProc(`${pid}/environ`).includes(`${name}=`))
    .map(groupOf)
    .filter((group) => group > 1)
}

/** Returns the id of a process's group, or NaN if the process has exited. */
const groupOf = (pid: string): number =>
  Number(/\) \S \d+ (\d+) [^)]*$/.exec(readProc(`${pid}/stat`))?.[1])

const readProc = (path: string): string =>
  unlessGone(() => fs.readFileSync(`/proc/${path}`, 'latin1')) ?? ''

function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}

/**
 * Windows has no process groups, and `taskkill /T` needs a living root. A process keeps its parent's
 * id after the parent has exited, so the watchdog can still find it. Creation times exclude reused ids.
 */
const windowsWatchdog = (pid: number, startedMs: number): string => `
if ([Console]::In.ReadToEnd()) { exit }
$all = Get-CimInstance Win32_Process
function Stop-Children($id, $since) {
  foreach ($each in $all) {
    if ($each.ParentProcessId -ne $id -or $each.CreationDate -lt $since) { continue }
    Stop-Process -Id $each.ProcessId -Force -ErrorAction SilentlyContinue
    Stop-Children $each.ProcessId $each.CreationDate
  }
}
$started = [DateTimeOffset]::FromUnixTimeMilliseconds(${startedMs}).LocalDateTime
$reused = $all | Where-Object { $_.ProcessId -eq ${pid} -and $_.CreationDate -gt $started.AddSeconds(2) }
if (-not $reused) { Stop-Children ${pid} $started }`

/**
 * Starts a process that kills the descendants of `pid` if its input ends without any text.
 * @param startedMs the wall time just before `pid` started
 */
export function startWindowsWatchdog(pid: number, startedMs: number): ChildProcess {
  const source = windowsWatchdog(pid, startedMs - SCAN_MS)
  const script = Buffer.from(source, 'utf16le').toString('base64')
  // Node's own children die with it. The shell's child survives, and then reads the end of its input.
  return spawn(`powershell -NoProfile -NonInteractive -EncodedCommand ${script}`, {
    shell: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    windowsHide: true,
  })
}

function launchOnWindows(command: Command, options: ProcessTreeOptions): Launched {
  const startedMs = options.clock.now()
  // Programs such as npm are batch files, which only the shell can start.
  const child = spawn(typeof command === 'string' ? command : shellLine(command), {
    cwd: options.cwd,
    env: { ...process.env, ...options.environment },
    shell: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    windowsHide: true,
  })
  if (child.pid === undefined) return { child, killAll: () => {} }
  const watchdog = startWindowsWatchdog(child.pid, startedMs)
  const swept = ended(watchdog, 'exit')
  const killAll = async (): Promise<void> => {
    if (child.exitCode === null) {
      const args = ['/PID', `${child.pid}`, '/T', '/F']
      await ended(spawn('taskkill', args, { stdio: 'ignore', windowsHide: true }), 'exit')
      child.kill()
    }
    watchdog.stdin!.destroy()
    await swept
  }
  return { child, killAll }
}

/** Quotes words for this system's shell. */
export function shellLine(words: readonly string[]): string {
  const quote =
    process.platform === 'win32'
      ? (word: string) => `"${word.replace(/(\\*)("|$)/g, '$1$1$2$2')}"`
      : (word: string) => `'${word.replaceAll("'", "'\\''")}'`
  return words.map((word) => (/^[\w@+:,./-]+$/.test(word) ? word : quote(word))).join(' ')
}
