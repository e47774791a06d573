import { absolutePath } from '../../../../env/disk/absolute-path.ts'
import {
  createNewPrivateDirectory,
  namedPathType,
  writePrivateFile,
} from '../../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../../env/disk/node-disk.ts'
import { exitProcess } from '../../../../env/process/signals.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, listed } from '../../../../util/format.ts'
import { samsaCommand, shellOption } from '../../../../util/shell-quote.ts'
import type { ClusterClient } from '../../../cluster-client/cluster-client.ts'
import {
  CLONE_FORMAT,
  CLONE_VERSION,
  type CloneDescription,
  type ClonedGroup,
  DESCRIPTION_FILE,
} from '../../../embedded/seed/clone/description.ts'
import type { CommandOutput } from '../../context/command.ts'
import { UsageError } from '../../parsing/usage.ts'
import { listOf } from '../../parsing/values.ts'
import { table } from '../../terminal/table.ts'
import { errorLine } from '../../terminal/terminal.ts'
import { type CopiedTopics, copyTopics, topicPattern } from '../init/copy-topics.ts'
import { BatchSource } from './batch-source.ts'
import { readGroups, withinTopics } from './clone-groups.ts'
import { parseRangeOptions, selectRanges } from './clone-ranges.ts'
import { type CopiedPartition, RecordCopy } from './clone-records.ts'
import { SourceRegistry } from './clone-schemas.ts'
import type { CloneCall } from './options.ts'
import { parseSize, sizeText } from './sizes.ts'

const DEFAULT_MAX_SIZE = '1GB'
const GITIGNORE = '# This clone has real data. To share it, run git add --force.\n*\n'

type Settings = ReturnType<typeof parseSettings>

/** Runs `samsa clone`. */
export async function clone(call: CloneCall): Promise<CommandOutput> {
  const settings = parseSettings(call)
  if (namedPathType(settings.directory) !== undefined)
    throw new Error(`${settings.directory} already exists. Delete it, or choose another name`)
  const { brokers } = await call.kafka()
  const registry = await SourceRegistry.open(call)
  try {
    return await cloneFrom(brokers, registry, call, settings)
  } finally {
    await registry.close()
  }
}

/** @throws UsageError */
function parseSettings(call: CloneCall) {
  const [directory] = call.args
  if (!directory) throw new UsageError('DIRECTORY must not be empty')
  const groupIds = [...new Set(listOf(call.values('groups')))]
  if (groupIds.length === 0 && !call.isGiven('topics'))
    throw new UsageError('specify the data to copy with --topics, --groups or both')
  const rate = call.value('max-rate')
  return {
    directory,
    groupIds,
    patterns: new Map(call.values('topics').map((text) => [text, topicPattern(text)])),
    range: parseRangeOptions(call),
    maxBytes: parseSize('max-size', call.value('max-size') ?? DEFAULT_MAX_SIZE),
    bytesPerSecond: rate === undefined ? undefined : parseSize('max-rate', rate),
  }
}

async function cloneFrom(
  brokers: ClusterClient,
  registry: SourceRegistry,
  call: CloneCall,
  settings: Settings,
): Promise<CommandOutput> {
  const { directory } = settings
  const notes: string[] = []
  const note = (message: string): void => void notes.push(message)
  // The offsets come first, so that none is beyond the end that is read afterwards.
  const allGroups = await readGroups(brokers, settings.groupIds)
  const selected = await selectTopics(brokers, settings, allGroups, registry.hasSubjects)
  notes.push(...selected.notes)
  const counts = new Map([...selected.topics].map(([name, topic]) => [name, topic.partitions]))
  const groups = allGroups.map((group) => withinTopics(group, counts, note))
  const partitions = [...selected.topics].flatMap(([topic, { partitions: length, configs }]) => {
    const isCompacted = configs?.['cleanup.policy']?.includes('compact') ?? false
    return Array.from({ length }, (_, partition) => ({ topic, partition, isCompacted }))
  })
  const ranges = await selectRanges(brokers, partitions, groups, settings.range, note)
  const source = new BatchSource(brokers, settings.bytesPerSecond)
  const records = new RecordCopy(call, source, ranges, settings.maxBytes)
  await records.checkSize()
  return inNewDirectory(call, directory, async () => {
    const copied = await records.copyTo(directory)
    const description: CloneDescription = {
      format: CLONE_FORMAT,
      version: CLONE_VERSION,
      createdAt: new Date(call.clock.now()).toISOString(),
      topics: [...Map.groupBy(copied, ({ range }) => range.topic)].map(([name, own]) => ({
        name,
        // A single broker has no choice.
        ...(brokers.nodeIds.length > 1 && {
          replicationFactor: selected.replicationFactors.get(name)!,
        }),
        configs: selected.topics.get(name)!.configs ?? {},
        partitions: own.map(({ stored }) => stored),
      })),
      groups,
      subjects: (await registry.copy(
        [...counts.keys()],
        records.usedSchemas,
        note,
      )) as CloneDescription['subjects'],
    }
    // Written last, so that an interrupted clone cannot be loaded.
    writePrivateFile(
      `${directory}/${DESCRIPTION_FILE}`,
      `${JSON.stringify(description, null, 2)}\n`,
    )
    notes.push(...groups.flatMap((group) => describeOutsideOffsets(group, copied)))
    if (copied.every(({ recordCount }) => recordCount === 0))
      notes.push('the selected range has no records. Start earlier with --from or --last')
    for (const message of notes) call.notify(message)
    return output(directory, description, copied, notes)
  })
}

/** Creates the clone's directory for a task, and deletes it if the task fails or is interrupted. */
async function inNewDirectory<T>(
  call: CloneCall,
  directory: string,
  task: () => Promise<T>,
): Promise<T> {
  createNewPrivateDirectory(directory)
  const remove = (): void => new NodeDisk().remove(absolutePath(directory))
  let isRunning = true
  call.onStopSignal((exitCode) => {
    if (!isRunning) return
    remove()
    call.printStderr(errorLine(`interrupted (${directory} was deleted)`))
    exitProcess(exitCode)
  })
  try {
    writePrivateFile(`${directory}/.gitignore`, GITIGNORE)
    return await task()
  } catch (error) {
    remove()
    throw error
  } finally {
    isRunning = false
  }
}

/** @throws Error if a pattern matches no topic */
async function selectTopics(
  brokers: ClusterClient,
  { patterns }: Settings,
  groups: readonly ClonedGroup[],
  hasRegistry: boolean,
): Promise<CopiedTopics> {
  const consumed = new Set(groups.flatMap(({ offsets }) => offsets.map(({ topic }) => topic)))
  const isSelected = (name: string): boolean =>
    patterns.size === 0 ? consumed.has(name) : [...patterns.values()].some((p) => p.test(name))
  const copied = await copyTopics(brokers, isSelected, { hasRegistry, inheritsConfigs: false })
  for (const [text, pattern] of patterns) {
    if ([...copied.topics.keys()].some((name) => pattern.test(name))) continue
    throw new Error(
      `--topics ${text} matches no topic that can be copied. It is a regular expression for the whole name, such as 'shop.*' or 'orders|payments'`,
    )
  }
  return copied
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

function output(
  directory: string,
  { groups, subjects }: CloneDescription,
  copied: readonly CopiedPartition[],
  notes: readonly string[],
): CommandOutput {
  const topics = [...Map.groupBy(copied, ({ range }) => range.topic)].map(([name, own]) => ({
    name,
    records: own.reduce((sum, { recordCount }) => sum + recordCount, 0),
    bytes: own.reduce((sum, { stored }) => sum + (stored.file?.bytes ?? 0), 0),
    partitions: own.map(({ range, stored: { startOffset, endOffset } }) => {
      return { partition: range.partition, startOffset, endOffset }
    }),
  }))
  const rows = topics.map((t) => [t.name, t.partitions.length, t.records, sizeText(t.bytes)])
  const contents = listed([
    counted(topics.length, 'topic'),
    counted(groups.length, 'group'),
    counted(subjects.length, 'subject'),
  ])
  const start = samsaCommand('start', [], ['--memory', shellOption('--seed', directory)])
  return {
    json: {
      directory,
      topics,
      groups: groups.map(({ groupId }) => groupId),
      subjects: subjects.map(({ name }) => name),
      notes,
    },
    lines: [
      ...table(['TOPIC', 'PARTITIONS', 'RECORDS', 'SIZE'], rows),
      `cloned ${contents}. To load them, run: ${start}`,
    ],
  }
}
