import { dirname, join } from 'node:path'
import { currentDirectory } from '../../env/disk/absolute-path.js'
import { isOwnPath, namedPathType } from '../../env/disk/host-files.js'
import { DEFAULT_PORT } from './default-address.js'

export const PROJECT_FILE = 'samsa.config.yaml'
const FILE_NAMES = [PROJECT_FILE, 'samsa.config.yml']

/** Returns the name of the working directory's project file, if it has one. */
export const findProjectFile = (): string | undefined =>
  FILE_NAMES.find((name) => namedPathType(name) !== undefined)

/**
 * Returns the absolute path of the nearest project file, in the working directory or a parent. The search
 * ends at the repository's root. In parents, such as `/tmp`, it ignores the files of other users.
 */
export function findEnclosingProject(): string | undefined {
  let directory = currentDirectory()
  if (directory === undefined) return undefined
  const own = findProjectFile()
  if (own !== undefined) return join(directory, own)
  while (!isSearchRoot(directory)) {
    const parent: string = dirname(directory)
    const found = FILE_NAMES.map((name) => join(parent, name)).find(isOwnPath)
    if (found !== undefined) return found
    directory = parent
  }
  return undefined
}

const isSearchRoot = (directory: string): boolean =>
  dirname(directory) === directory || namedPathType(join(directory, '.git')) !== undefined

/**
 * Returns the port of the working directory's project, if there is one and its port is fixed.
 * @throws TypeError if its file is invalid
 */
export async function projectPort(): Promise<number | undefined> {
  const path = findProjectFile()
  if (path === undefined) return undefined
  const { readProject } = await import('../../harness/project/project-file.js')
  const { port = DEFAULT_PORT } = (await readProject(path)).options
  return port || undefined
}
