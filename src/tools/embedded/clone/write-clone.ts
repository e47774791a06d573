// Copies the contents of a planned clone to its directory.

import { writePrivateFile } from '../../../env/disk/host-files.ts'
import { schemaValidationConfigs } from '../../../metadata/config/schema-validation.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { listed } from '../../../util/format.ts'
import { missingKeysWarning } from '../../cluster-client/consumer/topic-reader.ts'
import type { CopiedSubject } from '../../record-io/schemas/schema-copy.ts'
import {
  CLONE_FORMAT,
  CLONE_VERSION,
  type CloneDescription,
  type ClonedGroup,
  type ClonedTopic,
  DESCRIPTION_FILE,
} from '../seed/clone/description.ts'
import type { ClonePlan } from './clone-plan.ts'
import type { CopiedPartition, RecordListener } from './clone-records.ts'

const GITIGNORE = '# This clone has real data. To share it, run git add --force.\n*\n'

type Note = (message: string) => void

export interface CloneListener extends RecordListener {
  /** Reads the schemas, after {@link RecordListener.onBatch} has received all records. */
  copySubjects(note: Note): Promise<readonly CopiedSubject[]>
}

export interface WrittenClone {
  readonly description: CloneDescription
  readonly copied: readonly CopiedPartition[]
  /** Sentences about the differences from the source, in addition to those of the plan. */
  readonly notes: readonly string[]
}

/** @param directory must be empty @throws KafkaError, or the error of the file system */
export async function writeClone(
  plan: ClonePlan,
  directory: string,
  listener: CloneListener,
): Promise<WrittenClone> {
  writePrivateFile(`${directory}/.gitignore`, GITIGNORE)
  const copied = await plan.records.copyTo(directory, listener)
  const notes = describeRanges(copied)
  const note: Note = (message) => void notes.push(message)
  const subjects = await listener.copySubjects(note)
  const topics = describeTopics(plan, copied)
  const description: CloneDescription = {
    format: CLONE_FORMAT,
    version: CLONE_VERSION,
    createdAt: new Date(plan.brokers.clock.now()).toISOString(),
    topics: subjects.length > 0 ? topics : withoutValidation(topics, note),
    groups: [...plan.groups],
    subjects: subjects as CloneDescription['subjects'],
  }
  // Written last, so that an interrupted clone cannot be loaded.
  writePrivateFile(`${directory}/${DESCRIPTION_FILE}`, `${JSON.stringify(description, null, 2)}\n`)
  notes.push(...plan.groups.flatMap((group) => describeOutsideOffsets(group, copied)))
  if (copied.every(({ recordCount }) => recordCount === 0))
    note('the selected range has no records. Start earlier with --from or --last')
  return { description, copied, notes }
}

function describeTopics(
  { brokers, selected }: ClonePlan,
  copied: readonly CopiedPartition[],
): ClonedTopic[] {
  return [...Map.groupBy(copied, ({ range }) => range.topic)].map(([name, own]) => ({
    name,
    // A single broker has no choice.
    ...(brokers.nodeIds.length > 1 && {
      replicationFactor: selected.replicationFactors.get(name)!,
    }),
    configs: selected.topics.get(name)!.configs ?? {},
    partitions: own.map(({ stored }) => stored),
  }))
}

/** Removes the configs that need a schema registry, which only a clone with schemas starts. */
function withoutValidation(topics: readonly ClonedTopic[], note: Note): ClonedTopic[] {
  const isValidation = (config: string): boolean => Object.hasOwn(schemaValidationConfigs, config)
  const affected = topics.filter(({ configs }) => Object.keys(configs).some(isValidation))
  if (affected.length > 0) {
    const names = listed(affected.map(({ name }) => name))
    note(`omitted the schema validation configs, because the clone has no schemas: ${names}`)
  }
  return topics.map((topic) => {
    const kept = Object.entries(topic.configs).filter(([config]) => !isValidation(config))
    return { ...topic, configs: Object.fromEntries(kept) }
  })
}

function describeRanges(copied: readonly CopiedPartition[]): string[] {
  const trimmed = copied
    .filter(({ range, stored }) => range.hasLostStart || stored.startOffset > range.from)
    .map(({ range, stored }) => `${partitionName(range)} at offset ${stored.startOffset}`)
  const blocked = copied
    .filter(({ range, sourceEnd }) => sourceEnd < range.wantedEnd)
    .map(({ range, sourceEnd }) => `${partitionName(range)} at offset ${sourceEnd}`)
  const compacted = copied
    .filter(({ mayLackKeys }) => mayLackKeys)
    .map(({ range }) => partitionName(range))
  const notes: string[] = []
  if (compacted.length > 0)
    notes.push(
      `warning: ${missingKeysWarning(listed(compacted))}. To copy every key, omit --until, --num and --last`,
    )
  if (trimmed.length > 0)
    notes.push(`the source has deleted older records, so the clone starts ${listed(trimmed)}`)
  if (blocked.length > 0)
    notes.push(`the clone ends before an open transaction in ${listed(blocked)}`)
  return notes
}

function describeOutsideOffsets(
  { groupId, offsets }: ClonedGroup,
  copied: readonly CopiedPartition[],
): string[] {
  const ranges = new Map(copied.map(({ range, stored }) => [partitionName(range), stored]))
  const outside = offsets.filter((each) => {
    const { startOffset, endOffset } = ranges.get(partitionName(each))!
    return each.offset < startOffset || each.offset > endOffset
  })
  if (outside.length === 0) return []
  return [
    `the committed offsets of group ${groupId} are outside the copied range of ${listed(outside.map(partitionName))}, so its consumers will apply auto.offset.reset there`,
  ]
}
