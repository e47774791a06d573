import {
  type Image,
  type ImageGroup,
  type ImageShareGroup,
  type ImageTopic,
  mapSlices,
  type ResourceConfigs,
} from './image.ts'

/**
 * A broker's state at one point in time: topics with their records and configs, committed offsets, share
 * group state, and dynamic configs. It excludes client state: group members, producers and open transactions.
 */
export class BrokerSnapshot implements Image {
  readonly topics: readonly ImageTopic<readonly Buffer[]>[]
  readonly groups: readonly ImageGroup[]
  readonly configs: readonly ResourceConfigs[]
  readonly shareGroups: readonly ImageShareGroup[]
  readonly seedRecord: string | undefined

  constructor(image: Image<readonly Buffer[]>) {
    this.topics = image.topics
    this.groups = image.groups
    this.configs = image.configs
    this.shareGroups = image.shareGroups
    this.seedRecord = image.seedRecord
  }

  /** Total size of the records in bytes. */
  get bytes(): number {
    let bytes = 0
    for (const { partitions } of this.topics) {
      for (const { slices } of partitions) {
        for (const { length } of slices) bytes += length
      }
    }
    return bytes
  }
}

/** Reads an image's records into memory. */
export async function toSnapshot(image: Image): Promise<BrokerSnapshot> {
  return new BrokerSnapshot(await mapSlices(image, (slices) => Array.fromAsync(slices)))
}

/**
 * Checks the type of a snapshot. Accepts one from another copy of this package or from a structured clone
 * (`v8.serialize`, a worker), but not from JSON, which loses data.
 * @param value snapshots from older releases may lack `shareGroups`
 * @throws TypeError
 */
export async function requireSnapshot(value: BrokerSnapshot): Promise<Image> {
  const { topics, groups, configs, shareGroups = [], seedRecord } = Object(value) as BrokerSnapshot
  const isOne =
    Array.isArray(groups) &&
    Array.isArray(shareGroups) &&
    all(configs, (resource) => isMap(resource.configs)) &&
    all(topics, (topic) => {
      const hasRecords = all(topic.partitions, ({ slices }) => all(slices, ArrayBuffer.isView))
      return isMap(topic.configs) && hasRecords
    })
  if (!isOne) throw new TypeError('Cannot restore: the value is not a broker snapshot')
  // A structured clone turns a Buffer into a Uint8Array.
  return mapSlices({ topics, groups, configs, shareGroups, seedRecord }, (slices) =>
    slices.map(({ buffer, byteOffset, length }) => Buffer.from(buffer, byteOffset, length)),
  )
}

function all<T>(list: readonly T[] | undefined, is: (element: T) => boolean): boolean {
  return Array.isArray(list) && list.every(is)
}

/** Not instanceof: test runners that isolate modules create maps in other realms. */
const isMap = (value: unknown): boolean => Object.prototype.toString.call(value) === '[object Map]'
