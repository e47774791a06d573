// The facts that a project's data directory has about its users.

import { join } from 'node:path'
import { DiskError } from '../../../env/disk/disk.ts'
import { isLocked } from '../../../env/disk/disk-lock.ts'
import { namedPathType } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { PROJECT_MARKER_FILE, SEED_RECORD_FILE } from '../../../storage/file-names.ts'
import type { CleanupSettings } from '../../embedded/seed/cleanup-defaults.ts'

export const DEFAULT_DATA_DIR = 'samsa-data'
/** Separate from the single-node directory, which has a different layout. */
export const DEFAULT_CLUSTER_DIR = 'samsa-cluster'
export const DEFAULT_DATA_DIRS: readonly string[] = [DEFAULT_DATA_DIR, DEFAULT_CLUSTER_DIR]

export const NODE_DIRECTORY: RegExp = /^(broker|controller)-(\d+)$/
/** The name of a directory that `samsa up --fresh` has set aside. */
const SET_ASIDE = /\.old-\d{8}T\d{6}(-\d+)?$/

/** The content of the marker file, which stays when the broker stops. */
export interface ProjectMarker {
  /** The project file, relative to the data directory's parent. Null if `samsa up` runs without one. */
  readonly file: string | null
  /** Whether the project file had `port: 0`, which then also applies on a branch that lacks the file. */
  readonly hasFreePort?: true | undefined
  /** The earlier settings of held topics by topic ID, as release 0.8.0 stored them. */
  readonly unconfirmed?: Readonly<Record<string, Partial<CleanupSettings>>> | undefined
  /** The digests of the differences that `samsa up` has reported. */
  readonly reported?: readonly string[] | undefined
}

/** Returns undefined if no project has used the directory. */
export function readMarker(data: string): ProjectMarker | undefined {
  const has = (name: string): boolean => namedPathType(join(data, name)) !== undefined
  const read = (name: string) => new NodeDisk().readFile(join(data, name))?.toString('utf8')
  try {
    if (!has(PROJECT_MARKER_FILE)) {
      // Release 0.7.0 wrote no marker, and wrote this .gitignore only with a project file.
      const hasSeedRecord = has(SEED_RECORD_FILE) || has(`broker-0/${SEED_RECORD_FILE}`)
      const isManaged = hasSeedRecord && read('.gitignore') === '*\n'
      return isManaged ? { file: 'samsa.config.yaml' } : undefined
    }
    const marker: ProjectMarker | null = JSON.parse(read(PROJECT_MARKER_FILE) ?? '')
    return marker?.file === null || typeof marker?.file === 'string' ? marker : undefined
  } catch (error) {
    if (error instanceof DiskError || error instanceof SyntaxError) return undefined
    throw error
  }
}

/** @throws DiskError */
export function writeMarker(data: string, marker: ProjectMarker): void {
  const disk = new NodeDisk()
  const path = join(data, PROJECT_MARKER_FILE)
  const content = Buffer.from(`${JSON.stringify(marker)}\n`)
  if (!disk.readFile(path)?.equals(content)) disk.replaceFileSync(path, content)
}

/** Lists the children of a directory that a project has used for its data, except those that were set aside. */
export function listMarkedDirectories(parent: string): readonly string[] {
  return directoryNames(parent)
    .filter((name) => !SET_ASIDE.test(name))
    .map((name) => join(parent, name))
    .filter((path) => readMarker(path) !== undefined)
}

/** Lists the directories of a cluster's nodes; none for the data of a single broker. */
export const nodeDirectoriesIn = (data: string): readonly string[] =>
  directoryNames(data)
    .filter((name) => NODE_DIRECTORY.test(name))
    .map((name) => join(data, name))

/** Returns the directory that a running node has locked: the data directory itself, or that of a cluster's node. */
export async function findLockedDirectory(data: string): Promise<string | undefined> {
  for (const path of [data, ...nodeDirectoriesIn(data)]) {
    if (await isLocked(path)) return path
  }
  return undefined
}

function directoryNames(parent: string): readonly string[] {
  try {
    const entries = new NodeDisk().list(parent) ?? []
    return entries.filter(({ isDirectory }) => isDirectory).map(({ name }) => name)
  } catch (error) {
    if (error instanceof DiskError) return []
    throw error
  }
}
