import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { buildForTests, COMMAND_FOLDER } from '../../scripts/test/test-build.ts'
import { isWindows } from './platform.ts'
import type { Teardown } from './teardown.ts'
import { until } from './until.ts'
import { WireClient } from './wire-client.ts'

await buildForTests()

export const MAIN = join(COMMAND_FOLDER, 'cli.cjs')
const READY = /^samsa is ready at (\S+):(\d+),/m

/** The exit codes after {@link Samsa.kill}. */
export const EXIT_CODES = isWindows ? { SIGINT: 0, SIGTERM: 0 } : { SIGINT: 130, SIGTERM: 143 }

/** The samsa command in a child process. */
export class Samsa {
  stdout = ''
  stderr = ''
  exitCode: number | null | undefined
  /** The signal that has ended the process. */
  signal: NodeJS.Signals | null = null
  readonly #process: ChildProcess

  /**
   * @param environment variables added to those of this process
   * @param command the program that runs it, with its arguments
   * @param main the command's script
   */
  constructor(
    t: Teardown,
    directory: string,
    args: readonly string[],
    environment: Readonly<Record<string, string>> = {},
    [command, ...before]: readonly string[] = [process.execPath],
    main = MAIN,
  ) {
    const env = { ...process.env, ...(isWindows && { SAMSA_STOP_ON_EOF: '1' }), ...environment }
    this.#process = spawn(command!, [...before, main, ...args], { cwd: directory, env })
    this.#process.stdout!.on('data', (text) => {
      this.stdout += text
    })
    this.#process.stderr!.on('data', (text) => {
      this.stderr += text
    })
    this.#process.on('close', (code, signal) => {
      this.signal = signal
      this.exitCode = code
    })
    t.teardown(() => this.kill('SIGKILL'))
  }

  get pid(): number {
    return this.#process.pid!
  }

  /** The parsed log lines. */
  get logged(): Record<string, unknown>[] {
    return this.stderr
      .split('\n')
      .filter((line) => line !== '')
      .map((line) => JSON.parse(line))
  }

  async ready(timeoutMs?: number): Promise<{ host: string; port: number }> {
    const match = await until(
      () => READY.exec(this.stdout) ?? (this.exitCode === undefined ? null : (['ended'] as const)),
      'samsa to be ready',
      timeoutMs,
    ).catch((error: Error) => {
      throw new Error(`${error.message}, and saw: ${this.stdout}${this.stderr}`, { cause: error })
    })
    if (match[0] === 'ended') throw new Error(`samsa exited: ${this.stderr}`)
    return { host: match[1]!, port: Number(match[2]) }
  }

  /** Closes the pipes of its stdout and stderr. */
  stopReading(): void {
    this.#process.stdout!.destroy()
    this.#process.stderr!.destroy()
  }

  /** Waits for the process to exit and returns its exit code. */
  async ended(): Promise<number | null> {
    if (this.exitCode === undefined) await once(this.#process, 'close')
    return this.exitCode ?? null
  }

  /** On Windows, where every signal kills, a clean shutdown is requested through stdin. */
  async kill(signal: NodeJS.Signals): Promise<number | null> {
    if (isWindows && signal !== 'SIGKILL') this.#process.stdin!.destroy()
    else this.#process.kill(signal)
    return this.ended()
  }
}

/** Runs the command until it exits. */
export async function samsa(t: Teardown, directory: string, ...args: string[]): Promise<Samsa> {
  const process = new Samsa(t, directory, args)
  await process.ended()
  return process
}

/** Sends one request to a broker and returns the response body. */
export async function request(
  port: number,
  apiKey: number,
  version: number,
  body: object,
  host = '127.0.0.1',
): Promise<Record<string, unknown>> {
  const client = new WireClient(host, port)
  try {
    const response = await client.send(apiKey, version, body)
    if (response.kind !== 'response') throw new Error(`no response: ${response.kind}`)
    return response.body
  } finally {
    client.close()
  }
}
