import { nearestName } from '../../../../metadata/config/nearest-name.ts'
import type { TopicPartition } from '../../../../protocol/topic-partition.ts'
import { listText } from '../../../../util/format.ts'
import type { GroupDetail, ReadPartition } from '../evidence/group-detail.ts'
import type { PartitionState, TopicStates } from '../evidence/topic-state.ts'
import type { BlockedPartition } from '../evidence/transactions.ts'
import { type Finding, finding } from '../rules/finding.ts'

/** A consumer's position in a partition. */
export interface FetchPosition extends TopicPartition {
  readonly fetchOffset: number
  /** Whether the consumer was seen receiving records from this partition. */
  readonly hasReceived: boolean
  /** Whether it looked up this position as the latest offset before its first fetch. */
  readonly isStart: boolean
}

export interface Reader {
  readonly partitions: readonly FetchPosition[]
  /** Whether it uses `isolation.level=read_committed`. */
  readonly isCommittedOnly: boolean
  /** The groups that it is a member of. */
  readonly groups: readonly GroupDetail[]
}

/** The records that are available in the cluster. */
export interface ClusterState {
  readonly topics: TopicStates
  readonly heldBack: readonly BlockedPartition[]
  /** Partitions that contain only aborted records. */
  readonly aborted: readonly TopicPartition[]
}

interface PartitionPosition extends FetchPosition, PartitionState {}

/**
 * Explains why a consumer receives no records, based on the logs, the committed offsets and its
 * fetch position. Returns nothing while it still has records to read.
 */
export function diagnoseIdleConsumer(reader: Reader, cluster: ClusterState): readonly Finding[] {
  const { topics } = cluster
  const all = reader.partitions.flatMap((each): readonly PartitionPosition[] => {
    const now = topics.get(each.topic)?.find(({ partition }) => partition === each.partition)
    // A second spread is many times slower, and a diagnosis has thousands of positions.
    return now === undefined ? [] : [Object.assign({}, each, now)]
  })
  const held = reader.isCommittedOnly ? all.filter(isHeld) : []
  const ended = all.filter(({ fetchOffset, highWatermark }) => fetchOffset >= highWatermark)
  if (held.length + ended.length < all.length) return []
  const names = new Set(ended.map(({ topic }) => topic))
  return [
    ...held.map((each) => openTransaction(each, cluster)),
    ...[...names].flatMap((topic) => {
      const positions = ended.filter((each) => each.topic === topic)
      return atTheEnd(topic, positions, reader, cluster)
    }),
  ]
}

const isHeld = ({ fetchOffset, lastStableOffset, highWatermark }: PartitionPosition): boolean =>
  fetchOffset >= lastStableOffset && fetchOffset < highWatermark

const nameOf = ({ topic, partition }: TopicPartition): string => `\`${topic}-${partition}\``
const namesOf = (places: readonly TopicPartition[]): string => listText(places.map(nameOf))
const countIn = (partitions: readonly PartitionState[]): number =>
  partitions.reduce((sum, each) => sum + each.highWatermark - each.logStartOffset, 0)
const isSame = (a: TopicPartition, b: TopicPartition): boolean =>
  a.topic === b.topic && a.partition === b.partition

function openTransaction(at: PartitionPosition, { heldBack }: ClusterState): Finding {
  const by = heldBack.find((each) => isSame(each, at))?.by
  const transaction =
    by === undefined
      ? 'a transaction'
      : `the transaction of ${by.transactionalId === null ? `producer ${by.producerId}` : `\`${by.transactionalId}\``}`
  const text = `There are records in ${nameOf(at)} from offset ${at.lastStableOffset}, but ${transaction} is still open there, and this client reads committed records only (\`isolation.level=read_committed\`).`
  const links = { see: ['transactions'] }
  if (by?.isHanging) {
    return finding(
      'hanging-transaction',
      `${text} It is a hanging transaction, unknown to the coordinator, so you must abort it.`,
      links,
    )
  }
  return finding('open-transaction', text, links)
}

/** Explains the partitions of one topic in which the consumer is at the end. */
function atTheEnd(
  topic: string,
  positions: readonly PartitionPosition[],
  reader: Reader,
  { topics, aborted }: ClusterState,
): readonly Finding[] {
  const all = topics.get(topic)!
  if (countIn(all) === 0) {
    return all.some((each) => each.isTopicIncomplete) ? [] : [emptyTopic(topic, all, topics)]
  }
  const withRecords = positions.filter((each) => countIn([each]) > 0)
  if (withRecords.length === 0) return [elsewhere(topic, positions, all)]
  const isAborted = (at: PartitionPosition) =>
    reader.isCommittedOnly && aborted.some((each) => isSame(each, at))
  const [abortedOnly, readable] = [
    withRecords.filter(isAborted),
    withRecords.filter((at) => !isAborted(at)),
  ]
  return [
    ...(abortedOnly.length === 0 ? [] : [allAborted(abortedOnly)]),
    ...(readable.length === 0 ? [] : afterAllRecords(readable, reader)),
  ]
}

function emptyTopic(topic: string, all: readonly PartitionState[], topics: TopicStates): Finding {
  const see = ['topics', topic]
  const written = all.filter(({ highWatermark }) => highWatermark > 0)
  if (written.length > 0) {
    const text = `All records of ${namesOf(written)} were deleted, by retention or by a DeleteRecords request.`
    return finding('records-deleted', text, { see })
  }
  const others = [...topics].filter(([, partitions]) => countIn(partitions) > 0)
  const suggestion = nearestName(
    topic,
    others.map(([name]) => name),
  )
  const hint = suggestion === undefined ? '' : ` The similar topic \`${suggestion}\` has records.`
  const text = `No records have been produced to ${namesOf(all)} yet.${hint}`
  return finding('empty-topic', text, { see: ['topics', suggestion ?? topic] })
}

/** Reports that the topic's records are in partitions that the consumer does not fetch. */
function elsewhere(
  topic: string,
  positions: readonly PartitionPosition[],
  all: readonly PartitionState[],
): Finding {
  const others = all.filter((each) => countIn([each]) > 0)
  const text = `The client fetches ${namesOf(positions)}, which ${positions.length === 1 ? 'is' : 'are'} empty. The records of \`${topic}\` are in ${namesOf(others)}.`
  return finding('records-elsewhere', text, { see: ['topics', topic] })
}

function allAborted(positions: readonly PartitionPosition[]): Finding {
  const text = `All records in ${namesOf(positions)} belong to aborted transactions. This client reads committed records only (\`isolation.level=read_committed\`), so it skips them.`
  return finding('only-aborted', text, { see: ['topics', positions[0]!.topic] })
}

/** A position at the end of a partition, with the progress of the consumer's group. */
interface EndPosition extends PartitionPosition, Pick<ReadPartition, 'committed' | 'lag'> {
  readonly groupId: string | undefined
}

const END_TEXTS = {
  'offset-deleted': ([at]) =>
    `Group \`${at!.groupId}\` committed offset ${at!.committed} of ${nameOf(at!)}, but that offset has been deleted: the log starts at ${at!.logStartOffset}. The client continued at the end, which is the effect of \`auto.offset.reset=latest\`.`,
  'started-at-end': (all) =>
    `The client started at the end of ${namesOf(all)}, after the existing records, and receives only new records. It looked up the latest offset, as a consumer does with \`auto.offset.reset=latest\` (kafkajs: \`fromBeginning: false\`).`,
  'at-end': (all) => `The client is at the end of ${namesOf(all)}.`,
  'committed-to-end': (all) =>
    `Group \`${all[0]!.groupId}\` has committed the end of ${namesOf(all)}. Its consumers resume from there, regardless of \`auto.offset.reset\`.`,
  'fetched-uncommitted': (all) =>
    `The client has fetched up to the end of ${namesOf(all)}. Group \`${all[0]!.groupId}\` has a lag of ${all.reduce((sum, at) => sum + at.lag!, 0)} there.`,
} satisfies Record<string, (positions: readonly EndPosition[]) => string>
type EndRule = keyof typeof END_TEXTS

/** Reports how the consumer reached the end of partitions that have records. */
function afterAllRecords(
  positions: readonly PartitionPosition[],
  { groups }: Reader,
): readonly Finding[] {
  const found = new Map<string, { readonly rule: EndRule; readonly all: EndPosition[] }>()
  for (const position of positions) {
    const readers = groups.flatMap(({ groupId, partitions }) =>
      partitions
        .filter((each) => each.owner !== null && isSame(each, position))
        .map((each) => ({ ...each, groupId })),
    )
    // A Fetch names no group, so the position is ambiguous if several groups share the client id.
    if (readers.length > 1) continue
    const { groupId, committed = null, lag = null } = readers[0] ?? {}
    const at = { ...position, groupId, committed, lag }
    const rule = endRule(at)
    if (rule === undefined) continue
    const key = `${rule} ${groupId}`
    found.getOrInsert(key, { rule, all: [] }).all.push(at)
  }
  return [...found.values()].map(({ rule, all }) => {
    const { groupId } = all[0]!
    return finding(
      rule,
      END_TEXTS[rule](all),
      groupId === undefined ? {} : { see: ['groups', groupId] },
    )
  })
}

function endRule(at: EndPosition): EndRule | undefined {
  const { committed, lag, hasReceived, isStart, logStartOffset, highWatermark } = at
  if (committed === null) {
    if (hasReceived) return undefined
    return isStart ? 'started-at-end' : 'at-end'
  }
  if (committed < logStartOffset && isStart) return 'offset-deleted'
  if (committed >= highWatermark) return hasReceived ? undefined : 'committed-to-end'
  return lag ? 'fetched-uncommitted' : undefined
}
