import type { Disk } from '../../../env/disk/disk.ts'
import { parseUuid } from '../../../protocol/codec/uuid.ts'
import { parseProperties } from '../../../protocol/java/properties.ts'
import { META_PROPERTIES_FILE } from '../../../storage/file-names.ts'
import { textOrLatin1 } from '../../../util/text.ts'

/** The entries of a `meta.properties` file, sorted by name. */
export type MetaProperties = ReadonlyMap<string, string>

/** Kafka's `MetaPropertiesVersion` of a node with ZooKeeper. */
export const ZOOKEEPER_VERSION = '0'

/**
 * @returns undefined for an unformatted directory
 * @throws Error for an unreadable or malformed file
 */
export function readMetaProperties(disk: Disk, directory: string): MetaProperties | undefined {
  if (disk.stat(directory)?.isDirectory === false)
    throw new Error(`${directory} is not a directory`)
  const content = disk.readFile(`${directory}/${META_PROPERTIES_FILE}`)
  if (content === undefined) return undefined
  const given = parseProperties(textOrLatin1(content))
  const version = given.get('version') ?? ZOOKEEPER_VERSION
  if (version !== ZOOKEEPER_VERSION && version !== '1') {
    throw new Error(`Unable to find a MetaPropertiesVersion for version ${version}`)
  }
  const idName = version === ZOOKEEPER_VERSION ? 'broker.id' : 'node.id'
  const nodeId = given.get(idName)
  if (nodeId !== undefined && !/^-?\d+$/.test(nodeId)) {
    throw new Error(`Unable to read ${idName} as a base-10 number: ${nodeId}`)
  }
  const directoryId = given.get('directory.id')
  if (directoryId !== undefined && parseUuid(directoryId) === undefined) {
    throw new Error(`Unable to read directory.id as a Uuid: ${directoryId}`)
  }
  const names = ['cluster.id', 'directory.id', idName]
  const found = names.flatMap((name) => {
    const value = given.get(name)
    return value === undefined ? [] : ([[name, value]] as const)
  })
  return new Map(
    [...found, ['version', version]].sort(([a], [b]) => (a! < b! ? -1 : 1)) as [string, string][],
  )
}

/** Returns the cluster ID of the first formatted directory, if any. */
export function storedClusterId(disk: Disk, directories: readonly string[]): string | undefined {
  for (const directory of directories) {
    try {
      const id = readMetaProperties(disk, directory)?.get('cluster.id')
      if (id !== undefined) return id
    } catch {
      // Formatting reports this error later.
    }
  }
  return undefined
}

/**
 * Verifies that formatted directories belong to this node and are not copies of each other.
 *
 * @throws Error with Kafka's message (`MetaPropertiesEnsemble`)
 */
export function verifyDirectories(
  formatted: ReadonlyMap<string, MetaProperties>,
  clusterId: string,
  nodeId: number,
): void {
  const seen = new Map<string, string>()
  for (const [directory, properties] of formatted) {
    const path = `${directory}/${META_PROPERTIES_FILE}`
    const foundCluster = properties.get('cluster.id') ?? clusterId
    if (foundCluster !== clusterId) {
      throw new Error(
        `Invalid cluster.id in: ${path}. Expected ${clusterId}, but read ${foundCluster}`,
      )
    }
    const foundNode = Number(properties.get('node.id') ?? properties.get('broker.id') ?? nodeId)
    if (foundNode !== nodeId) {
      throw new Error(
        `Stored node id ${foundNode} doesn't match previous node id ${nodeId} in ${path}. ` +
          'If this data belongs to the node, configure the stored id. For a new node, use an empty directory.',
      )
    }
    const directoryId = properties.get('directory.id')
    if (directoryId === undefined) continue
    const duplicate = seen.get(directoryId)
    if (duplicate !== undefined) {
      throw new Error(
        `Duplicate directory ID ${directoryId} found. It was the ID of ${duplicate}, but also of ${directory}`,
      )
    }
    seen.set(directoryId, directory)
  }
}
