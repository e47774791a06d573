import type { Clock } from '../time/clock.ts'
import { queueMicrotask } from '../time/machine-time.ts'
import { MemoryRegionWriter, type RegionPace } from './memory-region-writer.ts'
import {
  type Network,
  type NetworkAddress,
  NetworkError,
  type NetworkListener,
  type NetworkSocket,
  type SocketListener,
} from './network.ts'

const FIRST_EPHEMERAL_PORT = 49_152
/** Overwrites a buffer that a listener has returned. */
const POISON = 0xdb

type Packet = Buffer | 'end' | 'reset'

interface OpenPort {
  readonly onConnection: (socket: NetworkSocket) => void
}

const keyOf = ({ host, port }: NetworkAddress): string => `${host}:${port}`

/** The network state of one machine's process. */
interface Host {
  readonly machine: string
  isKilled: boolean
  readonly sockets: Set<MemorySocket>
  readonly ports: Set<string>
}

/**
 * A simulated network. Data is delayed on the injected clock and arrives in order on each connection. As with TCP, a
 * partition holds data back until it heals.
 */
export class MemoryNetwork {
  /** Returns the latency of data that is sent now, in ms. */
  latencyMs: (from: string, to: string) => number = () => 1
  /**
   * If set, a listener that borrows its bytes receives them as from a real socket: in pieces of this size, which are
   * overwritten when it returns.
   */
  lentBytes: number | undefined
  /** If set, new sockets can send file regions. */
  regionPace: RegionPace | undefined
  readonly #ports = new Map<string, OpenPort>()
  readonly #cuts = new Set<string>()
  readonly #held = new Set<Link>()
  readonly #hosts = new Map<string, Host>()
  /** IP addresses by machine name. */
  readonly #addresses = new Map<string, string>()
  #lastPort = FIRST_EPHEMERAL_PORT
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
  }

  /** Returns the network as seen from one machine, whose name is also its host name. */
  machine(name: string): Network {
    const owner = this.#hostOf(name)
    // The calls of a killed process never settle.
    const ifAlive = <T>(start: () => Promise<T>) =>
      owner.isKilled ? new Promise<T>(() => {}) : start()
    return {
      listen: (_, port, onConnection) =>
        ifAlive(() => this.#listen(owner, { host: name, port }, { onConnection })),
      canOpenSocket: () => true,
      connect: (host, port, signal) => ifAlive(() => this.#connect(owner, { host, port }, signal)),
    }
  }

  /**
   * Kills a machine's process, which receives no more events. Its ports are freed, and its peers get a reset unless
   * they are partitioned from it.
   */
  kill(machine: string): void {
    const owner = this.#hosts.get(machine)
    if (owner === undefined) return
    this.#hosts.delete(machine)
    owner.isKilled = true
    for (const port of owner.ports) this.#ports.delete(port)
    for (const socket of [...owner.sockets]) socket.kill()
  }

  /** Resets the connections between two machines, losing the data in flight. */
  disconnect(one: string, other: string): void {
    for (const socket of [...(this.#hosts.get(one)?.sockets ?? [])]) {
      if (socket.link.to === other) socket.break()
    }
  }

  /** Silently blocks traffic in one direction. */
  cut(from: string, to: string): void {
    this.#cuts.add(`${from}>${to}`)
  }

  isCut(from: string, to: string): boolean {
    return this.#cuts.has(`${from}>${to}`)
  }

  /** Unblocks all links, or those that match the filter, and delivers the data that was held back. */
  heal(filter: (from: string, to: string) => boolean = () => true): void {
    for (const cut of [...this.#cuts]) {
      const [from, to] = cut.split('>') as [string, string]
      if (filter(from, to)) this.#cuts.delete(cut)
    }
    const held = [...this.#held]
    this.#held.clear()
    for (const link of held) link.resume()
  }

  /** Remembers a link that has data to deliver after {@link heal}. */
  hold(link: Link): void {
    this.#held.add(link)
  }

  #hostOf(machine: string): Host {
    return this.#hosts.getOrInsertComputed(machine, () => ({
      machine,
      isKilled: false,
      sockets: new Set(),
      ports: new Set(),
    }))
  }

  /** Returns a machine's IP address, which servers see as the remote address. */
  #addressOf(machine: string): string {
    let address = this.#addresses.get(machine)
    if (address === undefined) {
      const number = this.#addresses.size + 1
      address = `10.0.${number >> 8}.${number & 255}`
      this.#addresses.set(machine, address)
    }
    return address
  }

  #createLink(from: string, to: string): Link {
    return new Link(this, this.clock, from, to)
  }

  #listen(owner: Host, requested: NetworkAddress, opened: OpenPort): Promise<NetworkListener> {
    const address = { host: requested.host, port: requested.port || ++this.#lastPort }
    const key = keyOf(address)
    if (this.#ports.has(key)) {
      return Promise.reject(new NetworkError('EADDRINUSE', `${key} is in use`))
    }
    this.#ports.set(key, opened)
    owner.ports.add(key)
    const close = (): Promise<void> => {
      if (this.#ports.get(key) === opened) this.#ports.delete(key)
      owner.ports.delete(key)
      return Promise.resolve()
    }
    return Promise.resolve({ address, close })
  }

  #connect(owner: Host, to: NetworkAddress, signal?: AbortSignal): Promise<NetworkSocket> {
    const from = owner.machine
    return new Promise((resolve, reject) => {
      const abort = (): void => reject(new NetworkError('ABORT_ERR', 'Connection attempt aborted'))
      if (signal?.aborted) abort()
      signal?.addEventListener('abort', abort, { once: true })
      const back = this.#createLink(to.host, from)
      this.#createLink(from, to.host).send(() => {
        const port = this.#ports.get(keyOf(to))
        if (port === undefined) {
          const error = new NetworkError('ECONNREFUSED', `connect ECONNREFUSED ${keyOf(to)}`)
          back.send(() => owner.isKilled || reject(error))
          return
        }
        const local = { host: this.#addressOf(from), port: ++this.#lastPort }
        const client = new MemorySocket(owner.sockets, local, to, this.#createLink(from, to.host))
        const server = new MemorySocket(this.#hostOf(to.host).sockets, to, local, back)
        client.peer = server
        server.peer = client
        port.onConnection(server)
        back.send(() => {
          if (owner.isKilled) client.kill()
          else if (signal?.aborted) client.destroy()
          else resolve(client)
        })
      })
    })
  }
}

/** One direction of a connection, which delivers in order. */
class Link {
  readonly #inFlight: (() => void)[] = []
  /** The number of packets whose latency has elapsed. */
  #due = 0
  #lastDueMs = 0
  readonly network: MemoryNetwork
  readonly clock: Clock
  private readonly from: string
  readonly to: string

  constructor(network: MemoryNetwork, clock: Clock, from: string, to: string) {
    this.network = network
    this.clock = clock
    this.from = from
    this.to = to
  }

  send(arrive: () => void): void {
    this.#inFlight.push(arrive)
    const nowMs = this.clock.monotonicMs()
    this.#lastDueMs = Math.max(this.#lastDueMs, nowMs + this.network.latencyMs(this.from, this.to))
    this.clock.after(this.#lastDueMs - nowMs, () => {
      this.#due++
      this.#deliver()
    })
  }

  /** Resumes delivery after a partition. */
  resume(): void {
    this.clock.after(this.network.latencyMs(this.from, this.to), () => this.#deliver())
  }

  #deliver(): void {
    if (this.network.isCut(this.from, this.to)) {
      this.network.hold(this)
      return
    }
    for (; this.#due > 0; this.#due--) this.#inFlight.shift()!()
  }
}

/** One end of a connection. */
class MemorySocket implements NetworkSocket {
  sentBytes = 0
  readonly writeRegions: NetworkSocket['writeRegions']
  readonly #regionWriter: MemoryRegionWriter | undefined
  peer: MemorySocket | undefined
  #listener: SocketListener | undefined
  readonly #arrived: Packet[] = []
  #isLending = false
  #isPaused = false
  /** {@link end} is waiting for a region. */
  #isEnding = false
  #hasEnded = false
  #hasPeerEnded = false
  #isClosed = false
  /** The open sockets of this socket's machine. */
  private readonly open: Set<MemorySocket>
  readonly local: NetworkAddress
  readonly remote: NetworkAddress
  readonly link: Link

  constructor(open: Set<MemorySocket>, local: NetworkAddress, remote: NetworkAddress, link: Link) {
    this.open = open
    this.local = local
    this.remote = remote
    this.link = link
    open.add(this)
    const { regionPace } = link.network
    if (regionPace === undefined) return
    const writer = new MemoryRegionWriter(link.clock, regionPace, {
      send: (bytes) => this.#sendData(bytes),
      onIdle: () => (this.#isEnding ? this.end() : this.#listener?.onDrain()),
      onRegionFailed: (error) => {
        this.#listener?.onRegionFailed?.(error)
        this.destroy()
      },
    })
    this.#regionWriter = writer
    this.writeRegions = (chunks, done) => (this.#isClosed ? done?.() : writer.write(chunks, done))
  }

  get queuedBytes(): number {
    return this.#regionWriter?.queuedBytes ?? 0
  }

  start(listener: SocketListener): void {
    this.#listener = listener
    this.#deliver()
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.#deliver()
  }

  write(buffers: readonly Buffer[], done?: () => void): void {
    if (this.#regionWriter?.isIdle === false) {
      this.#regionWriter.write(buffers, done)
      return
    }
    // Copy the data, because the sender may reuse its buffers.
    const bytes = Buffer.concat(buffers)
    done?.()
    this.#sendData(bytes)
  }

  #sendData(bytes: Buffer): void {
    if (this.#isClosed || this.#hasEnded || bytes.length === 0) return
    this.sentBytes += bytes.length
    this.#send(bytes)
  }

  end(): void {
    this.#isEnding = true
    if (this.#hasEnded || this.#isClosed || this.#regionWriter?.isIdle === false) return
    this.#hasEnded = true
    this.#send('end')
    if (this.#hasPeerEnded) this.#close()
  }

  destroy(): void {
    if (this.#isClosed) return
    if (!this.#hasEnded) this.#send('end')
    this.#close()
  }

  /** Resets the connection and notifies both ends. */
  break(): void {
    if (this.#isClosed) return
    this.#send('reset')
    this.#close()
  }

  /** Resets the connection after its process was killed, notifying only the peer. */
  kill(): void {
    this.#listener = undefined
    this.break()
  }

  #send(packet: Packet): void {
    this.link.send(() => this.peer?.arrive(packet))
  }

  arrive(packet: Packet): void {
    if (this.#isClosed) {
      if (Buffer.isBuffer(packet)) this.#send('reset')
      return
    }
    this.#arrived.push(packet)
    this.#deliver()
  }

  #deliver(): void {
    // The listener may resume the socket while it still uses the lent buffer.
    if (this.#isLending) return
    const listener = this.#listener
    while (listener && !this.#isPaused && !this.#isClosed && this.#arrived.length > 0) {
      const packet = this.#arrived.shift()!
      if (packet === 'reset') this.#close()
      else if (packet === 'end') {
        this.#hasPeerEnded = true
        listener.onEnd()
        if (this.#hasEnded) this.#close()
      } else if (listener.borrowsBytes && this.link.network.lentBytes !== undefined) {
        this.#lend(packet, listener)
      } else listener.onData(packet)
    }
  }

  /** Delivers as much of a packet as fits into one buffer. */
  #lend(packet: Buffer, listener: SocketListener): void {
    const piece = packet.subarray(0, this.link.network.lentBytes)
    if (piece.length < packet.length) this.#arrived.unshift(packet.subarray(piece.length))
    this.#isLending = true
    listener.onData(piece)
    this.#isLending = false
    piece.fill(POISON)
  }

  #close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.open.delete(this)
    this.#regionWriter?.clear()
    // Like a real socket, report the close asynchronously.
    queueMicrotask(() => this.#listener?.onClose())
  }
}
