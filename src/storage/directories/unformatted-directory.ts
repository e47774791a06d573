import type { Disk } from '../../env/disk/disk.ts'
import { METADATA_TOPIC } from '../../protocol/metadata-topic.ts'
import {
  BOOTSTRAP_FILE,
  BROKER_RECORD_FILE,
  CLEAN_SHUTDOWN_FILE,
  DIGESTS_FILE,
  logDirectoryName,
  META_PROPERTIES_FILE,
  PARTITION_METADATA_FILE,
  PORTS_FILE,
  PROJECT_MARKER_FILE,
  REMOVAL_MARKER_FILE,
  TEMPORARY_SUFFIX,
} from '../file-names.ts'

/** Entries that an unformatted directory may contain: the hidden files of a node, and those of a new file system or a checkout. */
const UNFORMATTED_FILES: readonly string[] = [
  '.DS_Store',
  '.gitignore',
  '.gitkeep',
  '.keep',
  '.lock',
  '.samsa.sock',
  'lost+found',
  BROKER_RECORD_FILE,
  CLEAN_SHUTDOWN_FILE,
  DIGESTS_FILE,
  PORTS_FILE,
  PROJECT_MARKER_FILE,
  REMOVAL_MARKER_FILE,
  `${META_PROPERTIES_FILE}${TEMPORARY_SUFFIX}`,
]

/** The entries that a node writes before it opens its logs, in an order in which they can be removed. */
const STARTUP_FILES: readonly string[] = [
  logDirectoryName(METADATA_TOPIC, 0),
  BOOTSTRAP_FILE,
  META_PROPERTIES_FILE,
  '.lock',
]

/** A directory without `meta.properties`, as the node found it. */
export class UnformattedDirectory {
  private readonly path: string
  private readonly names: readonly string[]
  private readonly created: readonly string[]

  /** @param created the directory and those of its parents that did not exist, outermost first */
  constructor(path: string, names: readonly string[], created: readonly string[]) {
    this.path = path
    this.names = names
    this.created = created
  }

  /**
   * Rejects a directory that may belong to another program.
   *
   * @param allowsLogs whether to accept partition logs that the user has moved or copied here
   * @throws Error with a message for the user
   */
  requireUnused(disk: Disk, allowsLogs: boolean): void {
    const { path, names } = this
    const isLog = (name: string): boolean =>
      disk.readFile(`${path}/${name}/${PARTITION_METADATA_FILE}`) !== undefined
    const isAllowed = (name: string): boolean =>
      UNFORMATTED_FILES.includes(name) || (allowsLogs && isLog(name))
    const other = names.find((name) => !isAllowed(name))
    if (other === undefined) return
    throw new Error(
      `${path} contains ${other} but no ${META_PROPERTIES_FILE}, so it is not a data directory. ` +
        (/^(broker|controller)-\d+$/.test(other)
          ? 'If it belongs to a cluster, add --brokers N.'
          : 'Specify an empty or new directory.'),
    )
  }

  /** @throws DiskError */
  restore(disk: Disk): void {
    for (const name of STARTUP_FILES) {
      if (!this.names.includes(name)) disk.remove(`${this.path}/${name}`)
    }
    for (const path of this.created.toReversed()) {
      if (disk.list(path)?.length === 0) disk.remove(path)
    }
  }
}
