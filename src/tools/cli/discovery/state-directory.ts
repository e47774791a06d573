import { dirname } from 'node:path'
import { absolutePath } from '../../../env/disk/absolute-path.ts'
import type { Disk } from '../../../env/disk/disk.ts'
import {
  createPrivateDirectory,
  isPrivateDirectory,
  requireWritable,
} from '../../../env/disk/host-files.ts'
import type { Environment } from '../parsing/environment.ts'

export const loginDirectoryName = (port: number): string => `at-${port}`

function inHome({ XDG_STATE_HOME, LOCALAPPDATA, HOME }: Environment): string | undefined {
  const parent = XDG_STATE_HOME || LOCALAPPDATA || (HOME && `${HOME}/.local/state`)
  return parent ? absolutePath(`${parent}/samsa`) : undefined
}

function inTemporaryDirectory({ TMPDIR, TEMP }: Environment): string {
  return absolutePath(`${TMPDIR || TEMP || '/tmp'}/samsa-${process.getuid?.() ?? 'state'}`)
}

/** Lists the directories that track this user's local brokers, skipping those that are inaccessible. */
export function listStateDirectories(disk: Disk, environment: Environment): readonly string[] {
  const temporary = inTemporaryDirectory(environment)
  // Another user could have created it, to redirect this user's commands.
  const parents = [inHome(environment), isPrivateDirectory(temporary) ? temporary : undefined]
  return parents.flatMap((parent) => {
    try {
      const entries = (parent && disk.list(parent)) || []
      return entries.filter(({ isDirectory }) => isDirectory).map(({ name }) => `${parent}/${name}`)
    } catch {
      return []
    }
  })
}

/**
 * Creates a private state directory in the user's home or, if that fails, in the temporary directory.
 *
 * @returns its path
 * @throws Error with a user-facing message
 */
export function createStateDirectory(disk: Disk, name: string, environment: Environment): string {
  const home = inHome(environment)
  const temporary = inTemporaryDirectory(environment)
  const reasons: string[] = []
  for (const parent of home === undefined ? [temporary] : [home, temporary]) {
    try {
      if (parent === temporary) createPrivateDirectory(parent)
      return create(disk, `${parent}/${name}`)
    } catch (error) {
      reasons.push((error as Error).message)
    }
  }
  throw new Error(
    `cannot create a state directory (${reasons.join('; ')}): set XDG_STATE_HOME to a writable directory`,
  )
}

/** Creates a state directory again, after it was deleted. @throws Error if another user controls its parent */
export function restoreStateDirectory(disk: Disk, directory: string): void {
  disk.makeDirectory(dirname(dirname(directory)))
  createPrivateDirectory(dirname(directory))
  create(disk, directory)
}

/** Also restricts the parent, to protect the console tokens in logs that earlier releases left readable. */
function create(disk: Disk, directory: string): string {
  disk.makeDirectory(directory)
  requireWritable(directory)
  for (const path of [directory, dirname(directory)]) {
    try {
      disk.makePrivate?.(path)
    } catch {
      // The directory may be shared or have no permissions. New files with secrets are private themselves.
    }
  }
  return directory
}
