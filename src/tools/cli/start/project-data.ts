// Operations on the data directory of a project.

import { basename, dirname, isAbsolute, relative, resolve, sep } from 'node:path'
import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { namedPathType, realPath } from '../../../env/disk/host-files.ts'
import { mountPoints, writeDenial } from '../../../env/disk/mounts.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import type { Logger } from '../../../env/logger.ts'
import { systemClock } from '../../../env/time/clock.ts'
import { METADATA_TOPIC } from '../../../protocol/metadata-topic.ts'
import { DIGESTS_FILE, META_PROPERTIES_FILE } from '../../../storage/file-names.ts'
import { withAdvice } from '../../../util/error-message.ts'
import { counted, listed } from '../../../util/format.ts'
import { findControllerMismatch } from '../../embedded/cluster/cluster-directory.ts'
import { hideFromGit, isUnused, protectDirectory } from '../../embedded/seed/data-protection.ts'
import {
  DEFAULT_CLUSTER_DIR,
  DEFAULT_DATA_DIR,
  DEFAULT_DATA_DIRS,
  findLockedDirectory,
  listMarkedDirectories,
  NODE_DIRECTORY,
  readMarker,
  writeMarker,
} from '../discovery/data-directory.ts'
import type { BrokerProject } from '../discovery/project-discovery.ts'
import { foreignEntries } from './foreign-entries.ts'
import { isSecured, type StartArguments } from './options/arguments.ts'

/** Returns an absolute path. It does not apply to a properties file or a container. */
export const dataDirectoryOf = ({ directory, brokers }: StartArguments): string =>
  absolutePath(directory ?? (brokers === undefined ? DEFAULT_DATA_DIR : DEFAULT_CLUSTER_DIR))

const namesIn = (path: string): readonly string[] =>
  (new NodeDisk().list(path) ?? []).map(({ name }) => name)

/** Tests whether a start stores its data in {@link dataDirectoryOf}. */
export function usesDataDirectory(args: StartArguments): boolean {
  const { memory, container, configFile, settings } = args
  if (memory || container || configFile !== undefined) return false
  return !settings.some(([name]) => name === 'log.dirs' || name === 'log.dir')
}

/** Tests whether a start stores a project's data in {@link dataDirectoryOf}. */
export const hasProjectData = (args: StartArguments): boolean =>
  args.project !== undefined && usesDataDirectory(args)

/** @throws Error if the project file is missing, and the start would serve its secured data to every client */
export function requireCredentials(args: StartArguments): void {
  if (!hasProjectData(args) || args.project!.file !== undefined || isSecured(args)) return
  const path = dataDirectoryOf(args)
  const file = readMarker(path)?.file
  if (!file || namedPathType(`${path}/${DIGESTS_FILE}`) === undefined) return
  throw withAdvice(
    new Error(
      `${path} has generated credentials, but its project file ${file} is missing, so the broker would serve the data without TLS or a login.`,
    ),
    'Restore that file. To set the data aside and start without it, run: samsa up --fresh',
    'To serve the data to every client, run: samsa start --no-project',
  )
}

/**
 * Checks the data directory before a start, and hides a new one from git.
 * @throws Error with a user-facing message
 */
export function prepareProjectData(args: StartArguments, logger: Logger): void {
  const { project } = args
  if (project === undefined || !hasProjectData(args)) return
  const path = dataDirectoryOf(args)
  const isNew = namedPathType(path) === undefined
  if (isNew) reportEarlierData(args, logger)
  requireCredentials(args)
  if (project.file === undefined) return
  if (!project.hasFlags) requireSameNodes(args)
  if (isNew || args.directory === undefined) hideFromGit(path)
  if (namedPathType(`${path}/.gitignore`) === undefined) return
  const hidden = Object.keys(project.digests).filter(
    (file) => namedPathType(file) !== undefined && contains(path, file),
  )
  if (hidden.length === 0) return
  logger.warn(
    { startup: true },
    `The data directory ${path} contains ${listed(hidden.map((file) => relative(path, file)))}, and its .gitignore hides all files from git. Move the project's files out of it`,
  )
}

/** Returns the step after a start that protects its new or default directories, and those that get credentials. */
export function protectionOf(
  args: StartArguments,
  directories: readonly string[] = [],
): () => void {
  const isOwn = (path: string): boolean =>
    DEFAULT_DATA_DIRS.includes(basename(path)) || isUnused(path)
  const own = directories.filter(isOwn)
  return () => {
    // Other containers read the client files in a volume.
    for (const path of own) protectDirectory(path, isSecured(args) && !args.container)
    if (isSecured(args)) directories.forEach(hideFromGit)
  }
}

/** Names the data of the project that a new data directory replaces. */
function reportEarlierData({ directory, project }: StartArguments, logger: Logger): void {
  if (directory !== undefined && project!.hasFlags) return
  const isOfThisFile = (path: string): boolean => {
    const file = readMarker(path)?.file
    if (project!.file === undefined) return Boolean(file)
    return !file || resolve(file) === project!.file
  }
  const marked = listMarkedDirectories('.')
  const existing = DEFAULT_DATA_DIRS.filter((name) => namedPathType(name) !== undefined)
  const earlier = [...new Set([...existing, ...marked])].filter(isOfThisFile)
  if (earlier.length === 0) return
  let reason = 'the key directory has changed'
  if (project!.file === undefined) reason = 'its project file is missing'
  else if (directory === undefined && existing.length > 0)
    reason = 'a single broker and a cluster have separate data directories'
  logger.warn(
    { startup: true },
    `The earlier data stays in ${listed(earlier)}, and is not used: ${reason}`,
  )
}

/** Records that a project file manages the data, so that commands find the project without that file. */
export function markProjectData(args: StartArguments, logger: Logger): void {
  const file = args.project?.file
  if (file === undefined || !hasProjectData(args)) return
  const path = dataDirectoryOf(args)
  try {
    writeMarker(path, {
      file: relative(dirname(path), file),
      hasFreePort: args.project?.options?.port === 0 || undefined,
      reported: readMarker(path)?.reported,
    })
  } catch (error) {
    logger.warn({ err: error }, 'Failed to record the project file in the data directory')
  }
}

/** @throws Error if the data directory does not fit the project's numbers of brokers and controllers */
export function requireSameNodes(args: StartArguments): void {
  const path = dataDirectoryOf(args)
  const names = namesIn(path)
  const advice = 'To set the data aside and load the seed again, run: samsa up --fresh'
  if (args.brokers !== undefined && names.includes(META_PROPERTIES_FILE)) {
    throw withAdvice(
      new Error(`${path} holds the data of a single broker. Remove the key brokers to use it.`),
      advice,
    )
  }
  const mismatch = args.brokers && findControllerMismatch(path, args.controllers ?? 1)
  if (mismatch) throw withAdvice(new Error(mismatch), advice)
  const ids = names.flatMap((name) => /^broker-(\d+)$/.exec(name)?.[1] ?? []).map(Number)
  const isPartition = (name: string): boolean =>
    /-\d+$/.test(name) && !name.startsWith(METADATA_TOPIC)
  const isLeftOut = (id: number): boolean =>
    args.brokers === undefined ||
    (id >= args.brokers && namesIn(`${path}/broker-${id}`).some(isPartition))
  if (names.includes(META_PROPERTIES_FILE) || !ids.some(isLeftOut)) return
  const stored = Math.max(...ids) + 1
  throw withAdvice(
    new Error(
      `${path} holds the data of a cluster with ${counted(stored, 'broker')}. Set "brokers: ${stored}" to use it.`,
    ),
    advice,
  )
}

/** @throws Error if renaming the directory would move more than a broker's data */
export function requireOnlyData(path: string, { directory, digests }: BrokerProject): void {
  const names = namesIn(path).filter((name) => !name.startsWith('.'))
  if (names.length === 0) return
  requireRenamable(path)
  const advice = 'Set the key directory to a path that holds only data'
  const own = [...Object.keys(digests), directory].find((each) => contains(path, each))
  if (own !== undefined)
    throw withAdvice(
      new Error(`--fresh cannot rename ${path}, because it contains ${own}. `),
      advice,
    )
  const ownNames = [META_PROPERTIES_FILE, `${METADATA_TOPIC}-0`]
  if (!names.some((name) => ownNames.includes(name) || NODE_DIRECTORY.test(name))) {
    throw withAdvice(
      new Error(`--fresh cannot rename ${path}, because it is not a data directory. `),
      advice,
    )
  }
  const foreign = foreignEntries(path)
  if (foreign.length === 0) return
  throw new Error(
    `--fresh cannot rename ${path}, because it also contains ${listed(foreign)}. ${advice}, or move the other files out`,
  )
}

function requireRenamable(path: string): void {
  const parent = dirname(path)
  const advice =
    'To start without the data, run samsa down, move everything out of that directory, and run samsa up'
  if (mountPoints().includes(`${realPath(parent)}/${basename(path)}`))
    throw withAdvice(
      new Error(`--fresh cannot rename ${path}, because it is a mount point.`),
      advice,
    )
  if (writeDenial(parent) !== undefined)
    throw withAdvice(
      new Error(`--fresh cannot rename ${path}, because ${parent} is not writable.`),
      advice,
    )
}

function contains(directory: string, path: string): boolean {
  const steps = relative(realPath(directory), realPath(path))
  return steps.split(sep)[0] !== '..' && !isAbsolute(steps)
}

/**
 * Renames a data directory.
 * @returns its new path, or undefined if it has no data
 * @throws Error if a broker uses it
 */
export async function setAside(path: string): Promise<string | undefined> {
  const disk = new NodeDisk()
  const names = namesIn(path)
  if (names.every((name) => name.startsWith('.'))) return undefined
  if ((await findLockedDirectory(path)) !== undefined) {
    throw new Error(
      `--fresh cannot rename ${path}, because another broker uses it. Stop that broker first`,
    )
  }
  const time = new Date(systemClock.now()).toISOString().slice(0, 19).replace(/[-:]/g, '')
  let target = `${path}.old-${time}`
  for (let number = 2; namedPathType(target) !== undefined; number++)
    target = `${path}.old-${time}-${number}`
  disk.rename(path, target)
  hideFromGit(target)
  return target
}

/** Reverses {@link setAside} after a failed start. The new directory can hold only a part of the seed. */
export async function putBack(path: string, oldData: string): Promise<void> {
  if ((await findLockedDirectory(path)) !== undefined)
    throw new Error(`another broker uses ${path}`)
  const disk = new NodeDisk()
  disk.remove(path)
  disk.rename(oldData, path)
}
