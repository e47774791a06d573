import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'

const HOST = '127.0.0.1'
/** Before the client id in a request: its size, API, version and correlation id. */
const CLIENT_ID_AT = 12
/** The client ids of a cluster's own nodes, of samsa's and of Apache Kafka's. */
const NODE = /^(?:broker-|raft-client-)?(\d+)/

export const nodeName = (id: number): string => `node-${id}`

/** Whoever has connected, by what its first request says of it. */
function callerOf(request: Buffer): string {
  const end = CLIENT_ID_AT + 2 + request.readInt16BE(CLIENT_ID_AT)
  const clientId = request.toString('utf8', CLIENT_ID_AT + 2, end)
  const [, id] = NODE.exec(clientId) ?? []
  return id === undefined ? clientId : nodeName(Number(id))
}

/**
 * The network between processes: each connection to a node goes through here. What is sent where
 * nothing gets through waits, as TCP sends it again until it arrives.
 */
export class Network {
  readonly #servers: Server[] = []
  readonly #connections = new Set<Connection>()
  /** `from > to` */
  readonly #cuts = new Set<string>()

  /** Opens a port that leads to a node's own. @returns it */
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

  /** Nothing gets through any more, one way. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from} > ${to}`)
    this.#updateAll()
  }

  heal(): void {
    this.#cuts.clear()
    this.#updateAll()
  }

  /** Breaks the connections between two. */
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
      // Nobody is there to hear the answers.
      if (this.#far === undefined || this.#far.destroyed) this.onClosed()
      else this.#far.end().resume()
    })
  }

  isBetween(one: string, other: string): boolean {
    const { from, to } = this
    return (from === one && to === other) || (from === other && to === one)
  }

  /** Which ways are open. */
  carry(requests: boolean, answers: boolean): void {
    if (this.near.destroyed) return
    if (requests) this.#far ??= this.#connect()
    const far = this.#far
    if (far === undefined) return
    if (requests !== this.#carriesRequests) flow(this.near, far, requests)
    if (answers !== this.#carriesAnswers) flow(far, this.near, answers)
    this.#carriesRequests = requests
    this.#carriesAnswers = answers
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
