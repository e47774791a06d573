// Decides what a clone contains, and checks the user's access, before anything is written.

import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { listed } from '../../../util/format.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import type { ClonedGroup } from '../seed/clone/description.ts'
import { BatchSource } from './batch-source.ts'
import { readGroups, type SourceGroups, withinTopics } from './clone-groups.ts'
import { type RangeOptions, type SourcePartition, selectRanges } from './clone-ranges.ts'
import { RecordCopy } from './clone-records.ts'
import { type CopiedTopics, copyTopics } from './copy-topics.ts'

export interface CloneOptions {
  /** Names and patterns. If there are none, the groups' offsets select the topics. */
  readonly topics: readonly string[]
  readonly groupIds: readonly string[]
  readonly range: RangeOptions
  readonly maxBytes: number
  readonly bytesPerSecond: number | undefined
}

export interface ClonePlan {
  readonly brokers: ClusterClient
  readonly selected: CopiedTopics
  readonly groups: readonly ClonedGroup[]
  readonly records: RecordCopy
  /** Sentences about the differences from the source. */
  readonly notes: readonly string[]
}

/** @throws Error if the options select nothing or too much, or the user may not read the records */
export async function planClone(brokers: ClusterClient, options: CloneOptions): Promise<ClonePlan> {
  // The offsets come first, so that none is beyond the end that is read afterwards.
  const sourceGroups = await readGroups(brokers, options.groupIds)
  const selected = await selectTopics(brokers, options, sourceGroups)
  const notes = [...selected.notes]
  const counts = new Map([...selected.topics].map(([name, topic]) => [name, topic.partitions]))
  const groups = sourceGroups.readable.map((group) =>
    withinTopics(group, counts, (message) => notes.push(message)),
  )
  const { denied } = sourceGroups
  if (denied.length > 0)
    notes.push(`omitted groups, because the Describe permission is missing: ${listed(denied)}`)
  const followsGroups = options.range.from === undefined && options.range.last === undefined
  if (followsGroups && groups.length > 0 && selected.withUnknownConfigs.size > 0) {
    notes.push(
      `started at the earliest offsets, because these topics may be compacted: ${listed([...selected.withUnknownConfigs].sort())}`,
    )
  }
  const source = await BatchSource.open(brokers, [...counts.keys()], options.bytesPerSecond)
  const partitions = listPartitions(selected, denied.length > 0)
  const ranges = await selectRanges(brokers, partitions, groups, options.range)
  const records = new RecordCopy(source, ranges, options.maxBytes)
  await records.check()
  return { brokers, selected, groups, records, notes }
}

function selectTopics(
  brokers: ClusterClient,
  { topics }: CloneOptions,
  { readable, denied }: SourceGroups,
): Promise<CopiedTopics> {
  // The clone omits the validation configs later, if it has no schemas.
  const options = { hasRegistry: true, inheritsConfigs: false }
  if (topics.length > 0) return copyTopics(brokers, { required: topics }, options)
  if (denied.length > 0) {
    throw new KafkaError(
      ErrorCode.GROUP_AUTHORIZATION_FAILED,
      `GROUP_AUTHORIZATION_FAILED: the user lacks the Describe permission on group ${listed(denied)}. Grant it, or select the topics with --topics`,
    )
  }
  const consumed = new Set(readable.flatMap(({ offsets }) => offsets.map(({ topic }) => topic)))
  return copyTopics(brokers, { optional: [...consumed] }, options)
}

/** A table needs all its keys, and an unknown group can be at any offset. */
function listPartitions(selected: CopiedTopics, hasUnknownGroup: boolean): SourcePartition[] {
  return [...selected.topics].flatMap(([topic, { partitions: length, configs }]) => {
    const isCompacted = configs?.['cleanup.policy']?.includes('compact') ?? false
    const isWhole = isCompacted || selected.withUnknownConfigs.has(topic) || hasUnknownGroup
    return Array.from({ length }, (_, partition) => ({ topic, partition, isWhole }))
  })
}
