import { namedPathType } from '../../env/disk/host-files.js'
import { DEFAULT_PORT } from './default-address.js'

export const PROJECT_FILE = 'samsa.config.yaml'

/** Returns the name of the working directory's project file, if it has one. */
export const findProjectFile = (): string | undefined =>
  [PROJECT_FILE, 'samsa.config.yml'].find((name) => namedPathType(name) !== undefined)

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
