// A data directory has a user's records, and can have keys and passwords.

import { restrictToOwner, writeNewFile } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'

/** Without the comment, the file marks the data of a project of release 0.7.0. */
const GITIGNORE = '# The data of a samsa broker\n*\n'

/** Returns the parent of a directory that belongs to a node of `--brokers`, or else the directory itself. */
export const clusterDirectoryOf = (directory: string): string =>
  directory.replace(/[\\/](broker|controller)-\d+$/, '')

export function hideFromGit(directory: string): void {
  try {
    writeNewFile(`${directory}/.gitignore`, GITIGNORE)
  } catch {
    // The file exists, or the start reports that the directory is not writable.
  }
}

/** Tests whether a start would create the content of a directory. */
export function isUnused(directory: string): boolean {
  try {
    return (new NodeDisk().list(directory) ?? []).every(({ name }) => name.startsWith('.'))
  } catch {
    // The start reports an unreadable directory.
    return false
  }
}

/**
 * Call this after a successful start, because a failed one removes the directory that it has created.
 * @param isSecured whether the broker has TLS or users, so that other local users must not read its files
 */
export function protectDirectory(directory: string, isSecured: boolean): void {
  hideFromGit(directory)
  try {
    if (isSecured) restrictToOwner(directory)
  } catch {
    // Another user owns the directory, and has chosen its mode.
  }
}
