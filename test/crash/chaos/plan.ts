import type { Random } from '../../../src/env/random.ts'

/** The mean time between two faults. */
const MEAN_INTERVAL_MS = 5_000
const MAX_DURATION_MS = 8_000
/** The maximum number of overlapping single-node outages. More would stall the cluster. */
const MAX_UNAVAILABLE = 2

/** One in this many kills, stops and pauses affects all nodes. */
const ALL_ONE_IN = 8

const KINDS = ['kill', 'stop', 'pause', 'disconnect', 'block', 'block'] as const

export interface Fault {
  readonly kind: (typeof KINDS)[number]
  /** The start time, relative to the start of the plan. */
  readonly atMs: number
  readonly lengthMs: number
  /** The affected nodes: one, or occasionally all. */
  readonly nodes: readonly string[]
  /** The links to block or disconnect. */
  readonly links: readonly (readonly [from: string, to: string])[]
}

/** Returns a random schedule of faults, ordered by start time. */
export function planFaults(
  random: Random,
  nodes: readonly string[],
  clients: readonly string[],
  durationMs: number,
): Fault[] {
  const pick = <T>(from: readonly T[]): T => from[random.int(from.length)]!
  const faults: Fault[] = []
  for (let atMs = 0; ;) {
    atMs += Math.round(-Math.log(1 - random.fraction()) * MEAN_INTERVAL_MS)
    if (atMs >= durationMs) return faults
    const kind = pick(KINDS)
    const node = pick(nodes)
    const affected = random.int(ALL_ONE_IN) === 0 ? nodes : [node]
    const lengthMs = Math.min(random.int(MAX_DURATION_MS), durationMs - atMs)
    const links =
      kind === 'block'
        ? linksToBlock(random, node, nodes, clients)
        : [[node, pick([...nodes, ...clients].filter((each) => each !== node))] as const]
    const fault = { kind, atMs, lengthMs, nodes: affected, links }
    if (isPossible(fault, faults)) faults.push(fault)
  }
}

const isOutage = ({ kind }: Fault): boolean =>
  kind === 'kill' || kind === 'stop' || kind === 'pause'

function isPossible(fault: Fault, before: readonly Fault[]): boolean {
  const current = before.filter(({ atMs, lengthMs }) => atMs + lengthMs >= fault.atMs)
  if (fault.kind === 'block') return current.every(({ kind }) => kind !== 'block')
  if (!isOutage(fault)) return true
  const unavailable = current.filter(isOutage).flatMap(({ nodes }) => nodes)
  if (fault.nodes.length > 1) return unavailable.length === 0
  return unavailable.length < MAX_UNAVAILABLE && !unavailable.includes(fault.nodes[0]!)
}

/** Picks random links, or isolates one node or a random subset in one or both directions. */
function linksToBlock(
  random: Random,
  isolated: string,
  nodes: readonly string[],
  clients: readonly string[],
): [string, string][] {
  const names = [...nodes, ...clients]
  const side = new Set(random.int(2) === 0 ? [isolated] : names.filter(() => random.int(2) === 0))
  const kind = random.int(4)
  const isBlocked = (from: string, to: string): boolean => {
    const isApart = side.has(from) !== side.has(to)
    if (kind === 0) return random.int(4) === 0
    return isApart && (kind > 1 || side.has(from))
  }
  return names.flatMap((from) =>
    names
      .filter((to) => from !== to && isBlocked(from, to))
      .map((to): [string, string] => [from, to]),
  )
}
