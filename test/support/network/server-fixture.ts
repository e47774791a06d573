import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { silentLogger } from '../../../src/env/logger.ts'
import type { Network, NetworkSocket } from '../../../src/env/net/network.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { type Clock, systemClock } from '../../../src/env/time/clock.ts'
import { DEFAULT_BOUNDS, type ServerLimits } from '../../../src/network/connection-limits.ts'
import { RequestDispatcher } from '../../../src/network/dispatcher.ts'
import type { Handler } from '../../../src/network/handler.ts'
import { SocketServer, type SocketServerOptions } from '../../../src/network/socket-server.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { RequestHeader, requestHeaderVersion } from '../../../src/protocol/codec/headers.ts'
import { encode } from '../../../src/protocol/codec/index.ts'
import type { Teardown } from '../teardown.ts'
import { until } from '../until.ts'
import { ANY_RATE } from './any-rate.ts'

export const LIMITS: ServerLimits = {
  ...DEFAULT_BOUNDS,
  ...ANY_RATE,
  requestMaxBytes: 1024 * 1024,
  maxIdleMs: 600_000,
  maxConnections: 1000,
  maxConnectionsPerIp: 1000,
  maxConnectionsPerIpOverrides: new Map(),
}

export interface ServerUnderTest {
  readonly server: SocketServer
  readonly port: number
  /** The server side of each connection. */
  readonly sockets: readonly NetworkSocket[]
  client(): Promise<RawClient>
}

/** Returns the dispatchers for the tests' only listener. */
export function dispatchers(
  handlers: readonly Handler[],
  logger = silentLogger,
): ReadonlyMap<string, RequestDispatcher> {
  return new Map([['PLAINTEXT', new RequestDispatcher({ handlers, logger })]])
}

/** Starts a server with only these handlers on a free port. */
export async function serverWith(
  t: Teardown,
  handlers: readonly Handler[],
  limits: Partial<ServerLimits> = {},
  clock: Clock = systemClock,
  security: SocketServerOptions['security'] = () => ({}),
  logger = silentLogger,
): Promise<ServerUnderTest> {
  const sockets: NetworkSocket[] = []
  const listen: Network['listen'] = (host, port, onConnection) =>
    systemNetwork.listen(host, port, (socket) => {
      sockets.push(socket)
      onConnection(socket)
    })
  const server = new SocketServer({
    network: { ...systemNetwork, listen },
    clock,
    logger,
    limits: () => ({ ...LIMITS, ...limits }),
    security,
  })
  const { port } = await server.listen('PLAINTEXT', '127.0.0.1', 0)
  if (handlers.length > 0) {
    server.enableRequests(dispatchers(handlers))
  }
  const clients: RawClient[] = []
  t.teardown(async () => {
    for (const client of clients) client.close()
    await server.close(0)
  })
  return {
    server,
    port,
    sockets,
    client: async () => {
      const client = await RawClient.connect(port)
      clients.push(client)
      return client
    },
  }
}

/** Encodes a request frame, including its size. */
export function requestFrame(
  apiKey: number,
  version: number,
  correlationId: number,
  body: object,
): Buffer {
  const { request } = apis.get(apiKey)!
  const header = encode(RequestHeader, requestHeaderVersion(apiKey, version), {
    requestApiKey: apiKey,
    requestApiVersion: version,
    correlationId,
    clientId: 'test',
  })
  return sized(Buffer.concat([...header, ...encode(request as never, version, body as never)]))
}

export function sized(body: Buffer): Buffer {
  const size = Buffer.alloc(4)
  size.writeInt32BE(body.length)
  return Buffer.concat([size, body])
}

/** A connection that sends raw bytes and collects response frames. */
export class RawClient {
  isClosed = false
  /** The response frames without their sizes. */
  readonly frames: Buffer[] = []
  #incomplete = Buffer.alloc(0)

  static async connect(port: number): Promise<RawClient> {
    const socket = connect(port, '127.0.0.1')
    const client = new RawClient(socket)
    await once(socket, 'connect')
    return client
  }
  readonly socket: Socket

  private constructor(socket: Socket) {
    this.socket = socket
    socket.setNoDelay(true)
    socket.on('error', () => {})
    socket.on('close', () => {
      this.isClosed = true
    })
    socket.on('data', (bytes: Buffer) => this.#received(bytes))
  }

  get correlationIds(): number[] {
    return this.frames.map((frame) => frame.readInt32BE(0))
  }

  send(...bytes: Buffer[]): void {
    this.socket.write(Buffer.concat(bytes))
  }

  async waitForResponses(count: number): Promise<number[]> {
    await until(() => this.frames.length >= count, `${count} responses`)
    return this.correlationIds
  }

  async closed(): Promise<void> {
    await until(() => this.isClosed, 'the connection to be closed')
  }

  close(): void {
    this.socket.destroy()
  }

  #received(bytes: Buffer): void {
    let rest = Buffer.concat([this.#incomplete, bytes])
    while (rest.length >= 4 && rest.length >= 4 + rest.readInt32BE(0)) {
      const end = 4 + rest.readInt32BE(0)
      this.frames.push(rest.subarray(4, end))
      rest = rest.subarray(end)
    }
    this.#incomplete = rest
  }
}
