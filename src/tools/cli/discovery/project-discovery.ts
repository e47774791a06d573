import { basename, dirname, join, relative } from 'node:path'
import { currentDirectory } from '../../../env/disk/absolute-path.ts'
import { isOwnPath, namedPathType, userIdOf } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { overridePathOf } from '../../embedded/project/override-path.ts'
import type { ProjectOptions } from '../../embedded/project/project.ts'
import {
  DEFAULT_DATA_DIR,
  DEFAULT_DATA_DIRS,
  listMarkedDirectories,
  readMarker,
} from './data-directory.ts'
import { DEFAULT_PORT } from './default-address.ts'

export const PROJECT_FILE = 'samsa.config.yaml'
const FILE_NAMES = [PROJECT_FILE, 'samsa.config.yml']

/** The project that a command runs in. */
export interface LocalProject {
  readonly directory: string
  /** An absolute path. Undefined if it has none, at least on this branch. */
  readonly file: string | undefined
}

/** The project that a broker was started for. */
export interface BrokerProject {
  /** The directory of its file or, without a file, the one in which the broker was started. */
  readonly directory: string
  /** An absolute path. */
  readonly file: string | undefined
  /** The digests of that file and of the files that it names, by absolute path. */
  readonly digests: Readonly<Record<string, string>>
  /** Whether the broker can have flags that `samsa up` would not pass. */
  readonly hasFlags: boolean
  /** The options that the files had, with which `samsa up` can start the broker again. They include passwords. */
  readonly options?: ProjectOptions | undefined
  /** Whether the broker was started from those options, without its seeds, after a failed restart. */
  readonly isRestored?: boolean
}

/** Returns the path of a directory's project file, if it has one. */
export const projectFileIn = (directory: string): string | undefined =>
  FILE_NAMES.map((name) => join(directory, name)).find((path) => namedPathType(path) !== undefined)

/** Tests whether commands find a file without `--project`. */
export const hasStandardName = (file: string): boolean => FILE_NAMES.includes(basename(file))

/** Returns the name of the working directory's project file, if it has one. */
export const findProjectFile = (): string | undefined => projectFileIn('')

/** Returns the absolute path of the nearest project file, in a directory or a parent. */
export function findEnclosingProject(
  start: string | undefined = currentDirectory(),
): string | undefined {
  for (const directory of searchPath(start)) {
    const file = acceptedFileIn(directory, start)
    if (file !== undefined) return file
  }
  return undefined
}

/** Returns the directory of the nearest project file or, without one, that of the data of `samsa up`. */
export function findProject(
  start: string | undefined = currentDirectory(),
): LocalProject | undefined {
  const file = findEnclosingProject(start)
  if (file !== undefined) return { directory: dirname(file), file }
  const path = [...searchPath(start)]
  // Outside a repository, the data in a parent such as the home directory belongs to no project here.
  for (const directory of path.some(isRepositoryRoot) ? path : path.slice(0, 1)) {
    if (findProjectData(directory) !== undefined) return { directory, file: undefined }
    // `samsa start` does not mark its data.
    if (namedPathType(join(directory, DEFAULT_DATA_DIR)) !== undefined) return undefined
  }
  return undefined
}

/** Like {@link findProject}, but the working directory counts as a project if there is none. */
export const currentProject = (): LocalProject =>
  findProject() ?? { directory: process.cwd(), file: undefined }

/** Returns a data directory that this directory's project has used, with or without its file. */
export function findProjectData(directory: string): string | undefined {
  const isOfProject = (path: string): boolean => {
    const file = isOwnPath(path) ? readMarker(path)?.file : undefined
    return file === null || FILE_NAMES.includes(file ?? '')
  }
  const found = DEFAULT_DATA_DIRS.map((name) => join(directory, name)).find(isOfProject)
  // A missing file may have had the key `directory`. Other parents can be too large to list.
  if (found !== undefined || !isRepositoryRoot(directory)) return found
  return listMarkedDirectories(directory).find(isOfProject)
}

/** Returns a sentence about each project file that a command in the working directory ignores. */
export function describeIgnoredFiles(): readonly string[] {
  const start = currentDirectory()
  const sentences: string[] = []
  for (const directory of searchPath(start)) {
    const used = acceptedFileIn(directory, start)
    for (const path of FILE_NAMES.map((name) => join(directory, name))) {
      const override = overridePathOf(path)!
      if (path === used) continue
      if (namedPathType(path) !== undefined) {
        sentences.push(`ignored ${path}, because ${whyIgnored(path, used)}`)
      } else if (namedPathType(override) !== undefined) {
        sentences.push(`ignored ${override}, because there is no ${basename(path)} beside it`)
      }
    }
    if (used !== undefined) break
  }
  return sentences
}

function whyIgnored(path: string, used: string | undefined): string {
  if (used !== undefined) return `${basename(used)} takes precedence`
  return `it is in a parent directory and belongs to another user (${userIdOf(path)}). To use it, run samsa in ${dirname(path)}`
}

/** Yields a directory and its parents, up to the repository's root. */
function* searchPath(start: string | undefined): Generator<string> {
  if (start === undefined) return
  for (let directory = start; ; directory = dirname(directory)) {
    yield directory
    if (dirname(directory) === directory || isRepositoryRoot(directory)) return
  }
}

/** In parents, such as `/tmp`, it ignores the files of other users. */
function acceptedFileIn(directory: string, start: string | undefined): string | undefined {
  if (directory === start) return projectFileIn(directory)
  return FILE_NAMES.map((name) => join(directory, name)).find(isOwnPath)
}

const isRepositoryRoot = (directory: string): boolean =>
  namedPathType(join(directory, '.git')) !== undefined

/** Lists the directories in which a project's broker can have its data. */
export async function possibleDataDirectories({
  directory,
  file,
}: LocalProject): Promise<readonly string[]> {
  const other = file === undefined ? findProjectData(directory) : await specifiedDirectory(file)
  const defaults = DEFAULT_DATA_DIRS.map((name) => join(directory, name))
  return [...new Set(other === undefined ? defaults : [other, ...defaults])]
}

/** Returns the value of the key `directory`, or undefined if the file is invalid. */
async function specifiedDirectory(file: string): Promise<string | undefined> {
  const disk = new NodeDisk()
  // Most files lack the key, and the loader takes longer than the rest of a command.
  const mayHaveKey = (path: string) => disk.readFile(path)?.includes('directory')
  try {
    if (![file, overridePathOf(file)!].some(mayHaveKey)) return undefined
    const { readProject } = await import('../../embedded/project/project-file.ts')
    return (await readProject(file)).options.directory
  } catch {
    return undefined
  }
}

/** Tests whether a directory's data is that of a project file with `port: 0`. */
export function hadFreePort(directory: string): boolean {
  const data = findProjectData(directory)
  return data !== undefined && readMarker(data)?.hasFreePort === true
}

/**
 * Returns the client port that a project specifies, which is 0 for any free one.
 * @throws TypeError if its file is invalid
 */
export async function projectPort({ directory, file }: LocalProject): Promise<number> {
  if (file === undefined) return hadFreePort(directory) ? 0 : DEFAULT_PORT
  const { readProject } = await import('../../embedded/project/project-file.ts')
  return (await readProject(relative('', file))).options.port ?? DEFAULT_PORT
}
