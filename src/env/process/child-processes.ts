import { spawn } from 'node:child_process'
import fs from 'node:fs'
import { createInterface } from 'node:readline'
import { OWNER_ONLY } from '../disk/host-files.ts'
import { HAS_SIGNALS, PARENT_VARIABLE, STOP_ON_EOF_VARIABLE } from './processes.ts'

/** A child process that outlives this one. */
export interface DetachedProcess {
  readonly pid: number
  /** Undefined while the child is running. */
  readonly exitCode: number | null | undefined
  /** Lets this process exit while the child is running. */
  release(): void
}

/**
 * Starts this program again, detached from this process and its terminal.
 *
 * @param args the command-line arguments
 * @param outputFile receives stdout and stderr; it is created readable only by its owner
 * @param environment added to this process's environment
 */
export function startDetached(
  args: readonly string[],
  outputFile: string,
  environment: Readonly<Record<string, string>>,
): DetachedProcess {
  const output = fs.openSync(outputFile, 'a', OWNER_ONLY)
  const child = spawn(process.execPath, [...programArguments(), ...args], {
    detached: true,
    stdio: ['ignore', output, output],
    env: { ...process.env, ...environment, [STOP_ON_EOF_VARIABLE]: undefined },
    windowsHide: true,
  })
  fs.closeSync(output)
  let exitCode: number | null | undefined
  child.on('exit', (code) => {
    exitCode = code
  })
  return {
    pid: child.pid!,
    get exitCode() {
      return exitCode
    },
    release: () => child.unref(),
  }
}

/** Returns the arguments that precede the command's own: Node's options and the script. */
function programArguments(): readonly string[] {
  const [program, script] = process.argv
  // A single executable contains both.
  if (script === program) return []
  return script === undefined ? process.execArgv : [...process.execArgv, script]
}

/** A child process that exits with this one. */
export interface OwnProcess {
  /** The first line on stdout; undefined if the child exits before printing one. */
  readonly firstLine: Promise<string | undefined>
  /** Resolves with the exit code, or with null after a signal. */
  readonly ended: Promise<number | null>
  /** Starts a clean shutdown. */
  terminate(): void
}

/**
 * Starts this program again as a child that shares stderr, but does not receive terminal signals such as Ctrl-C.
 *
 * @param args the command-line arguments
 * @param environment added to this process's environment; an undefined value removes a variable
 */
export function startOwnProcess(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): OwnProcess {
  const child = spawn(process.execPath, [...programArguments(), ...args], {
    detached: true,
    stdio: ['pipe', 'pipe', 'inherit'],
    env: {
      ...process.env,
      ...environment,
      [PARENT_VARIABLE]: `${process.pid}`,
      [STOP_ON_EOF_VARIABLE]: '1',
    },
    windowsHide: true,
  })
  const ended = new Promise<number | null>((resolve) => {
    child.on('exit', resolve)
    child.on('error', () => resolve(null))
  })
  const lines = createInterface({ input: child.stdout })
  const firstLine = new Promise<string | undefined>((resolve) => {
    lines.once('line', resolve)
    lines.once('close', () => resolve(undefined))
  })
  const terminate = (): void => {
    if (HAS_SIGNALS) child.kill('SIGTERM')
    else child.stdin.destroy()
  }
  return { firstLine, ended, terminate }
}

/**
 * Opens a URL in the user's browser.
 *
 * @param url must not contain secrets, because other users can see it in the process list
 * @returns false if no browser can be started
 */
export function openInBrowser(url: string): Promise<boolean> {
  const [program, ...args] = browserCommand()
  if (program === undefined) return Promise.resolve(false)
  return new Promise((resolve) => {
    const child = spawn(program, [...args, url], { detached: true, stdio: 'ignore' })
    child.on('error', () => resolve(false))
    child.on('spawn', () => {
      child.unref()
      resolve(true)
    })
  })
}

function browserCommand(): readonly string[] {
  if (process.platform === 'darwin') return ['open']
  if (process.platform === 'win32') return ['rundll32', 'url.dll,FileProtocolHandler']
  // Without a desktop, xdg-open would start a text browser in this terminal.
  const { DISPLAY, WAYLAND_DISPLAY } = process.env
  return DISPLAY || WAYLAND_DISPLAY ? ['xdg-open'] : []
}
