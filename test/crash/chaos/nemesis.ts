import { setMaxListeners } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import type { Cluster, Node } from './cluster.js'
import { nodeName } from './network.js'
import { type Fault, planFaults } from './plan.js'
import { NEMESIS } from './timeline.js'

/** That a node has to stop, as long as `docker stop` waits. */
const PATIENCE_MS = 10_000

/** Ends, pauses and cuts off nodes, as its seed has it. */
export class Nemesis {
  readonly faults: readonly Fault[]
  readonly #nodes: ReadonlyMap<string, Node>

  constructor(
    private readonly cluster: Cluster,
    /** Names of those that may be cut off. */
    clients: readonly string[],
    durationMs: number,
  ) {
    this.#nodes = new Map(cluster.nodes.map((node) => [nodeName(node.id), node]))
    this.faults = planFaults(cluster.fork(), [...this.#nodes.keys()], clients, durationMs)
  }

  /** @returns when all is well again */
  async run(signal: AbortSignal): Promise<void> {
    setMaxListeners(0, signal)
    // The clock that timers follow.
    const startedMs = performance.now()
    const waitUntil = (atMs: number): Promise<void> =>
      setTimeout(Math.max(0, startedMs + atMs - performance.now()), undefined, { signal })
    await Promise.all(
      this.faults.map(async (fault) => {
        await waitUntil(fault.atMs)
        await this.#strike(fault, () => waitUntil(fault.atMs + fault.lastsMs))
      }),
    )
    this.#tell('all faults are cleared')
  }

  /** @param passes resolves when it has lasted long enough */
  async #strike({ kind, nodes, links }: Fault, passes: () => Promise<void>): Promise<void> {
    const { network } = this.cluster
    if (kind === 'disconnect') {
      for (const [one, other] of links) {
        this.#tell(`connections between ${one} and ${other} break`)
        network.disconnect(one, other)
      }
    } else if (kind === 'cut') {
      this.#tell(`blocked links: ${describe(links)}`)
      for (const [from, to] of links) network.cut(from, to)
      await passes()
      this.#tell('everything gets through')
      network.heal()
    } else {
      await Promise.all(
        nodes.map((name) =>
          kind === 'pause' ? this.#pause(name, passes) : this.#end(name, kind, passes),
        ),
      )
    }
  }

  async #pause(name: string, passes: () => Promise<void>): Promise<void> {
    const node = this.#nodes.get(name)!
    this.#tell(`${name} is paused`)
    node.pause()
    await passes()
    this.#tell(`${name} goes on`)
    node.resume()
  }

  /** In good order at first, if it is to be `stop`. */
  async #end(name: string, kind: 'kill' | 'stop', passes: () => Promise<void>): Promise<void> {
    const node = this.#nodes.get(name)!
    if (kind === 'stop') {
      this.#tell(`${name} is stopped`)
      const patience = setTimeout(PATIENCE_MS, undefined, { ref: false })
      await Promise.race([node.end('SIGTERM'), patience])
    }
    this.#tell(node.isRunning ? `${name} is killed` : `${name} has stopped`)
    await node.end('SIGKILL')
    await passes()
    this.#tell(`${name} starts`)
    await node.start()
  }

  #tell(text: string): void {
    this.cluster.tell(`${NEMESIS} ${text}`)
  }
}

/** `node-1 node-2 > node-3, node-3 > node-1` */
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
