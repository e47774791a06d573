import type { Random } from '../../../src/env/random.js'

/** Between two faults, mean. */
const REST_MS = 5_000
const LONGEST_MS = 8_000
/** Nodes that are down or paused at once: with more of them hardly anything would happen. */
const AWAY_MAX = 2

/** So many times as often it is one that is killed, stopped or paused. */
const ALL_ONE_IN = 8

const KINDS = ['kill', 'stop', 'pause', 'disconnect', 'cut', 'cut'] as const

export interface Fault {
  readonly kind: (typeof KINDS)[number]
  /** Since the trouble has begun. */
  readonly atMs: number
  readonly lastsMs: number
  /** Whom it befalls: one, or now and then all at once. */
  readonly nodes: readonly string[]
  /** From whom to whom nothing gets through, or whose connections break. */
  readonly links: readonly (readonly [from: string, to: string])[]
}

/** All that is to go wrong, in order. */
export function planFaults(
  random: Random,
  nodes: readonly string[],
  clients: readonly string[],
  durationMs: number,
): Fault[] {
  const pick = <T>(from: readonly T[]): T => from[random.int(from.length)]!
  const faults: Fault[] = []
  for (let atMs = 0; ; ) {
    atMs += Math.round(-Math.log(1 - random.fraction()) * REST_MS)
    if (atMs >= durationMs) return faults
    const kind = pick(KINDS)
    const node = pick(nodes)
    const befallen = random.int(ALL_ONE_IN) === 0 ? nodes : [node]
    const lastsMs = Math.min(random.int(LONGEST_MS), durationMs - atMs)
    const links =
      kind === 'cut'
        ? linksToCut(random, node, nodes, clients)
        : [[node, pick([...nodes, ...clients].filter((each) => each !== node))] as const]
    const fault = { kind, atMs, lastsMs, nodes: befallen, links }
    if (isPossible(fault, faults)) faults.push(fault)
  }
}

const isAway = ({ kind }: Fault): boolean => kind === 'kill' || kind === 'stop' || kind === 'pause'

function isPossible(fault: Fault, before: readonly Fault[]): boolean {
  const current = before.filter(({ atMs, lastsMs }) => atMs + lastsMs >= fault.atMs)
  if (fault.kind === 'cut') return current.every(({ kind }) => kind !== 'cut')
  if (!isAway(fault)) return true
  const away = current.filter(isAway).flatMap(({ nodes }) => nodes)
  if (fault.nodes.length > 1) return away.length === 0
  return away.length < AWAY_MAX && !away.includes(fault.nodes[0]!)
}

/** Around one node, or between two halves; both ways, one way, or here and there. */
function linksToCut(
  random: Random,
  alone: string,
  nodes: readonly string[],
  clients: readonly string[],
): [string, string][] {
  const names = [...nodes, ...clients]
  const side = new Set(random.int(2) === 0 ? [alone] : names.filter(() => random.int(2) === 0))
  const kind = random.int(4)
  const isCut = (from: string, to: string): boolean => {
    const isApart = side.has(from) !== side.has(to)
    if (kind === 0) return random.int(4) === 0
    return isApart && (kind > 1 || side.has(from))
  }
  return names.flatMap((from) =>
    names.filter((to) => from !== to && isCut(from, to)).map((to): [string, string] => [from, to]),
  )
}
