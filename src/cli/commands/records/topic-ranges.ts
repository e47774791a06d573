// Resolves the options of a read to a range of offsets in each partition.

import { END, FIRST, type Position, resolvePosition } from '../../../admin/position.js'
import {
  damageError,
  damageText,
  type OffsetRange,
  type OnDamage,
  offsetsText,
} from '../../../client/consumer/fetched-records.js'
import { TopicReader } from '../../../client/consumer/topic-reader.js'
import { LATEST, type Offsets, offsetIn } from '../../../client/list-offsets.js'
import { waitForMarkers } from '../../../observe/inspect/transactions.js'
import { KafkaError } from '../../../protocol/errors.js'
import type { CommandContext } from '../../context/command.js'
import { UsageError } from '../../parsing/usage.js'
import type { RecordRange } from './record-range.js'

const DAMAGE_ACTIONS = ['fail', 'skip', 'read'] as const
type DamageAction = (typeof DAMAGE_ACTIONS)[number]

export interface ReadReports {
  /** Receives the warnings about records that are omitted or damaged. */
  readonly warn: (warning: string) => void
  /** The default of `--on-corrupt` (default: fail). */
  readonly onCorrupt?: DamageAction
}

export interface PartitionRange extends OffsetRange {
  /** Whether an open transaction ends the range early. */
  readonly hasOpenTransaction: boolean
}

/** @throws UsageError, KafkaError */
export async function openReader(
  call: CommandContext,
  { partition }: RecordRange,
  reports: ReadReports,
): Promise<TopicReader> {
  const onDamage = damagePolicy(call, reports)
  const isolation = call.has('uncommitted') ? 'read_uncommitted' : 'read_committed'
  const options = { topic: call.args[0]!, partition, isolation, onDamage } as const
  return TopicReader.open((await call.kafka()).brokers, { ...options, warn: reports.warn })
}

function damagePolicy(call: CommandContext, { warn, onCorrupt = 'fail' }: ReadReports): OnDamage {
  const text = call.value('on-corrupt') ?? onCorrupt
  const action = DAMAGE_ACTIONS.find((each) => each === text)
  if (action === undefined) {
    throw new UsageError(`--on-corrupt ${text}: expected one of ${DAMAGE_ACTIONS.join(', ')}`)
  }
  return (damage) => {
    const isReadable = damage.kind === 'corrupt'
    if (action === 'fail') {
      const reading = isReadable ? '\nTo read them as they are, add --on-corrupt read' : ''
      throw damageError(damage, `\nTo omit these records, add --on-corrupt skip${reading}`)
    }
    if (action === 'read' && isReadable) {
      warn(`${damageText(damage)}, so its records may be damaged`)
      return 'read'
    }
    const reason = isReadable ? 'do not match their CRC' : 'have records from before Kafka 0.11'
    warn(`skipped ${offsetsText(damage)}, which ${reason}`)
    return 'skip'
  }
}

/** Returns the range of each selected partition. It is empty if it starts after its end. @throws KafkaError */
export async function resolveRanges(
  reader: TopicReader,
  { from, shift, until = END }: RecordRange,
): Promise<PartitionRange[]> {
  const { topic } = reader.options
  const ends = await reader.offsetsAt(LATEST)
  const resolve = (position: Position): Promise<Offsets> =>
    resolvePosition(position, async (time) => (time === LATEST ? ends : reader.offsetsAt(time)))
  const stableEnds = await readableEnds(reader, ends)
  const starts = await resolve(from)
  const limits = await resolve(until)
  const shiftLimits = shift < 0 ? await resolve(FIRST) : ends
  const clamp = shift < 0 ? Math.max : Math.min
  // The read reports a specified offset that has been deleted. 0 usually just means the beginning.
  const givenOffset = 'offset' in from && from.offset > 0 ? from.offset : Number.POSITIVE_INFINITY
  await reader.requireSameTopic()
  return reader.partitions.map((partition) => {
    const at = (offsets: Offsets): number => offsetIn(offsets, topic, partition)
    const start =
      shift === 0 ? Math.min(at(starts), givenOffset) : clamp(at(starts) + shift, at(shiftLimits))
    const limit = Math.min(at(limits), at(ends))
    const to = Math.min(limit, at(stableEnds))
    return { topic, partition, from: start, to, hasOpenTransaction: Math.max(start, to) < limit }
  })
}

/** Returns the last stable offsets for `read_committed`, including transactions that have just ended. */
async function readableEnds(reader: TopicReader, highWatermarks: Offsets): Promise<Offsets> {
  const { brokers } = reader
  const { topic, isolation } = reader.options
  if (isolation === 'read_uncommitted') return highWatermarks
  const stable = await reader.offsetsAt(LATEST, isolation)
  if ([...stable].every(([name, offset]) => offset >= highWatermarks.get(name)!)) return stable
  try {
    await waitForMarkers(() => brokers, [topic], brokers.clock)
  } catch (error) {
    // A coordinator is unavailable, so its transactions count as open.
    if (!(error instanceof KafkaError)) throw error
  }
  return reader.offsetsAt(LATEST, isolation)
}

/** Describes each range that an open transaction ends, as in `orders-0 stops at offset 5, where…`. */
export const openTransactionsIn = (ranges: readonly PartitionRange[]): string[] =>
  ranges
    .filter(({ hasOpenTransaction }) => hasOpenTransaction)
    .map(({ topic, partition, to }) => {
      return `${topic}-${partition} stops at offset ${to}, where a transaction is open`
    })
