import { MemoryNetwork } from '../../env/net/memory-network.js'
import type { Network } from '../../env/net/network.js'
import { systemNetwork } from '../../env/net/node-network.js'
import { type Random, systemRandom } from '../../env/random.js'
import { promptClock } from '../../env/time/clock.js'
import { machineOf } from './cluster-settings.js'
import { PausableNetwork } from './pausable-network.js'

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
  readonly #inside = new MemoryNetwork(promptClock)
  readonly #nodes = new Map<string, PausableNetwork>()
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
    this.cut(name, { in: true, out: true })
  }

  resume(name: string): void {
    this.#nodes.get(name)?.release()
    this.open(name)
  }

  /** Partitions a node from the others. */
  cut(name: string, ways: { readonly in: boolean; readonly out: boolean }): void {
    for (const other of this.#nodes.keys()) {
      if (other === name) continue
      if (ways.in) this.#inside.cut(other, name)
      if (ways.out) this.#inside.cut(name, other)
    }
  }

  /** Restores all links to and from a node. */
  open(name: string): void {
    this.#inside.heal((from, to) => from === name || to === name)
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
    this.#inside.heal()
  }

  isCut(from: string, to: string): boolean {
    return this.#inside.isCut(from, to)
  }

  #latencyMs(sender: string, receiver: string): number {
    let latencyMs = 0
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
