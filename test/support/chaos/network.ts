import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'

const HOST = '127.0.0.1'
/** The position of the client id in a request, after the size, API key, version and correlation id. */
const CLIENT_ID_AT = 12
/** The client ids of samsa and Apache Kafka nodes. */
const NODE = /^(?:broker-|raft-client-)?(\d+)/

export const nodeName = (id: number): string => `node-${id}`

/** Identifies a peer by the client id of its first request. */
function peerOf(request: Buffer): string {
  const end = CLIENT_ID_AT + 2 + request.readInt16BE(CLIENT_ID_AT)
  const clientId = request.toString('utf8', CLIENT_ID_AT + 2, end)
  const [, id] = NODE.exec(clientId) ?? []
  return id === undefined ? clientId : nodeName(Number(id))
}

/**
 * A proxy for all connections to the nodes. Data on a blocked link is delayed, not lost, as with
 * TCP retransmission.
 */
export class Network {
  readonly #servers: Server[] = []
  readonly #connections = new Set<Connection>()
  /** `from > to` */
  readonly #blockedLinks = new Set<string>()

  /** Opens a port that forwards to a node's port, and returns it. */
  async open(to: string, port: number): Promise<number> {
    const server = createServer({ noDelay: true }, (clientSocket) => {
      clientSocket.on('error', () => {})
      clientSocket.once('data', (request: Buffer) => {
        const connection = new Connection(clientSocket, request, port, peerOf(request), to)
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
  block(from: string, to: string): void {
    this.#blockedLinks.add(`${from} > ${to}`)
    this.#updateAll()
  }

  heal(): void {
    this.#blockedLinks.clear()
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
    connection.setForwarding(
      !this.#blockedLinks.has(`${from} > ${to}`),
      !this.#blockedLinks.has(`${to} > ${from}`),
    )
  }
}

class Connection {
  onClosed: () => void = () => {}
  #nodeSocket: Socket | undefined
  #forwardsRequests = false
  #forwardsResponses = false
  private readonly clientSocket: Socket
  private readonly firstRequest: Buffer
  private readonly port: number
  readonly from: string
  readonly to: string

  constructor(clientSocket: Socket, firstRequest: Buffer, port: number, from: string, to: string) {
    this.clientSocket = clientSocket
    this.firstRequest = firstRequest
    this.port = port
    this.from = from
    this.to = to
    clientSocket.pause()
    clientSocket.on('error', () => this.destroy())
    clientSocket.once('close', () => {
      // The client is gone, so discard the responses.
      if (this.#nodeSocket === undefined || this.#nodeSocket.destroyed) this.onClosed()
      else this.#nodeSocket.end().resume()
    })
  }

  isBetween(one: string, other: string): boolean {
    const { from, to } = this
    return (from === one && to === other) || (from === other && to === one)
  }

  /** Sets which directions are open. */
  setForwarding(requests: boolean, responses: boolean): void {
    if (this.clientSocket.destroyed) return
    if (requests) this.#nodeSocket ??= this.#connect()
    const nodeSocket = this.#nodeSocket
    if (nodeSocket === undefined) return
    if (requests !== this.#forwardsRequests) setPiped(this.clientSocket, nodeSocket, requests)
    if (responses !== this.#forwardsResponses) setPiped(nodeSocket, this.clientSocket, responses)
    this.#forwardsRequests = requests
    this.#forwardsResponses = responses
  }

  destroy(): void {
    this.clientSocket.destroy()
    this.#nodeSocket?.destroy()
  }

  #connect(): Socket {
    const nodeSocket = connect({ port: this.port, host: HOST, noDelay: true })
    nodeSocket.on('error', () => this.destroy())
    nodeSocket.once('close', () => {
      if (this.clientSocket.destroyed) this.onClosed()
    })
    nodeSocket.write(this.firstRequest)
    return nodeSocket
  }
}

function setPiped(from: Socket, to: Socket, isOpen: boolean): void {
  if (isOpen) from.pipe(to)
  else from.unpipe(to).pause()
}
