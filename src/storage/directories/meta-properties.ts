import type { Disk } from '../../env/disk/disk.ts'
import { parseUuid } from '../../protocol/codec/uuid.ts'
import { parseProperties } from '../../protocol/java/properties.ts'
import { textOrLatin1 } from '../../util/text.ts'
import { META_PROPERTIES_FILE } from '../file-names.ts'

/** The content of a directory's `meta.properties` (KIP-858; Kafka's `MetaProperties`). */
export interface MetaProperties {
  readonly clusterId: string
  readonly nodeId: number
  /** Undefined if the directory was formatted before directory IDs existed. */
  readonly directoryId: string | undefined
}

const VERSION = 1
const ZOOKEEPER_VERSION = '0'

/**
 * Returns whether any of the directories has a `meta.properties`.
 *
 * @throws DiskError only if a failed disk leaves the result unknown
 */
export function isAnyFormatted(disk: Disk, directories: readonly string[]): boolean {
  let failure: unknown
  for (const directory of directories) {
    try {
      if (disk.stat(`${directory}/${META_PROPERTIES_FILE}`)) return true
    } catch (error) {
      failure ??= error
    }
  }
  if (failure !== undefined) throw failure
  return false
}

/**
 * Encodes a `meta.properties` file.
 *
 * @param nowMs time in ms since the Unix epoch, which Kafka writes as a comment
 */
export function encodeMetaProperties(properties: MetaProperties, nowMs?: number): Buffer {
  const { clusterId, nodeId, directoryId } = properties
  const lines = [
    '#',
    ...(nowMs === undefined ? [] : [`#${javaDate(nowMs)}`]),
    `node.id=${nodeId}`,
    ...(directoryId === undefined ? [] : [`directory.id=${directoryId}`]),
    `version=${VERSION}`,
    `cluster.id=${clusterId}`,
  ]
  return Buffer.from(`${lines.join('\n')}\n`)
}

/** Formats a date as Java does: `Wed Dec 23 23:38:02 UTC 2026`. */
function javaDate(ms: number): string {
  const [weekday, day, month, year, time] = new Date(ms).toUTCString().split(/,? /)
  return `${weekday} ${month} ${day} ${time} UTC ${year}`
}

/**
 * Parses a `meta.properties` file.
 *
 * @param path the file's path, for error messages
 * @throws Error if the version is unsupported or a field is missing
 */
export function decodeMetaProperties(content: Buffer, path: string): MetaProperties {
  const properties = parseProperties(textOrLatin1(content))
  const field = (name: string) => properties.get(name)?.trim()
  const version = field('version')
  if (version === undefined) throw new Error(`${path} has no version`)
  if (version === ZOOKEEPER_VERSION) {
    throw new Error(
      `${path} has version 0: it was written by a broker in ZooKeeper mode, whose topic metadata is in ` +
        'ZooKeeper. The directory is unchanged. Start with an empty directory or volume, or first migrate ' +
        'the cluster to KRaft with Apache Kafka 3.9',
    )
  }
  if (Number(version) !== VERSION) {
    throw new Error(`${path} has version ${version}; only version ${VERSION} is supported`)
  }
  const clusterId = field('cluster.id')
  const nodeId = field('node.id')
  if (clusterId === undefined || clusterId === '') throw new Error(`${path} has no cluster.id`)
  if (nodeId === undefined || !/^\d+$/.test(nodeId)) {
    throw new Error(`${path} has no numeric node.id`)
  }
  const directoryId = field('directory.id')
  const uuid = directoryId === undefined ? undefined : parseUuid(directoryId)
  if (directoryId !== undefined && uuid === undefined) {
    throw new Error(`${path} has the directory.id '${directoryId}', which is not a valid UUID`)
  }
  return { clusterId, nodeId: Number(nodeId), directoryId: uuid }
}
