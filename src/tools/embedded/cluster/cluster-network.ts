import { MemoryNetwork } from '../../../env/net/memory-network.ts'
import type { Network } from '../../../env/net/network.ts'
import { MEMORY_LATENCY_MS, systemNetwork } from '../../../env/net/node-network.ts'
import { type Random, systemRandom } from '../../../env/random.ts'
import { promptClock, type Timer } from '../../../env/time/clock.ts'
import { machineOf } from './cluster-settings.ts'
import { PausableNetwork } from './pausable-network.ts'

/** TCP's retransmission timeout. It doubles with each further loss. */
const RETRANSMISSION_MS = 200
const MAX_LOSSES = 6

export interface DegradedLink {
  /** Node id of the sender; undefined for any. */
  readonly from: number | undefined
  /** Node id of the receiver; undefined for any. */
  readonly to: number | undefined
  /** Added latency in ms. */
  readonly delayMs: number
  /** Probability that a packet is lost and retransmitted. */
  readonly loss: number
}

/**
 * The network of an in-process cluster. Nodes connect to each other in memory; clients connect over real
 * sockets.
 */
export class ClusterNetwork {
  readonly #inside = new MemoryNetwork({
    ...promptClock,
    after: (delayMs, deliver) => this.#schedule(delayMs, deliver),
  })
  /** The timers of the packets that a degraded link has delayed. */
  readonly #delayed = new Set<Timer>()
  readonly #nodes = new Map<string, PausableNetwork>()
  readonly #paused = new Set<string>()
  /** The isolated nodes, by blocked direction. */
  readonly #isolated = { in: new Set<string>(), out: new Set<string>() }
  readonly #random: Random
  #links: readonly DegradedLink[] = []

  constructor(random: Random = systemRandom) {
    this.#random = random
    this.#inside.latencyMs = (from, to) => this.#latencyMs(from, to)
  }

  /** Returns the network for a starting node with the given host name. */
  node(name: string): Network {
    const inside = this.#inside.machine(name)
    const outside = new PausableNetwork(systemNetwork)
    this.#nodes.set(name, outside)
    // A new node must not reach the paused and isolated ones.
    this.#updateLinks()
    return {
      listen: (host, port, onConnection, tls) =>
        (host === name ? inside : outside).listen(host, port, onConnection, tls),
      canOpenSocket: (sockets) => outside.canOpenSocket(sockets),
      connect: (host, port, signal) => inside.connect(host, port, signal),
    }
  }

  /**
   * Simulates the death of the node's process: its peers see their connections close, and it receives nothing
   * more.
   */
  kill(name: string): void {
    this.#inside.kill(name)
  }

  /** Stops all traffic to and from the node, but leaves its connections open. */
  pause(name: string): void {
    this.#nodes.get(name)?.hold()
    this.#paused.add(name)
    this.#updateLinks()
  }

  resume(name: string): void {
    this.#nodes.get(name)?.release()
    this.#paused.delete(name)
    this.#updateLinks()
  }

  /** Partitions a node from the others. */
  cut(name: string, ways: { readonly in: boolean; readonly out: boolean }): void {
    if (ways.in) this.#isolated.in.add(name)
    if (ways.out) this.#isolated.out.add(name)
    this.#updateLinks()
  }

  /** Blocks exactly the links of paused and isolated nodes. */
  #updateLinks(): void {
    const isBlocked = (from: string, to: string): boolean =>
      this.#paused.has(from) ||
      this.#paused.has(to) ||
      this.#isolated.out.has(from) ||
      this.#isolated.in.has(to)
    for (const from of this.#nodes.keys()) {
      for (const to of this.#nodes.keys()) {
        if (from !== to && isBlocked(from, to)) this.#inside.cut(from, to)
      }
    }
    this.#inside.heal((from, to) => !isBlocked(from, to))
  }

  /** Adds latency or packet loss to the matching links. */
  degrade(link: DegradedLink): void {
    this.#links = [...this.#links, link]
  }

  get degraded(): readonly DegradedLink[] {
    return this.#links
  }

  /** Removes all partitions, latency and packet loss. */
  heal(): void {
    this.#links = []
    this.#isolated.in.clear()
    this.#isolated.out.clear()
    this.#updateLinks()
  }

  isCut(from: string, to: string): boolean {
    return this.#inside.isCut(from, to)
  }

  /** Discards the delayed packets once all nodes have stopped, so that the process can exit. */
  discardDelayed(): void {
    for (const timer of this.#delayed) timer.cancel()
    this.#delayed.clear()
  }

  #schedule(delayMs: number, deliver: () => void): Timer {
    if (delayMs <= MEMORY_LATENCY_MS) return promptClock.after(delayMs, deliver)
    const timer = promptClock.after(delayMs, () => {
      this.#delayed.delete(timer)
      deliver()
    })
    this.#delayed.add(timer)
    return timer
  }

  #latencyMs(sender: string, receiver: string): number {
    let latencyMs = MEMORY_LATENCY_MS
    for (const { delayMs, loss, from, to } of this.#links) {
      if (!isNode(sender, from) || !isNode(receiver, to)) continue
      latencyMs += delayMs
      for (let losses = 0; losses < MAX_LOSSES && this.#random.fraction() < loss; losses++) {
        latencyMs += RETRANSMISSION_MS * 2 ** losses
      }
    }
    return latencyMs
  }
}

const isNode = (machine: string, nodeId: number | undefined): boolean =>
  nodeId === undefined || machine === machineOf(nodeId)
