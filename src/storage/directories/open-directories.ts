import { type Disk, DiskError, type DiskLock } from '../../env/disk/disk.ts'
import { randomUuid } from '../../env/random.ts'
import { isDeletedDirectoryName, META_PROPERTIES_FILE, parentOf } from '../file-names.ts'
import { CleanShutdownFile } from './clean-shutdown.ts'
import { DataDirectory, LOST_DIRECTORY_ID } from './data-directory.ts'
import type { LogManagerOptions } from './log-manager.ts'
import {
  decodeMetaProperties,
  encodeMetaProperties,
  type MetaProperties,
} from './meta-properties.ts'
import { UnformattedDirectory } from './unformatted-directory.ts'

/** The locked and formatted directories. */
export interface OpenedDirectories {
  readonly clusterId: string
  readonly directories: readonly DataDirectory[]
  /** Either one of {@link directories} or a separate directory. */
  readonly metadataDirectory: DataDirectory
}

/** A locked directory, before formatting. */
interface FoundDirectory {
  readonly path: string
  readonly lock: DiskLock
  /** Undefined if the directory is unformatted. */
  readonly properties: MetaProperties | undefined
  readonly unformatted: UnformattedDirectory | undefined
}

/**
 * Locks the directories, checks that they belong to this node, and formats those that are empty or missing.
 * An unreadable directory starts offline, unless it holds the metadata log or no other is usable.
 *
 * @throws Error with a message for the user, after releasing all locks
 */
export async function openDirectories(options: LogManagerOptions): Promise<OpenedDirectories> {
  const { disk } = options
  const paths = [...new Set([...options.directories, metadataPath(options)])]
  const found: (FoundDirectory | undefined)[] = []
  try {
    requireDifferent(options.directories)
    for (const path of paths) found.push(await find(options, path))
    const knownId = clusterIdOf(options, found)
    for (const each of found) each?.unformatted?.requireUnused(disk, knownId !== undefined)
    const clusterId = knownId ?? randomUuid(options.random)
    const opened = found.map((directory, i) => {
      return directory === undefined
        ? offlineDirectory(disk, paths[i]!)
        : format(options, directory, clusterId)
    })
    rejectDuplicateIds(opened)
    const directories = opened.slice(0, options.directories.length)
    if (directories.every(({ offline }) => offline)) {
      throw new Error(`none of log.dirs can be used: ${options.directories.join(', ')}`)
    }
    const metadataDirectory = opened.find(({ path }) => path === metadataPath(options))!
    return { clusterId, directories, metadataDirectory }
  } catch (error) {
    for (const directory of found) directory?.lock.release()
    throw error
  }
}

const metadataPath = ({ directories, metadataDirectory }: LogManagerOptions): string =>
  metadataDirectory ?? directories[0]!

function requireDifferent(paths: readonly string[]): void {
  if (paths.length === 0) throw new Error('log.dirs is empty')
  if (new Set(paths).size === paths.length) return
  throw new Error(`log.dirs contains a duplicate directory: ${paths.join(', ')}`)
}

/** Returns undefined if the directory's disk has failed. */
async function find(options: LogManagerOptions, path: string): Promise<FoundDirectory | undefined> {
  const { disk } = options
  let lock: DiskLock | undefined
  try {
    const created = makeDirectory(disk, path)
    // Locking creates files, so an unsupported directory is rejected first.
    const entries = readProperties(disk, path) ? [] : (disk.list(path) ?? [])
    lock = await disk.lock(path)
    const properties = readProperties(disk, path)
    const names = entries.map(({ name }) => name)
    const unformatted = properties ? undefined : new UnformattedDirectory(path, names, created)
    return { path, lock, properties, unformatted }
  } catch (error) {
    lock?.release()
    rethrowIfFatal(options, path, error)
    return undefined
  }
}

function readProperties(disk: Disk, directory: string): MetaProperties | undefined {
  const path = `${directory}/${META_PROPERTIES_FILE}`
  const content = disk.readFile(path)
  return content && decodeMetaProperties(content, path)
}

/** Creates a directory durably, and returns the paths that did not exist, outermost first. */
function makeDirectory(disk: Disk, path: string): string[] {
  const made: string[] = []
  for (let at = path; disk.stat(at) === undefined && at !== made[0]; at = parentOf(at)) {
    made.unshift(at)
  }
  disk.makeDirectory(path)
  for (const at of made) disk.syncDirectory(parentOf(at))
  return made
}

function clusterIdOf(
  { clusterId: wanted, nodeId }: LogManagerOptions,
  found: readonly (FoundDirectory | undefined)[],
): string | undefined {
  let clusterId = wanted
  for (const directory of found) {
    if (directory?.properties === undefined) continue
    const { path, properties } = directory
    clusterId ??= properties.clusterId
    if (properties.clusterId !== clusterId) {
      throw new Error(
        `${path} belongs to the cluster ${properties.clusterId}, but this node belongs to ${clusterId}`,
      )
    }
    if (properties.nodeId !== nodeId) {
      throw new Error(
        `${path} belongs to node ${properties.nodeId}, but this is node ${nodeId}. Use this node's own directory, or correct node.id.`,
      )
    }
  }
  return clusterId
}

function format(
  options: LogManagerOptions,
  { path, lock, properties, unformatted }: FoundDirectory,
  clusterId: string,
): DataDirectory {
  const { disk, random, nodeId } = options
  const directoryId = properties?.directoryId ?? randomUuid(random)
  try {
    if (properties?.directoryId === undefined) {
      const content = encodeMetaProperties({ clusterId, nodeId, directoryId })
      disk.replaceFileSync(`${path}/${META_PROPERTIES_FILE}`, content)
    }
    if (path === metadataPath(options)) removeUnfinishedCopies(disk, path)
    const hadCleanShutdown = new CleanShutdownFile(disk, path).exists
    // Probing with an existing file leaves nothing behind.
    const isCaseInsensitive =
      disk.stat(`${path}/${META_PROPERTIES_FILE.toUpperCase()}`) !== undefined
    return new DataDirectory(
      disk,
      path,
      directoryId,
      hadCleanShutdown,
      lock,
      isCaseInsensitive,
      unformatted,
    )
  } catch (error) {
    rethrowIfFatal(options, path, error)
    lock.release()
    return offlineDirectory(disk, path)
  }
}

/**
 * Removes each `*-delete` directory whose partition also has a log here. It may be an interrupted stray copy
 * that leaves no space for the metadata log. The others stay until the start can no longer be refused.
 */
function removeUnfinishedCopies(disk: Disk, directory: string): void {
  const entries = disk.list(directory) ?? []
  const names = new Set(entries.map(({ name }) => name))
  for (const { name, isDirectory } of entries) {
    if (!isDirectory || !isDeletedDirectoryName(name)) continue
    if (names.has(name.slice(0, name.lastIndexOf('.')))) disk.remove(`${directory}/${name}`)
  }
}

/** Rethrows the error, unless it is a disk failure in a directory that the node can run without. */
function rethrowIfFatal(options: LogManagerOptions, path: string, error: unknown): void {
  if (!(error instanceof DiskError)) throw error
  if (error.code === 'ELOCKED') throw new Error(error.message, { cause: error })
  if (path === metadataPath(options)) {
    throw new Error(`${path} can't be used: ${error.message}`, { cause: error })
  }
  options.logger.error({ directory: path, reason: error.message }, 'Log directory is offline')
}

function offlineDirectory(disk: Disk, path: string): DataDirectory {
  const directory = new DataDirectory(disk, path, LOST_DIRECTORY_ID, false, undefined)
  directory.offline = true
  return directory
}

// Rejects duplicate directory IDs, which result from copying a directory by hand.
function rejectDuplicateIds(directories: readonly DataDirectory[]): void {
  const byId = new Map<string, string>()
  for (const { directoryId, path, offline } of directories) {
    if (offline) continue
    const twin = byId.get(directoryId)
    if (twin !== undefined)
      throw new Error(`${twin} and ${path} have the same directory ID ${directoryId}`)
    byId.set(directoryId, path)
  }
}
