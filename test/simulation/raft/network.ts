import type { Random } from '../../../src/env/random.ts'
import type { VirtualClock } from '../../../src/env/time/virtual-clock.ts'
import type { RaftRequest, RaftResponse } from '../../../src/raft/core/messages.ts'
import type { RaftTransport } from '../../../src/raft/transport.ts'
import { requestOverTheWire, responseOverTheWire } from './wire.ts'

/** The loss, duplication and delay that the network applies to messages. */
export interface NetworkConditions {
  readonly loss: number
  readonly duplication: number
  /** The maximum delay of a message in ms. Messages may be reordered. */
  readonly slowestMs: number
  /** The probability that the sender is notified of a loss. */
  readonly lossDetection: number
}

export const RELIABLE_NETWORK: NetworkConditions = {
  loss: 0,
  duplication: 0,
  slowestMs: 2,
  lossDetection: 1,
}

export interface Receiver {
  handleRequest(request: RaftRequest, reply: (response: RaftResponse) => void): void
}

/** An observer of all messages. */
export interface Listener {
  onRequestSent?(from: number, to: number, request: RaftRequest): void
  /** @param from the responding node */
  onResponseSent?(from: number, to: number, request: RaftRequest, response: RaftResponse): void
  /** Called when the response has been delivered. */
  onResponseReceived?(from: number, to: number, request: RaftRequest, response: RaftResponse): void
}

/** An unreliable network between the nodes of a quorum. */
export class SimulatedNetwork {
  conditions: NetworkConditions = RELIABLE_NETWORK
  /** The directions in which all messages are dropped, as `from>to`. */
  readonly blocked = new Set<string>()
  /** Like `blocked`, but only the code that added an entry removes it. */
  readonly silenced = new Set<string>()
  readonly listeners: Listener[] = []
  /** The number of times that each node's messages in flight were dropped. */
  readonly #generations = new Map<number, number>()
  private readonly clock: VirtualClock
  private readonly random: Random
  /** Returns the running process of a node. */
  private readonly receiverOf: (id: number) => Receiver | undefined
  /** Receives the errors that listeners throw. */
  private readonly onError: (error: unknown) => void

  constructor(
    clock: VirtualClock,
    random: Random,
    receiverOf: (id: number) => Receiver | undefined,
    onError: (error: unknown) => void,
  ) {
    this.clock = clock
    this.random = random
    this.receiverOf = receiverOf
    this.onError = onError
  }

  transportOf(from: number): RaftTransport {
    let closed = false
    return {
      send: (to, request, done) => {
        let isDone = false
        const once = (response: RaftResponse | undefined): void => {
          if (isDone || closed) return
          isDone = true
          done(response)
        }
        const lost = (): void => {
          if (this.random.fraction() < this.conditions.lossDetection)
            this.#later(() => once(undefined))
        }
        this.#notify((listener) => listener.onRequestSent?.(from, to, request))
        this.#transmit(from, to, lost, () => {
          const receiver = this.receiverOf(to)
          if (receiver === undefined) return lost()
          receiver.handleRequest(requestOverTheWire(request), (response) => {
            this.#notify((listener) => listener.onResponseSent?.(to, from, request, response))
            this.#transmit(to, from, lost, () => {
              if (isDone || closed) return
              this.#notify((listener) => listener.onResponseReceived?.(to, from, request, response))
              once(responseOverTheWire(response))
            })
          })
        })
      },
      addressOf: () => undefined,
      close: () => {
        closed = true
      },
    }
  }

  /** Drops all messages in flight from a node. */
  dropInFlight(id: number): void {
    this.#generations.set(id, this.#generationOf(id) + 1)
  }

  #notify(callback: (listener: Listener) => void): void {
    try {
      this.listeners.forEach(callback)
    } catch (error) {
      this.onError(error)
    }
  }

  #generationOf(id: number): number {
    return this.#generations.get(id) ?? 0
  }

  #transmit(from: number, to: number, lost: () => void, deliver: () => void): void {
    const { loss, duplication } = this.conditions
    const generation = this.#generationOf(from)
    const direction = `${from}>${to}`
    const isBlocked = () => this.blocked.has(direction) || this.silenced.has(direction)
    const arrive = (): void => {
      if (!isBlocked() && this.#generationOf(from) === generation) deliver()
    }
    if (isBlocked() || this.random.fraction() < loss) {
      lost()
      return
    }
    this.#later(arrive)
    if (this.random.fraction() < duplication) this.#later(arrive)
  }

  #later(callback: () => void): void {
    this.clock.after(this.random.fraction() * this.conditions.slowestMs, callback)
  }
}
