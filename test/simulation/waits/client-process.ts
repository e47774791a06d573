import type { RequestClient } from '../../../src/client/node-client.ts'
import { SocketConnection } from '../../../src/client/socket-connection.ts'
import { NetworkError } from '../../../src/env/net/network.ts'
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../../src/protocol/schema/find-coordinator.ts'
import { ADDRESS, SESSION_MS, type World } from './world.ts'

const TIMEOUT_MS = 600_000
const isJoin = (api: string) => /^(Join|Sync)Group/.test(api)
const isForGroup = (api: string) => /Group|Heartbeat|^Offset/.test(api)

/** The connection that each request takes. The last three follow traces of the named libraries. */
export const LAYOUTS = {
  single: () => 'main',
  /** Also librdkafka and aiokafka. */
  java: (api: string) => (isForGroup(api) ? 'group' : 'main'),
  kafkajs: (api: string) => (api === 'Fetch' ? 'fetch' : 'main'),
  'franz-go': (api: string) => (isJoin(api) ? 'group' : LAYOUTS.kafkajs(api)),
}

export interface ClientSettings {
  readonly layout: keyof typeof LAYOUTS
  readonly clientId: string | null
  /** The client id of all connections but the main one, as brod has for its group. */
  readonly secondId: string | undefined
}

/** The process of a model client: its connections, stalls and exit. */
export class ClientProcess implements RequestClient {
  hasExited = false
  /** Whether it has closed a connection since its last join. */
  hasReconnected = false
  /** Called before each request, which waits for the result. */
  beforeRequest = async (_api: string): Promise<void> => {}
  /** The last time at which the broker had no connection on which it had joined or fetched. */
  #unseenMs = 0
  #stalledUntilMs = 0
  readonly #connections = new Map<string, SocketConnection>()
  readonly #known = new Set<SocketConnection>()
  readonly #inFlight = new Set<{ readonly connection: SocketConnection }>()
  private readonly world: World
  readonly name: string
  private readonly settings: ClientSettings

  constructor(world: World, name: string, settings: ClientSettings) {
    this.world = world
    this.name = name
    this.settings = settings
  }

  /** Whether it has been indistinguishable from an exited process at any time since `sinceMs`. */
  seemedGone(sinceMs: number): boolean {
    return this.#known.size === 0 || this.#unseenMs >= sinceMs
  }

  get hasFetchConnection(): boolean {
    return this.#connections.has(LAYOUTS[this.settings.layout]('Fetch'))
  }

  readonly send: RequestClient['send'] = async (request, response, version, body) => {
    const api = request.name.replace(/Request$/, '')
    await this.beforeRequest(api)
    await this.sleep(0)
    const route = LAYOUTS[this.settings.layout](api)
    const sent = { connection: this.#connections.get(route) ?? this.#connect(route) }
    this.#inFlight.add(sent)
    try {
      const result = await sent.connection.send(request, response, version, body, TIMEOUT_MS)
      const isAttributable = api === 'Fetch' ? this.#known.size > 0 : /Group|Heartbeat/.test(api)
      if (isAttributable) this.#noteKnown(sent.connection)
      const { errorCode } = result as { errorCode?: number }
      if (errorCode || isJoin(api)) this.note(`${api}: error ${errorCode}`)
      return result
    } finally {
      this.#inFlight.delete(sent)
    }
  }

  async findCoordinator(key: string): Promise<void> {
    while ((await this.send(FindCoordinatorRequest, FindCoordinatorResponse, 3, { key })).errorCode)
      await this.sleep(50)
  }

  note(text: string): void {
    this.world.note(`${this.name} ${text}`)
  }

  /** Also waits for the end of a stall. @throws NetworkError after the exit */
  async sleep(ms: number): Promise<void> {
    if (ms > 0) await this.world.sleep(ms)
    while (this.world.passedMs < this.#stalledUntilMs) {
      await this.world.sleep(Math.ceil(this.#stalledUntilMs - this.world.passedMs))
    }
    if (this.hasExited) throw closed()
  }

  stall(ms: number): void {
    this.world.busyFor(ms)
    this.note(`stalls for ${ms} ms`)
    this.#stalledUntilMs = Math.max(this.#stalledUntilMs, this.world.passedMs + ms)
  }

  /** Closes the connection for an API, unless it awaits a response. */
  disconnect(api: string): void {
    const route = LAYOUTS[this.settings.layout](api)
    const connection = this.#connections.get(route)
    if (!connection || [...this.#inFlight].some((each) => each.connection === connection)) return
    this.hasReconnected = true
    this.note(`closes its ${route} connection`)
    connection.close(closed())
  }

  exit(): void {
    // Its group may have to wait for the session timeout.
    this.world.busyFor(this.#known.size > 0 ? SESSION_MS : 0)
    this.note('exits')
    this.hasExited = true
    for (const connection of this.#connections.values()) connection.close(closed())
  }

  #noteKnown(connection: SocketConnection): void {
    if (this.#known.size === 0) this.#unseenMs = this.world.passedMs
    this.#known.add(connection)
  }

  #connect(route: string): SocketConnection {
    const { clientId, secondId = clientId } = this.settings
    const connection = new SocketConnection({
      network: this.world.network.machine('application'),
      clock: this.world.clock,
      address: ADDRESS,
      // The header's field is nullable.
      clientId: (route === 'main' ? clientId : secondId) as string,
      setupTimeoutMs: TIMEOUT_MS,
      onClose: () => {
        this.#connections.delete(route)
        this.#known.delete(connection)
      },
    })
    this.#connections.set(route, connection)
    return connection
  }
}

const closed = () => new NetworkError('ECONNRESET', 'closed by the model')
