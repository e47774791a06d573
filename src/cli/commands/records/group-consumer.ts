// Implements `samsa consume --group` with the consumer of kafka-console-consumer.

import { END, FIRST } from '../../../admin/position.js'
import { EARLIEST, LATEST, listOffsets, READ_COMMITTED } from '../../../client/list-offsets.js'
import { partitionsIn } from '../../../client/metadata.js'
import { FetchedRecords, recordView } from '../../../observe/inspect/records.js'
import { type RecordModel, recordModel } from '../../../operations/models.js'
import { MAGIC_V2, magic } from '../../../protocol/records/index.js'
import { partitionName } from '../../../protocol/topic-partition.js'
import type { CommandContext } from '../../context/command.js'
import { LazyConnections } from '../../context/connections.js'
import { UsageError } from '../../parsing/usage.js'
import { type Fetched, type Position, TopicConsumer } from '../../tools/console/consumer.js'
import { GroupMember } from '../../tools/console/group-member.js'
import type { DecodedRecord } from './record-decoder.js'
import type { RecordPrinter } from './record-printer.js'
import type { RecordRange } from './record-range.js'

const READ_UNCOMMITTED = 0
const COMMIT_INTERVAL_MS = 1000
const MEMBERSHIP = {
  groupInstanceId: null,
  // Short, because a command that is killed does not leave the group.
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 60_000,
  heartbeatIntervalMs: 1000,
}

interface GroupReading {
  readonly topic: string
  readonly range: RecordRange
  readonly follows: boolean
  readonly select: (models: readonly RecordModel[]) => AsyncIterable<readonly DecodedRecord[]>
  readonly printer: RecordPrinter
}

/** Prints up to `max` records as a member of a group, and commits. @throws UsageError, KafkaError */
export async function consumeAsGroup(
  call: CommandContext,
  reading: GroupReading,
  max: number,
): Promise<void> {
  const { topic, range, follows } = reading
  const groupId = call.value('group')!
  const resetTo = resetTimestamp(range)
  const isolationLevel = call.has('uncommitted') ? READ_UNCOMMITTED : READ_COMMITTED
  const { brokers } = await call.kafka()
  const partitions = partitionsIn([await brokers.topicWithLeaders(topic)])
  const ends = await listOffsets(brokers, partitions, LATEST, isolationLevel)
  const isAtEnd = (position: Position): boolean =>
    position.offset !== undefined && position.offset >= (ends.get(partitionName(position)) ?? 0)
  const blocking = new LazyConnections(call.value, call.environment)
  const member = new GroupMember(brokers, (await blocking.kafka()).brokers, {
    ...MEMBERSHIP,
    groupId,
  })
  const consumer = new TopicConsumer(brokers, {
    topics: topic,
    includesInternalTopics: true,
    mayCreateTopic: false,
    only: undefined,
    resetTo: () => resetTo,
    isolationLevel,
    group: { id: groupId, member },
    commitIntervalMs: COMMIT_INTERVAL_MS,
    warn: call.notify,
  })
  const poll = interruptible(call, consumer)
  try {
    await reading.printer.add([])
    let remaining = max
    while (remaining > 0) {
      const fetched = await poll()
      if (fetched === undefined) return
      for (const each of fetched) remaining -= await printFetched(reading, each, remaining)
      if (!follows && !member.mustJoin && consumer.positions.every(isAtEnd)) return
    }
  } finally {
    await consumer.close()
    await blocking.close()
  }
}

/** Returns the start of partitions without a committed offset. @throws UsageError */
function resetTimestamp({ from, shift, until = END }: RecordRange): bigint {
  if (shift === 0 && until === END) {
    if (from === FIRST) return EARLIEST
    if (from === END) return LATEST
  }
  throw new UsageError(
    '--group resumes at the committed offsets, and accepts only the positions earliest and latest; move the group with samsa groups reset GROUP --to PLACE',
  )
}

/** Returns a poll function that resolves to undefined after a stop signal, even during a rebalance. */
function interruptible(
  call: CommandContext,
  consumer: TopicConsumer,
): () => Promise<readonly Fetched[] | undefined> {
  let isStopped = false
  let interrupt = (): void => {}
  call.onStopSignal((exitCode) => {
    call.setExitCode?.(exitCode)
    isStopped = true
    interrupt()
  })
  return () =>
    new Promise((resolve, reject) => {
      interrupt = () => resolve(undefined)
      if (isStopped) interrupt()
      else consumer.poll().then(resolve, reject)
    })
}

/** Prints up to `max` selected records, and then advances the position. @returns their number */
async function printFetched(
  { select, printer }: GroupReading,
  [position, data]: Fetched,
  max: number,
): Promise<number> {
  if (max === 0) return 0
  if (magic(data.records!, 0) < MAGIC_V2) {
    throw new Error(
      `${partitionName(position)} has records from before Kafka 0.11, which --group cannot read`,
    )
  }
  const records = new FetchedRecords(data, position.offset!)
  const models = Array.from(records, ([batch, at, record]) =>
    recordModel(recordView(position.topic, position.partition, batch, at, record)),
  )
  let count = 0
  for await (const chunk of select(models)) {
    const shown = chunk.slice(0, max - count)
    await printer.add(shown)
    count += shown.length
    if (count < max) continue
    advance(position, shown.at(-1)!.model.offset + 1)
    return count
  }
  advance(position, Math.max(position.offset!, records.nextOffset))
  return count
}

function advance(position: Position, offset: number): void {
  position.offset = offset
  // The epoch of the previous commit does not apply to this offset.
  position.leaderEpoch = -1
}
