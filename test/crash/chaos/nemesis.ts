import { setMaxListeners } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import type { Cluster, Node } from '../../support/chaos/cluster.ts'
import { nodeName } from '../../support/chaos/network.ts'
import { NEMESIS } from '../../support/chaos/timeline.ts'
import { type Fault, planFaults } from './plan.ts'

/** The time between SIGTERM and SIGKILL, as in `docker stop`. */
const STOP_TIMEOUT_MS = 10_000

/** Kills, stops, pauses and isolates nodes according to a seeded plan. */
export class Nemesis {
  readonly faults: readonly Fault[]
  readonly #nodes: ReadonlyMap<string, Node>
  private readonly cluster: Cluster

  constructor(
    cluster: Cluster,
    /** The names of the clients that network faults can affect. */
    clients: readonly string[],
    durationMs: number,
  ) {
    this.cluster = cluster
    this.#nodes = new Map(cluster.nodes.map((node) => [nodeName(node.id), node]))
    this.faults = planFaults(cluster.fork(), [...this.#nodes.keys()], clients, durationMs)
  }

  /** Injects all planned faults, and resolves when the last one is cleared. */
  async run(signal: AbortSignal): Promise<void> {
    setMaxListeners(0, signal)
    // Timers use the monotonic clock.
    const startedMs = performance.now()
    const waitUntil = (atMs: number): Promise<void> =>
      setTimeout(Math.max(0, startedMs + atMs - performance.now()), undefined, { signal })
    await Promise.all(
      this.faults.map(async (fault) => {
        await waitUntil(fault.atMs)
        await this.#inject(fault, () => waitUntil(fault.atMs + fault.lengthMs))
      }),
    )
    this.#log('all faults are cleared')
  }

  /** @param waitForEnd resolves when the fault's duration has elapsed */
  async #inject({ kind, nodes, links }: Fault, waitForEnd: () => Promise<void>): Promise<void> {
    const { network } = this.cluster
    if (kind === 'disconnect') {
      for (const [one, other] of links) {
        this.#log(`connections between ${one} and ${other} break`)
        network.disconnect(one, other)
      }
    } else if (kind === 'block') {
      this.#log(`blocked links: ${describe(links)}`)
      for (const [from, to] of links) network.block(from, to)
      await waitForEnd()
      this.#log('all links are restored')
      network.heal()
    } else {
      await Promise.all(
        nodes.map((name) =>
          kind === 'pause' ? this.#pause(name, waitForEnd) : this.#restart(name, kind, waitForEnd),
        ),
      )
    }
  }

  async #pause(name: string, waitForEnd: () => Promise<void>): Promise<void> {
    const node = this.#nodes.get(name)!
    this.#log(`${name} is paused`)
    node.pause()
    await waitForEnd()
    this.#log(`${name} is resumed`)
    node.resume()
  }

  /** Terminates and restarts a node. `stop` attempts a clean shutdown first. */
  async #restart(
    name: string,
    kind: 'kill' | 'stop',
    waitForEnd: () => Promise<void>,
  ): Promise<void> {
    const node = this.#nodes.get(name)!
    if (kind === 'stop') {
      this.#log(`${name} is stopped`)
      const timeout = setTimeout(STOP_TIMEOUT_MS, undefined, { ref: false })
      await Promise.race([node.end('SIGTERM'), timeout])
    }
    this.#log(node.isRunning ? `${name} is killed` : `${name} has stopped`)
    await node.end('SIGKILL')
    await waitForEnd()
    this.#log(`${name} starts`)
    await node.start()
  }

  #log(text: string): void {
    this.cluster.trace(`${NEMESIS} ${text}`)
  }
}

/** Formats links as `node-1 node-2 > node-3, node-3 > node-1`. */
function describe(links: Fault['links']): string {
  const targets = new Map<string, string[]>()
  for (const [from, to] of links) targets.set(from, [...(targets.get(from) ?? []), to])
  const sources = new Map<string, string[]>()
  for (const [from, each] of targets) {
    const to = each.join(' ')
    sources.set(to, [...(sources.get(to) ?? []), from])
  }
  return [...sources].map(([to, from]) => `${from.join(' ')} > ${to}`).join(', ')
}
