import { namedPathType } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import {
  offsetOfFile,
  PARTITION_METADATA_FILE,
  parseLogDirectoryName,
} from '../../../storage/file-names.ts'
import { NODE_DIRECTORY } from '../discovery/data-directory.ts'

/** The names that samsa, Apache Kafka and the system create in a data directory, apart from current logs. */
const OWN_NAMES: readonly RegExp[] = [
  NODE_DIRECTORY,
  /-\d+\.[^.]+-(delete|future|stray)$/,
  /^(meta\.properties|bootstrap\.checkpoint|[a-z-]+-offset-checkpoint)$/,
  /^samsa-(seeded-subjects|loading|reset|undo(\.next|\.pending)?)$/,
  /^(ca\.pem|ca-key\.pem|truststore\.p12|(join|passwords)\.properties)(\.old-\d+)?$/,
  /^(client(-.+)?\.(properties|pem)|kcat(-.+)?\.conf)(\.old-\d+)?$/,
  /^\.|\.(tmp|deleted)$|^lost\+found$/,
]

/** Lists the visible entries of a data directory that no broker has created. */
export function foreignEntries(directory: string): readonly string[] {
  const disk = new NodeDisk()
  const isLog = (name: string): boolean => {
    if (parseLogDirectoryName(name) === undefined) return false
    const path = `${directory}/${name}`
    if (namedPathType(path) === 'file') return false
    const files = disk.list(path) ?? []
    return files.length === 0 || files.some((file) => isLogFile(file.name))
  }
  return (disk.list(directory) ?? [])
    .map(({ name }) => name)
    .filter((name) => !OWN_NAMES.some((pattern) => pattern.test(name)) && !isLog(name))
}

const isLogFile = (name: string): boolean =>
  name.startsWith(PARTITION_METADATA_FILE) || offsetOfFile(name) !== undefined
