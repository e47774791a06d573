import { Admin } from '../../../admin/admin.js'
import { offsetsOf } from '../../../admin/position.js'
import { partitionsIn } from '../../../client/metadata.js'
import { partitionName } from '../../../protocol/topic-partition.js'
import type { CommandContext, CommandOutput } from '../../context/command.js'
import { UsageError } from '../../parsing/usage.js'
import { parsePosition } from '../../parsing/values.js'
import { cell } from '../../terminal/table.js'
import { PARTITION_OFFSET } from '../records/record-range.js'

/** Deletes the records before a position, after checking it in every selected partition. */
export async function trimTopic(call: CommandContext): Promise<CommandOutput> {
  const topic = call.args[0]!
  const [text, ...more] = call.values('before')
  if (text === undefined) throw new UsageError('--before PLACE is required')
  const [, named, place = text] = PARTITION_OFFSET.exec(text) ?? []
  if (more.length > 0 || call.values('partition').length > (named === undefined ? 1 : 0)) {
    throw new UsageError('specify one position, and at most one partition')
  }
  const only = named === undefined ? call.integer('partition') : Number(named)
  const position = parsePosition('before', place)
  const { brokers } = await call.kafka()
  const selected = partitionsIn([await brokers.topicWithLeaders(topic, only)]).filter(
    ({ partition }) => partition === (only ?? partition),
  )
  const offsets = await offsetsOf(brokers, [topic], position)
  const partitions = selected.map(({ partition }) => {
    const name = partitionName({ topic, partition })
    const logStartOffset = offsets.get(name)
    if (logStartOffset === undefined) throw new Error(`${name} currently has no leader`)
    if ('offset' in position && position.offset > logStartOffset) {
      throw new Error(
        `${name} ends at offset ${logStartOffset}, before ${position.offset}; nothing was deleted`,
      )
    }
    return { partition, logStartOffset }
  })
  const admin = new Admin(() => brokers)
  for (const { partition, logStartOffset } of partitions) {
    await admin.deleteRecords(topic, partition, logStartOffset)
  }
  const target = only === undefined ? topic : partitionName({ topic, partition: only })
  const end = 'offset' in position ? `offset ${place}` : place
  return { json: { partitions }, lines: [cell(`deleted the records of ${target} before ${end}`)] }
}
