// The remedies for consumers that differ between libraries by more than the name of a setting.

import type { Library } from '../../evidence/libraries.ts'
import type { Remedy, RemedyContext } from './remedy.ts'

type Sentences = Readonly<Partial<Record<Library, string>>>

const HEARTBEATS: Sentences = {
  kafkajs:
    'kafkajs sends no heartbeats while a handler runs, unless the handler calls `heartbeat()`.',
  NestJS:
    'NestJS sends no heartbeats while a handler runs, unless it calls the function from `KafkaContext.getHeartbeat()`.',
  aiokafka:
    'aiokafka sends no heartbeats while the event loop is blocked, so move blocking calls to `asyncio.to_thread()`.',
  '@platformatic/kafka': 'The client sends no heartbeats while the event loop is blocked.',
}

export const keepSession: Remedy = ({ library, setting, sessionConfig }) => [
  (library && HEARTBEATS[library]) ??
    'Look for a blocked event loop, a debugger or a suspended process.',
  `If the pause is needed, raise ${sessionConfig ? `the group config \`${sessionConfig}\`` : setting('session.timeout.ms')} above its duration and above three heartbeat intervals.`,
]

export const explainLag = ({ groupId, command }: RemedyContext): string | false =>
  groupId !== undefined &&
  `If the group lags, ${command('groups describe --lag', [groupId])} shows whether a key, a partition or a consumer has most of the lag.`

export const closeOnExit: Remedy = ({ library }) => [
  library === 'NestJS'
    ? 'If its process exited, call `app.enableShutdownHooks()`, which closes the consumer on `SIGTERM` and `SIGINT`.'
    : 'If its process exited, close the consumer before the exit, also on `SIGTERM` and `SIGINT`.',
  'To shorten the wait, start samsa with `--profile fast`.',
]

const COMMITS: Sentences = {
  Sarama:
    'call `session.MarkMessage()` for each processed record, because Sarama commits only marked offsets',
  'franz-go': 'remove `kgo.DisableAutoCommit()`, or call `CommitRecords()` after processing',
  'kafka-go': 'call `CommitMessages()` after `FetchMessage()`, or use `ReadMessage()`',
  Java: 'commit after processing (Spring with a manual ack mode: `Acknowledgment.acknowledge()`), or set `enable.auto.commit=true`',
}

export function commitProgress({ library, setting }: RemedyContext): string {
  const action =
    (library && COMMITS[library]) ??
    `commit after processing, or set ${setting('enable.auto.commit=true')}`
  return `If it should resume after a restart, ${action}.`
}

const SPRING_DESERIALIZER = 'In Spring, wrap the deserializer in `ErrorHandlingDeserializer`.'

export const resumeFetching: Remedy = ({ library }) => [
  'If it should be reading, look for a blocked handler or paused partitions.',
  (library === 'Java' || library === undefined) &&
    `A Java consumer also stops at a \`RecordDeserializationException\`, until it calls \`seek()\` with the next offset. ${SPRING_DESERIALIZER}`,
]

/** Returns a sentence with the command that moves a group past the record of a problem. */
export function skipRecord(context: RemedyContext): string | undefined {
  const { groupId, topics, partition, offset, nextOffset, command } = context
  if (groupId === undefined || topics === undefined || offset === undefined) return undefined
  const commit = command('groups commit', [groupId, `${topics[0]}:${partition}=${nextOffset}`])
  return `To skip offset ${offset}, stop the consumer and run ${commit}. The group then never processes that record.`
}

export const inspectRetried: Remedy = ({ library, topics, partition, offset, command }) => [
  'Look in the log of the consumer for the error at this record.',
  library === 'Java' &&
    "Spring's `DefaultErrorHandler` discards a record after ten attempts; add a `DeadLetterPublishingRecoverer` to retain it.",
  topics &&
    partition &&
    offset &&
    `To see the record, run ${command('records', [topics[0]!], ['--partition', partition, '--from', offset, '--num', '1'])}.`,
]

export const handleFailure: Remedy = (context) => [
  'Catch the error in the handler or deserializer, and skip the record or send it to a dead-letter topic.',
  context.library === 'Java' && SPRING_DESERIALIZER,
  skipRecord(context),
]

/** Returns a sentence with the commands that move a group to the start of its unread partitions, or of its topics. */
export function readFromStart(
  context: RemedyContext,
  purpose = 'To read the skipped records',
): string | undefined {
  const { groupId, topics = [], unreadPartitions = [], command } = context
  if (groupId === undefined) return undefined
  const reset = (options: readonly string[]): string =>
    command('groups reset', [groupId], [...options, '--to', 'earliest'])
  if (unreadPartitions.length === 0) {
    const all = reset(topics.flatMap((topic) => ['--topic', topic]))
    return `To move this group to the first record, stop its consumers and run ${all}. It then also receives processed records again.`
  }
  const commands = [...Map.groupBy(unreadPartitions, ({ topic }) => topic)].map(([topic, own]) => {
    const partitions = [...new Set(own.map(({ partition }) => partition))].sort((a, b) => a - b)
    return reset(['--topic', topic, '--partition', partitions.join()])
  })
  return `${purpose}, stop the group's consumers and run ${commands.join(' and ')}.`
}

export const readAgain: Remedy = (context) => [
  `Group ${context.groupId} has committed the end of its partitions, and a committed offset overrides ${context.setting('auto.offset.reset=earliest')}.`,
  readFromStart(context),
]

const startAtEarliest = ({ setting }: RemedyContext): string =>
  `First set ${setting('auto.offset.reset=earliest')}: without a committed offset, a consumer that starts at the end skips the unread records.`

export const separateGroups: Remedy = (context) => [
  startAtEarliest(context),
  'Then give consumers of different topics different group ids. A new group also receives the records that the old one has processed.',
]

export const refreshAssignment: Remedy = (context) => [
  startAtEarliest(context),
  'Then restart a consumer.',
  context.has('metadata.max.age.ms') &&
    `To find new partitions sooner, lower ${context.setting('metadata.max.age.ms')}.`,
]

const NODE_CODECS = 'install a package for it, and register that in `CompressionCodecs` of kafkajs'
const CODECS: Sentences = {
  kafkajs: NODE_CODECS,
  NestJS: NODE_CODECS,
  'kafka-python': 'install `kafka-python[snappy,lz4,zstd]`',
  aiokafka: 'install `aiokafka[snappy,lz4,zstd]`',
}

export const mayLackCodecs = (library: Library | undefined): boolean =>
  library === undefined || library in CODECS

export const checkCodec: Remedy = ({ library }) => [
  'Look for the error in the log of the consumer, and handle it if it is from the handler or deserializer.',
  `If it names the codec, ${(library && CODECS[library]) ?? 'install that in the consumer'}.`,
]
