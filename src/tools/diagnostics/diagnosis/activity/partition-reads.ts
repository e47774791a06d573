import { partitionName, type TopicPartition } from '../../../../protocol/topic-partition.ts'
import type { GroupOffset, ListedOffsets } from '../../history/lookup-history.ts'
import { NEVER } from '../../history/read-history.ts'
import type { HistoryView, Reader } from '../evidence/history-view.ts'
import type { PartitionState } from '../evidence/topic-state.ts'
import type { ClientRun } from './client-run.ts'

/** The origin of a consumer's first offset. `kept` is its position in a deleted topic, and `other` is unknown. */
export type StartKind = 'committed' | 'beginning' | 'end' | 'timestamp' | 'kept' | 'other'

/** A consumer's progress in one partition, over all its connections. */
export interface PartitionRead extends TopicPartition {
  readonly first: Reader
  readonly last: Reader
  /** {@link NEVER} if every fetch was out of range. */
  readonly startOffset: number
  readonly startKind: StartKind
  /** The offset that the broker rejected before the start, or {@link NEVER}. */
  readonly outOfRangeOffset: number
  readonly received: number
  readonly aborted: number
  readonly groupOffset: GroupOffset | undefined
  /** Undefined if the partition is missing, internal or without a leader. */
  readonly now: PartitionState | undefined
  /** The state that explains its last fetch: the current one, or that before it disconnected. */
  readonly seen: PartitionState | undefined
  /** Whether its client id has fetched the partition from several brokers, as after a leader change. */
  readonly isSplit: boolean
}

export const sumOf = <T>(all: readonly T[], amount: (each: T) => number): number =>
  all.reduce((sum, each) => sum + amount(each), 0)

/** @param states by partition name */
export function partitionReads(
  run: ClientRun,
  history: HistoryView,
  states: ReadonlyMap<string, PartitionState>,
): readonly PartitionRead[] {
  const listed = Map.groupBy(
    [...run.connections, ...run.possibleConnections].flatMap(({ lookups }) => [...lookups.listed]),
    ([name]) => name,
  )
  // The offsets of a deleted topic are unrelated to those of a new one with its name.
  const keyOf = ({ read }: Reader): string =>
    history.isFormerId(read.topic) ? partitionName(read) : history.nameOf(read)
  const former = run.readers.filter(({ read }) => history.isFormerId(read.topic))
  return [...Map.groupBy(run.readers, keyOf)].map(([name, readers]) => {
    const first = readers.find(({ read }) => read.startOffset !== NEVER) ?? readers[0]!
    const last = readers.at(-1)!
    const now = states.get(name)
    const groupOffset = run.offsets.get(name)
    const lookups = (listed.get(name) ?? []).map(([, offsets]) => offsets)
    const startKind = startKindOf(first.read.startOffset, groupOffset, lookups)
    const isKept = former.some(
      ({ read }) => history.nameOf(read) === name && read.nextOffset === first.read.startOffset,
    )
    return {
      topic: history.topicName(first.read.topic),
      partition: first.read.partition,
      first,
      last,
      startOffset: first.read.startOffset,
      startKind: isKept && (startKind === 'other' || startKind === 'end') ? 'kept' : startKind,
      outOfRangeOffset: readers[0]!.read.outOfRangeOffset,
      received: sumOf(readers, ({ read }) => read.deliveredRecords),
      aborted: sumOf(readers, ({ read }) => read.abortedRecords),
      groupOffset,
      now,
      isSplit: brokersOf(history.readersOf(first.read), run).size > 1,
      seen: now && !run.isConnected ? lastSeen(last, now) : now,
    }
  })
}

/** The evidence is per broker, so it does not show in which order a client has fetched from several. */
function brokersOf(readers: readonly Reader[], { first }: ClientRun): ReadonlySet<unknown> {
  const own = readers.filter(({ connection }) => connection.clientId === first.clientId)
  return new Set(own.map(({ connection }) => connection.broker))
}

function startKindOf(
  offset: number,
  groupOffset: GroupOffset | undefined,
  lookups: readonly ListedOffsets[],
): StartKind {
  if (offset === NEVER) return 'other'
  if (offset === 0) return 'beginning'
  if (groupOffset?.fetched === offset) return 'committed'
  if (lookups.some(({ earliest }) => earliest === offset)) return 'beginning'
  if (lookups.some(({ byTimestamp }) => byTimestamp === offset)) return 'timestamp'
  return lookups.some(({ latest }) => latest === offset) ? 'end' : 'other'
}

function lastSeen({ read }: Reader, now: PartitionState): PartitionState {
  if (read.highWatermark === NEVER) return now
  // Old versions of the response have only the high watermark.
  const { highWatermark } = read
  const lastStableOffset = read.lastStableOffset >= 0 ? read.lastStableOffset : highWatermark
  return {
    ...now,
    logStartOffset: Math.max(0, read.logStartOffset),
    lastStableOffset,
    highWatermark,
  }
}
