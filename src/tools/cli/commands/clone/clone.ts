import { absolutePath } from '../../../../env/disk/absolute-path.ts'
import { createNewPrivateDirectory, namedPathType } from '../../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../../env/disk/node-disk.ts'
import { withFewerCollections } from '../../../../env/process/heap-growth.ts'
import { exitProcess } from '../../../../env/process/signals.ts'
import { DEFAULT_MEMORY_BYTES } from '../../../../node/node-properties.ts'
import { counted, listed, sizeText } from '../../../../util/format.ts'
import { samsaCommand, shellOption } from '../../../../util/shell-quote.ts'
import { type ClonePlan, planClone } from '../../../embedded/clone/clone-plan.ts'
import { type WrittenClone, writeClone } from '../../../embedded/clone/write-clone.ts'
import type { CommandOutput } from '../../context/command.ts'
import { UsageError } from '../../parsing/usage.ts'
import { Progress } from '../../terminal/progress.ts'
import { table } from '../../terminal/table.ts'
import { errorLine } from '../../terminal/terminal.ts'
import { SourceRegistry } from './clone-schemas.ts'
import type { CloneCall } from './options.ts'
import { parseCloneOptions } from './parse-options.ts'
import { UsedSchemas } from './used-schemas.ts'

/** A broker in memory also needs space for its indexes, and for the records of a test. */
const MAX_BYTES_IN_MEMORY = DEFAULT_MEMORY_BYTES / 2

/** Runs `samsa clone`. */
export async function clone(call: CloneCall): Promise<CommandOutput> {
  const [directory] = call.args
  if (!directory) throw new UsageError('DIRECTORY must not be empty')
  const options = parseCloneOptions(call)
  if (namedPathType(directory) !== undefined)
    throw new Error(`${directory} already exists. Delete it, or choose another name`)
  const { brokers } = await call.kafka()
  const registry = await SourceRegistry.open(call)
  try {
    const plan = await planClone(brokers, options)
    await registry.checkAccess([...plan.selected.topics.keys()])
    // Every check of the user's access belongs before this point.
    const notes = [...plan.notes]
    const written = await inNewDirectory(call, directory, () =>
      copy(call, plan, registry, directory),
    )
    notes.push(...written.notes)
    for (const message of notes) call.notify(message)
    return output(directory, written, notes)
  } finally {
    await registry.close()
  }
}

async function copy(
  call: CloneCall,
  plan: ClonePlan,
  registry: SourceRegistry,
  directory: string,
): Promise<WrittenClone> {
  const used = new UsedSchemas()
  const progress = new Progress(call.clock)
  try {
    return await withFewerCollections(() =>
      writeClone(plan, directory, {
        onBatch: (batches, at, topic) => used.add(batches, at, topic),
        onProgress: (bytes, total) =>
          progress.update(`copied ${sizeText(bytes)} of about ${sizeText(total)}`),
        copySubjects: (note) => registry.copy([...plan.selected.topics.keys()], used, note),
      }),
    )
  } finally {
    progress.clear()
  }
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
    return await task()
  } catch (error) {
    remove()
    throw error
  } finally {
    isRunning = false
  }
}

/** Returns the command that loads a clone with records of this size. */
export function startCommand(directory: string, bytes: number): string {
  const dataDirectory = `${absolutePath(directory)}-data`
  const store = bytes > MAX_BYTES_IN_MEMORY ? shellOption('--data-dir', dataDirectory) : '--memory'
  return samsaCommand('start', [], [store, shellOption('--seed', directory)])
}

function output(
  directory: string,
  { description: { groups, subjects }, copied }: WrittenClone,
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
  const totalBytes = topics.reduce((sum, { bytes }) => sum + bytes, 0)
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
      `cloned ${contents}. To load them, run: ${startCommand(directory, totalBytes)}`,
    ],
  }
}
