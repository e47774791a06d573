import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'

const HOST = '127.0.0.1'
/** The position of the client id in a request, after the size, API key, version and correlation id. */
const CLIENT_ID_AT = 12
/** The client ids of samsa and Apache Kafka nodes. */
const NODE = /^(?:broker-|raft-client-)?(\d+)/

export const nodeName = (id: number): string => `node-${id}`

/** Identifies a peer by the client id of its first request. */
function callerOf(request: Buffer): string {
  const end = CLIENT_ID_AT + 2 + request.readInt16BE(CLIENT_ID_AT)
  const clientId = request.toString('utf8', CLIENT_ID_AT + 2, end)
  const [, id] = NODE.exec(clientId) ?? []
  return id === undefined ? clientId : nodeName(Number(id))
}

/**
 * A proxy for all connections to the nodes. Data on a cut link is delayed, not lost, as with TCP
 * retransmission.
 */
export class Network {
  readonly #servers: Server[] = []
  readonly #connections = new Set<Connection>()
  /** `from > to` */
  readonly #cuts = new Set<string>()

  /** Opens a port that forwards to a node's port, and returns it. */
  async open(to: string, port: number): Promise<number> {
    const server = createServer({ noDelay: true }, (near) => {
      near.on('error', () => {})
      near.once('data', (request) => {
        const connection = new Connection(near, request, port, callerOf(request), to)
        this.#connections.add(connection)
        connection.onClosed = () => this.#connections.delete(connection)
        this.#update(connection)
      })
    })
    this.#servers.push(server)
    server.listen(0, HOST)
    await once(server, 'listening')
    return (server.address() as AddressInfo).port
  }

  /** Blocks traffic in one direction. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from} > ${to}`)
    this.#updateAll()
  }

  heal(): void {
    this.#cuts.clear()
    this.#updateAll()
  }

  /** Breaks the connections between two machines. */
  disconnect(one: string, other: string): void {
    for (const connection of this.#connections) {
      if (connection.isBetween(one, other)) connection.destroy()
    }
  }

  close(): void {
    for (const server of this.#servers) server.close()
    for (const connection of this.#connections) connection.destroy()
  }

  #updateAll(): void {
    for (const connection of this.#connections) this.#update(connection)
  }

  #update(connection: Connection): void {
    const { from, to } = connection
    connection.carry(!this.#cuts.has(`${from} > ${to}`), !this.#cuts.has(`${to} > ${from}`))
  }
}

class Connection {
  onClosed: () => void = () => {}
  #far: Socket | undefined
  #carriesRequests = false
  #carriesAnswers = false

  constructor(
    private readonly near: Socket,
    private readonly firstRequest: Buffer,
    private readonly port: number,
    readonly from: string,
    readonly to: string,
  ) {
    near.pause()
    near.on('error', () => this.destroy())
    near.once('close', () => {
      // The client is gone, so discard the responses.
      if (this.#far === undefined || this.#far.destroyed) this.onClosed()
      else this.#far.end().resume()
    })
  }

  isBetween(one: string, other: string): boolean {
    const { from, to } = this
    return (from === one && to === other) || (from === other && to === one)
  }

  /** Sets which directions are open. */
  carry(requests: boolean, responses: boolean): void {
    if (this.near.destroyed) return
    if (requests) this.#far ??= this.#connect()
    const far = this.#far
    if (far === undefined) return
    if (requests !== this.#carriesRequests) flow(this.near, far, requests)
    if (responses !== this.#carriesAnswers) flow(far, this.near, responses)
    this.#carriesRequests = requests
    this.#carriesAnswers = responses
  }

  destroy(): void {
    this.near.destroy()
    this.#far?.destroy()
  }

  #connect(): Socket {
    const far = connect({ port: this.port, host: HOST, noDelay: true })
    far.on('error', () => this.destroy())
    far.once('close', () => {
      if (this.near.destroyed) this.onClosed()
    })
    far.write(this.firstRequest)
    return far
  }
}

function flow(from: Socket, to: Socket, isOpen: boolean): void {
  if (isOpen) from.pipe(to)
  else from.unpipe(to).pause()
}
