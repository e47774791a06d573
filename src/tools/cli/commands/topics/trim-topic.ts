import { partitionName } from '../../../../protocol/topic-partition.ts'
import { Admin } from '../../../admin/admin.ts'
import { applyConcurrently } from '../../../admin/changes.ts'
import { boundsOf, type Position, resolvePosition, searchWarning } from '../../../admin/position.ts'
import type { Brokers } from '../../../cluster-client/brokers.ts'
import type { OffsetRange } from '../../../cluster-client/consumer/fetched-records.ts'
import { findRecord } from '../../../cluster-client/consumer/record-search.ts'
import { partitionsIn } from '../../../cluster-client/metadata.ts'
import type { CommandContext, CommandOutput } from '../../context/command.ts'
import type { Value } from '../../parsing/options.ts'
import { UsageError } from '../../parsing/usage.ts'
import { parsePosition } from '../../parsing/values.ts'
import { cell } from '../../terminal/table.ts'
import { PARTITION_OFFSET } from '../records/record-range.ts'

/** The number of offsets per partition that are searched for older records. Reading all could take hours. */
const SAMPLED_OFFSETS = 1000

/** Deletes the records before a position, after checking it in every selected partition. */
export async function trimTopic(
  call: CommandContext<{ before: Value; partition: Value }>,
): Promise<CommandOutput> {
  const topic = call.args[0]!
  const [text, ...more] = call.values('before')
  if (text === undefined) throw new UsageError('--before PLACE is required')
  const [, named, place = text] = PARTITION_OFFSET.exec(text) ?? []
  if (more.length > 0 || call.values('partition').length > (named === undefined ? 1 : 0)) {
    throw new UsageError('specify one position, and at most one partition')
  }
  const only = named === undefined ? call.integer('partition') : Number(named)
  const position = parsePosition('before', place, call.clock.now())
  const { brokers } = await call.kafka()
  const selected = partitionsIn([await brokers.topicWithLeaders(topic, only)]).filter(
    ({ partition }) => partition === (only ?? partition),
  )
  const partitions: { partition: number; logStartOffset: number }[] = []
  const kept: OffsetRange[] = []
  let isEmpty = true
  const allBounds = await boundsOf(brokers, selected)
  // An aborted record that is newer than the time is kept too.
  const options = { isolation: 'read_uncommitted', toleratesErrors: true } as const
  const results = await Promise.all(
    allBounds.map((bounds) => resolvePosition(brokers, bounds, position, options)),
  )
  for (const [i, bounds] of allBounds.entries()) {
    const found = results[i]!
    if ('offset' in position && position.offset > found.offset) {
      throw new Error(
        `${partitionName(bounds)} ends at offset ${found.offset}, before ${position.offset}; nothing was deleted`,
      )
    }
    const warning = searchWarning(bounds, position, found)
    if (warning) call.notify(`warning: ${warning}`)
    partitions.push({ partition: bounds.partition, logStartOffset: found.offset })
    if (!warning) kept.push({ ...bounds, from: found.offset })
    isEmpty &&= found.offset === bounds.from
  }
  const older = 'timeMs' in position && (await findOlder(brokers, kept, position.timeMs))
  const admin = new Admin(() => brokers)
  const changes = partitions.map(({ partition, logStartOffset }) => ({
    name: partitionName({ topic, partition }),
    apply: () => admin.deleteRecords(topic, partition, logStartOffset),
  }))
  await applyConcurrently('trimmed', changes)
  const target = only === undefined ? topic : partitionName({ topic, partition: only })
  const end = describe(position, place)
  if (older) {
    call.notify(
      `older records remain, such as ${older}, because a trim stops at the first record that is not older`,
    )
  }
  const line = isEmpty
    ? `deleted nothing: ${target} has no records before ${end}`
    : `deleted the records of ${target} before ${end}`
  return { json: { partitions }, lines: [cell(line)] }
}

/** Names a record that is older than a time, if one is near the start of a range. */
async function findOlder(
  brokers: Brokers,
  ranges: readonly OffsetRange[],
  untilMs: number,
): Promise<string | undefined> {
  const examples = await Promise.all(
    ranges.map(async (range) => {
      const sample = { ...range, to: Math.min(range.to, range.from + SAMPLED_OFFSETS) }
      const found = await findRecord(brokers, sample, { untilMs }, { toleratesErrors: true })
      if (found.timestampMs === undefined) return undefined
      return `offset ${found.offset} of ${partitionName(range)}`
    }),
  )
  return examples.find((each) => each !== undefined)
}

function describe(position: Position, text: string): string {
  if ('offset' in position) return `offset ${text}`
  if ('edge' in position) return text
  return `the first record at or after ${new Date(position.timeMs).toISOString()}`
}
