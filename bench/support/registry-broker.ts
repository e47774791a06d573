import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { DIST } from './brokers.ts'
import { killOnExit } from './children.ts'
import { type LongestPause, longestPauseOf, WITH_PROBE } from './longest-pause.ts'

const V1 = 'application/vnd.schemaregistry.v1+json'

export interface HttpResponse {
  readonly status: number
  readonly text: string
}

/** A samsa process, with or without a schema registry. */
export class RegistryBroker {
  readonly #agent = new Agent({ keepAlive: true })
  private readonly child: ChildProcess
  readonly port: number

  private constructor(child: ChildProcess, port: number) {
    this.child = child
    this.port = port
  }

  /**
   * @param options passed to `samsa start`
   * @param run.isProbed enables {@link longestPause}
   */
  static async start(
    options: readonly string[],
    { dist = DIST, isProbed = false, env = {} } = {},
  ): Promise<RegistryBroker> {
    const child = spawn(
      process.execPath,
      [
        ...(isProbed ? WITH_PROBE : []),
        ...[join(dist, 'cli.cjs'), 'start', '--port', '0', '--log-level', 'warn', ...options],
      ],
      { stdio: ['ignore', 'pipe', 'inherit', 'ipc'], env: { ...process.env, ...env } },
    )
    killOnExit(child)
    const hasRegistry = options.some((each) => each.startsWith('--schema-registry'))
    const ready = hasRegistry ? /registry is at \S+:(\d+)/ : / ready at \S+:(\d+)/
    for await (const line of createInterface({ input: child.stdout! })) {
      const port = ready.exec(line)?.[1]
      if (port !== undefined) return new RegistryBroker(child, Number(port))
    }
    throw new Error(`samsa failed to start with ${options.join(' ')}`)
  }

  get pid(): number {
    return this.child.pid!
  }

  /** CPU time of the main thread in ms (Linux). */
  get threadMs(): number {
    const { pid } = this
    const [ran] = readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')
    return Number(ran) / 1e6
  }

  async call(method: string, path: string, body?: object | string): Promise<HttpResponse> {
    const sent = request({
      ...{ host: '127.0.0.1', port: this.port, method, path, agent: this.#agent },
      headers: body === undefined ? {} : { 'content-type': V1 },
    })
    sent.end(typeof body === 'object' ? JSON.stringify(body) : body)
    const [response] = await once(sent, 'response')
    const pieces = await Array.fromAsync<Buffer>(response)
    return { status: response.statusCode, text: Buffer.concat(pieces).toString() }
  }

  /** @throws Error unless the status is 200 */
  async get(path: string): Promise<string> {
    return succeeded(path, await this.call('GET', path))
  }

  async register(subject: string, schema: string, schemaType = 'AVRO'): Promise<void> {
    const path = `/subjects/${subject}/versions`
    succeeded(path, await this.call('POST', path, { schema, schemaType }))
  }

  /** Returns the longest event-loop pause since the previous call. */
  longestPause(): Promise<LongestPause> {
    return longestPauseOf(this.child)
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.#agent.destroy()
    const ended = once(this.child, 'exit')
    this.child.kill(signal)
    await ended
  }
}

function succeeded(path: string, { status, text }: HttpResponse): string {
  if (status === 200) return text
  throw new Error(`${path}: ${status} ${text.slice(0, 500)}`)
}
