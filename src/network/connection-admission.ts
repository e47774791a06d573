import type { NetworkSocket } from '../env/net/network.ts'
import type { Clock, Timer } from '../env/time/clock.ts'
import { SampledRate } from '../util/sampled-rate.ts'
import type { ServerLimits } from './connection-limits.ts'

/** Maximum number of connections per listener that wait for admission. Further ones are closed immediately. */
const MAX_WAITING = 50
/** Maximum number of throttled connections that wait to be closed. */
const MAX_THROTTLED = 1000

/** Limits the rate at which each IP address opens connections (KIP-612). */
export interface IpConnectionQuota {
  /** Records a new connection. Returns 0 if it is within the quota, and otherwise the throttle time in ms. */
  open(address: string): number
}

export interface AdmissionOptions {
  /** The pacing clock. */
  readonly clock: Clock
  readonly limits: () => ServerLimits
  readonly quota: IpConnectionQuota | undefined
  /** Returns whether the process can open another socket. */
  readonly hasFreeDescriptor: () => boolean
  readonly admit: (socket: NetworkSocket, listener: string) => void
  /** Closes a connection of another listener, because the total exceeds `max.connections`. */
  readonly evict: (listener: string) => void
}

/** The admission queue of one listener. */
interface ListenerQueue {
  readonly listener: string
  readonly waiting: NetworkSocket[]
  readonly rate: SampledRate
  open: number
  /** The first waiting connection has been recorded in the rates. */
  isCounted: boolean
  /** Runs while the first waiting connection is throttled. */
  pause: Timer | undefined
}

/** Enforces the limits on connection count and creation rate (Kafka's `ConnectionQuotas`). */
export class ConnectionAdmission {
  readonly #queues = new Map<string, ListenerQueue>()
  readonly #perIp = new Map<string, number>()
  readonly #rate = new SampledRate()
  readonly #throttled = new Map<NetworkSocket, Timer>()
  #open = 0
  private readonly options: AdmissionOptions

  constructor(options: AdmissionOptions) {
    this.options = options
  }

  enter(socket: NetworkSocket, listener: string): void {
    const queue = this.#queueOf(listener)
    if (queue.waiting.length >= MAX_WAITING) {
      socket.destroy()
      return
    }
    queue.waiting.push(socket)
    this.#advance(queue)
  }

  /** Reports that an admitted connection has closed. */
  left(address: string, listener: string): void {
    this.#open--
    this.#queueOf(listener).open--
    const left = (this.#perIp.get(address) ?? 1) - 1
    if (left === 0) this.#perIp.delete(address)
    else this.#perIp.set(address, left)
    for (const queue of this.#queues.values()) this.#advance(queue)
  }

  /** Closes all waiting and throttled connections. */
  clear(): void {
    for (const queue of this.#queues.values()) {
      queue.pause?.cancel()
      queue.pause = undefined
      queue.isCounted = false
      for (const socket of queue.waiting.splice(0)) socket.destroy()
    }
    for (const [socket, timer] of this.#throttled) {
      timer.cancel()
      socket.destroy()
    }
    this.#throttled.clear()
  }

  #queueOf(listener: string): ListenerQueue {
    let queue = this.#queues.get(listener)
    if (queue === undefined) {
      const rate = new SampledRate()
      queue = { listener, waiting: [], rate, open: 0, isCounted: false, pause: undefined }
      this.#queues.set(listener, queue)
    }
    return queue
  }

  #advance(queue: ListenerQueue): void {
    while (queue.waiting.length > 0 && queue.pause === undefined) {
      if (!queue.isCounted) {
        queue.isCounted = true
        const pauseMs = this.#count(queue, 1)
        if (pauseMs > 0) {
          queue.pause = this.options.clock.after(pauseMs, () => {
            queue.pause = undefined
            this.#advance(queue)
          })
          return
        }
      }
      if (!this.#hasSlot(queue)) return
      queue.isCounted = false
      this.#decide(queue.waiting.shift()!, queue)
    }
  }

  /** Records connections in the rates, and returns the throttle time for the next one in ms. */
  #count(queue: ListenerQueue, connections: number): number {
    const { maxConnectionRate, rateWindow } = this.options.limits()
    const limits: [SampledRate, number][] = [[queue.rate, this.#limitsOf(queue).maxConnectionRate]]
    if (!this.#isProtected(queue)) limits.push([this.#rate, maxConnectionRate])
    const nowMs = this.options.clock.monotonicMs()
    let pauseMs = 0
    for (const [rate, limit] of limits) {
      if (limit === Number.POSITIVE_INFINITY) continue
      rate.record(connections, nowMs, rateWindow)
      pauseMs = Math.max(pauseMs, rate.excessMs(limit, nowMs, rateWindow))
    }
    return Math.min(pauseMs, rateWindow.sampleMs)
  }

  #limitsOf({
    listener,
  }: ListenerQueue): Pick<ServerLimits, 'maxConnections' | 'maxConnectionRate'> {
    const limits = this.options.limits()
    return limits.listeners.get(listener) ?? limits
  }

  /** The inter-broker listener is exempt from the broker-wide limits, so that clients cannot block replication. */
  #isProtected({ listener }: ListenerQueue): boolean {
    return listener === this.options.limits().protectedListener
  }

  #hasSlot(queue: ListenerQueue): boolean {
    if (queue.open >= this.#limitsOf(queue).maxConnections) return false
    const isFull = this.#open >= this.options.limits().maxConnections
    return (!isFull || this.#isProtected(queue)) && this.options.hasFreeDescriptor()
  }

  #decide(socket: NetworkSocket, queue: ListenerQueue): void {
    const { maxConnections, maxConnectionsPerIp, maxConnectionsPerIpOverrides } =
      this.options.limits()
    const { host } = socket.remote
    const pauseMs = this.options.quota?.open(host) ?? 0
    if (pauseMs > 0) {
      this.#count(queue, -1)
      this.#closeLater(socket, pauseMs)
      return
    }
    const ipCount = this.#perIp.get(host) ?? 0
    if (ipCount >= (maxConnectionsPerIpOverrides.get(host) ?? maxConnectionsPerIp)) {
      socket.destroy()
      return
    }
    this.#perIp.set(host, ipCount + 1)
    this.#open++
    queue.open++
    this.options.admit(socket, queue.listener)
    if (this.#open > maxConnections) this.options.evict(queue.listener)
  }

  /** Closes after the throttle time, because the client would reconnect immediately. */
  #closeLater(socket: NetworkSocket, delayMs: number): void {
    if (this.#throttled.size >= MAX_THROTTLED) {
      socket.destroy()
      return
    }
    const timer = this.options.clock.after(delayMs, () => {
      this.#throttled.delete(socket)
      socket.destroy()
    })
    this.#throttled.set(socket, timer)
  }
}
