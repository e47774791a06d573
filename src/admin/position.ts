import type { ClusterClient } from '../client/cluster-client.js'
import {
  EARLIEST,
  LATEST,
  type Offsets,
  queryLeaders,
  timestampQuery,
} from '../client/list-offsets.js'
import { partitionsIn } from '../client/metadata.js'

/** A position in each partition: an offset, or the first record at or after a timestamp. */
export type Position =
  | { readonly offset: number }
  /** Milliseconds since the Unix epoch, {@link EARLIEST} or {@link LATEST}. */
  | { readonly timestampMs: bigint }

export const FIRST: Position = { timestampMs: EARLIEST }
export const END: Position = { timestampMs: LATEST }

/**
 * Resolves a position to offsets, clamped to the start and end of each partition.
 *
 * @param lookUp runs a {@link timestampQuery}, and omits unavailable partitions
 */
export async function resolvePosition(
  position: Position,
  lookUp: (timestamp: bigint) => Promise<Offsets>,
): Promise<Offsets> {
  const isOffset = 'offset' in position
  const found = await lookUp(isOffset ? EARLIEST : position.timestampMs)
  if (!isOffset && [...found.values()].every((offset) => offset >= 0)) return found
  const resolved = new Map<string, number>()
  for (const [name, end] of await lookUp(LATEST)) {
    const first = found.get(name)
    if (first === undefined) continue
    const wanted = isOffset ? Math.max(position.offset, first) : first
    resolved.set(name, wanted < 0 ? end : Math.min(wanted, end))
  }
  return resolved
}

/** Resolves a position in every partition that has a leader. @throws KafkaError */
export function offsetsOf(
  brokers: ClusterClient,
  topics: readonly string[],
  position: Position,
): Promise<Offsets> {
  return brokers.withRetries(async () => {
    const all = partitionsIn(await brokers.topics(topics))
    return resolvePosition(position, (time) => queryLeaders(brokers, all, timestampQuery(time)))
  })
}

/** Returns the warning that a requested offset was clamped to a partition's range. */
export const clampWarning = (partition: string, requested: number, offset: number): string =>
  `offset ${requested} is outside ${partition}; using ${offset}`
