import type { Disk } from '../../../env/disk/disk.ts'
import { logDirectoryName, parseLogDirectoryName } from '../../../storage/file-names.ts'
import type { Log, LogDirectory } from '../../../storage/log/log.ts'
import { PartitionLog } from '../../../storage/log/partition-log.ts'
import { fileKind } from '../../capture/decode/files.ts'

/** The log storage of a broker in this process. */
export interface NodeFiles {
  readonly nodeId: number
  readonly disk: Disk
  readonly directories: readonly LogDirectory[]
  /** Returns the open logs. */
  readonly logs: () => Iterable<Log>
}

export interface DirectoryView {
  readonly nodeId: number
  readonly path: string
  /** Whether the log directory has failed. */
  readonly offline: boolean
  readonly logs: readonly LogView[]
  /** Files outside the partition directories, such as checkpoints. */
  readonly files: readonly FileView[]
}

export interface LogView {
  /** Directory name, such as `orders-0`. */
  readonly name: string
  /** Undefined if the log is not open, for example during deletion. */
  readonly bytes?: number
  readonly segments?: number
}

export interface FileView {
  readonly name: string
  readonly bytes: number
  /** Description of the file type, if known. */
  readonly what?: string
}

/** Lists the contents of the brokers' log directories. */
export const directoryViews = (nodes: readonly NodeFiles[]): readonly DirectoryView[] =>
  nodes.flatMap((node) => node.directories.map((directory) => directoryView(node, directory)))

function directoryView(node: NodeFiles, { path, offline }: LogDirectory): DirectoryView {
  const open = new Map([...node.logs()].map((log) => [log.directory, log]))
  const entries = node.disk.list(path) ?? []
  const logs = entries
    .filter(({ isDirectory }) => isDirectory)
    .map(({ name }) => {
      const log = open.get(`${path}/${name}`)
      return log === undefined ? { name } : { name, bytes: log.size, segments: log.segmentCount }
    })
  return {
    nodeId: node.nodeId,
    path,
    offline,
    logs: logs.sort(byLog),
    files: filesIn(node.disk, path),
  }
}

export function filesIn(disk: Disk, path: string): readonly FileView[] {
  return (disk.list(path) ?? [])
    .filter(({ isDirectory }) => !isDirectory)
    .map(({ name }) => {
      const what = fileKind(`${path}/${name}`)?.what
      return { name, bytes: disk.stat(`${path}/${name}`)?.size ?? 0, ...(what && { what }) }
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Sorts by topic and partition, with internal topics last. */
function byLog(a: LogView, b: LogView): number {
  const [one, other] = [a, b].map(
    ({ name }) => parseLogDirectoryName(name) ?? { topic: name, partition: 0 },
  )
  const isOwn = (topic: string) => Number(topic.startsWith('__'))
  return (
    isOwn(one!.topic) - isOwn(other!.topic) ||
    (one!.topic === other!.topic
      ? one!.partition - other!.partition
      : one!.topic < other!.topic
        ? -1
        : 1)
  )
}

/** The directory of one log. */
export interface LogLocation {
  readonly disk: Disk
  readonly path: string
  /** Undefined if the log is not open. */
  readonly log: PartitionLog | undefined
}

/** @returns undefined if the broker or directory does not exist */
export function locateLog(
  nodes: readonly NodeFiles[],
  nodeId: number,
  name: string,
): LogLocation | undefined {
  const node = nodes.find((each) => each.nodeId === nodeId)
  for (const { path } of node?.directories ?? []) {
    // Accept only listed names, which prevents path traversal.
    const isThere = node!.disk.list(path)?.some((each) => each.isDirectory && each.name === name)
    if (!isThere) continue
    const at = `${path}/${name}`
    const log = [...node!.logs()].find(
      (each) => each.directory === at || logDirectoryName(each.topic, each.partition) === name,
    )
    return { disk: node!.disk, path: at, log: log instanceof PartitionLog ? log : undefined }
  }
  return undefined
}
