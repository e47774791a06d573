import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { basename, delimiter, extname, resolve } from 'node:path'
import { namedPathType } from '../disk/host-files.ts'
import { randomUuid, systemRandom } from '../random.ts'
import type { Clock } from '../time/clock.ts'
import { endLeftovers } from './leftover-processes.ts'
import { type ProcessTreeOptions, shellLine, startWindowsWatchdog } from './process-tree.ts'
import { SignalRelay } from './signal-relay.ts'
import { childIgnoresHangup, type ExitStatus } from './signals.ts'

const IS_WINDOWS = process.platform === 'win32'
/** Identifies the descendants of one command. */
const RUN_VARIABLE = 'SAMSA_EXEC_ID'
const WINDOWS_EXTENSIONS = ['.com', '.exe', '.bat', '.cmd']

/**
 * Kills a process and its descendants if the input ends without a line. Their process group is killed only if
 * the process leads it, because ours can include the caller's shell. A stopped process cannot start further ones.
 */
const WATCHDOG_SCRIPT = `kill_tree() {
  kill -s STOP "$1" || return
  for child in $(cat /proc/"$1"/task/*/children || pgrep -P "$1"); do kill_tree "$child"; done
  kill -s KILL "$1"
}
read -r _ || { kill_tree "$1"; kill -s KILL -- "-$1"; }`

export interface ForegroundResult {
  readonly status: ExitStatus
  /** Whether the command has received a signal that requested its end. */
  readonly wasInterrupted: boolean
}

export interface ForegroundOptions {
  readonly environment: ProcessTreeOptions['environment']
  readonly clock: Clock
  /** Sends SIGTERM to the command when it resolves. */
  readonly stopRequested: Promise<void> | undefined
}

/** A command cannot be started. */
export class SpawnError extends Error {
  /** As in a shell: 127 if the program does not exist, and otherwise 126. */
  readonly exitCode: number

  constructor(program: string, cause: NodeJS.ErrnoException) {
    const reasons: Record<string, string> = {
      ENOENT: /[ =]/.test(program)
        ? `command not found; for shell syntax, use ${IS_WINDOWS ? 'cmd /c' : 'sh -c'}`
        : 'command not found',
      EACCES: 'permission denied',
    }
    super(`cannot run ${program}: ${reasons[cause.code ?? ''] ?? cause.message}`, { cause })
    this.exitCode = cause.code === 'ENOENT' ? 127 : 126
  }
}

/**
 * Runs a program with this process's input, output, terminal and signals. It is killed if this process dies.
 * @throws SpawnError
 */
export async function runInForeground(
  [program = '', ...args]: readonly string[],
  { environment, clock, stopRequested }: ForegroundOptions,
): Promise<ForegroundResult> {
  const runId = randomUuid(systemRandom)
  const variables = mergeEnvironment({ ...environment, [RUN_VARIABLE]: runId })
  const relay = new SignalRelay(clock)
  const startedMs = clock.now()
  let child: ChildProcess
  try {
    child = spawnProgram(program, args, variables)
    await once(child, 'spawn')
  } catch (error) {
    await relay.close()
    throw new SpawnError(program, error as Error)
  }
  // A signal can be denied, as for sudo. The command then still runs.
  child.on('error', () => {})
  relay.target = child
  const releaseWatchdog = startWatchdog(child.pid!, startedMs)
  void stopRequested?.then(() => child.kill())
  const status = await new Promise<ExitStatus>((resolve) =>
    child.on('exit', (code, signal) => resolve(code ?? signal!)),
  )
  const interruption = await relay.lastInterruption()
  // npm and make do not pass a signal on to all their descendants, and may not wait for them.
  if (interruption) {
    await endLeftovers({
      commandPid: child.pid!,
      variable: `${RUN_VARIABLE}=${runId}`,
      clock,
      reachedGroup: interruption.reachedGroup,
      isRepeated: () => relay.isRepeated(interruption),
    })
  }
  await Promise.all([relay.close(), releaseWatchdog()])
  return { status, wasInterrupted: interruption !== undefined }
}

function mergeEnvironment(added: ForegroundOptions['environment']): NodeJS.ProcessEnv {
  const normalize = (name: string): string => (IS_WINDOWS ? name.toUpperCase() : name)
  const replaced = new Set(Object.keys(added).map(normalize))
  const inherited = Object.entries(process.env).filter(([name]) => !replaced.has(normalize(name)))
  return { ...Object.fromEntries(inherited), ...added }
}

function spawnProgram(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): ChildProcess {
  const batchFile = IS_WINDOWS ? findBatchFile(program) : undefined
  if (needsNohup(program, env)) return spawn('nohup', [program, ...args], { env, stdio: 'inherit' })
  if (batchFile === undefined) return spawn(program, args, { env, stdio: 'inherit' })
  const line = shellLine([batchFile, ...args])
  const isExpanded = (name: string): boolean => line.toUpperCase().includes(`%${name}%`)
  if (/[\r\n]/.test(line) || Object.keys(env).some((name) => isExpanded(name.toUpperCase()))) {
    throw new Error('an argument of a batch file cannot contain a line break or a %VARIABLE%')
  }
  return spawn(line, { env, stdio: 'inherit', shell: true })
}

/**
 * A child of Node cannot inherit an ignored SIGHUP, so nohup restores it. That of macOS fails in some sessions, and a
 * program that cannot run gets samsa's own error.
 */
function needsNohup(program: string, env: NodeJS.ProcessEnv): boolean {
  if (process.platform !== 'linux' || !childIgnoresHangup()) return false
  return isRunnable(program, env) && isRunnable('nohup', env)
}

function isRunnable(program: string, { PATH = '' }: NodeJS.ProcessEnv): boolean {
  const directories = program.includes('/') ? ['.'] : PATH.split(delimiter)
  return directories.some((directory) => {
    try {
      // This throws for a relative path if the working directory was deleted.
      const path = resolve(directory, program)
      fs.accessSync(path, fs.constants.X_OK)
      return fs.statSync(path).isFile()
    } catch {
      return false
    }
  })
}

/** Returns a program's path if it is a batch file, such as npm, which only the shell can start. */
function findBatchFile(program: string): string | undefined {
  const searched = basename(program) === program ? (process.env.PATH ?? '').split(delimiter) : []
  const hasExtension = WINDOWS_EXTENSIONS.includes(extname(program).toLowerCase())
  const names = hasExtension ? [program] : WINDOWS_EXTENSIONS.map((each) => program + each)
  const found = ['.', ...searched]
    .flatMap((directory) => names.map((name) => resolve(directory.replaceAll('"', ''), name)))
    .find((path) => namedPathType(path) === 'file')
  return found !== undefined && /\.(bat|cmd)$/i.test(found) ? found : undefined
}

/** Returns a function that stops the watchdog, and leaves the command's daemons, such as Gradle's, running. */
function startWatchdog(pid: number, startedMs: number): () => Promise<unknown> {
  const watchdog = IS_WINDOWS
    ? startWindowsWatchdog(pid, startedMs)
    : spawn('/bin/sh', ['-c', WATCHDOG_SCRIPT, 'sh', `${pid}`], {
        detached: true,
        stdio: ['pipe', 'ignore', 'ignore'],
      })
  const ended = new Promise((resolve) => watchdog.on('exit', resolve).on('error', resolve))
  const input = watchdog.stdin!.on('error', () => {})
  return () => {
    input.end('released\n')
    return ended
  }
}
