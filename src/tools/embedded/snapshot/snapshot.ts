import type { ShareStateBatch } from '../../../coordinator/share/persister.js'
import type { ConfigResourceType } from '../../../metadata/config/resource.js'
import type { CommittedOffset } from '../../admin/views.js'
import type { CleanupSettings } from '../seed/cleanup-defaults.js'

/** A partition's record batches, as stored in its log. */
export interface PartitionSnapshot {
  readonly partition: number
  readonly logStartOffset: number
  readonly endOffset: number
  /** Buffers of whole batches, with their original offsets. */
  readonly slices: readonly Buffer[]
}

export interface TopicSnapshot {
  readonly name: string
  readonly partitionCount: number
  readonly configs: ReadonlyMap<string, string>
  /** The clean-up settings under which the records were kept, on a broker that holds topics. */
  readonly keptUnder?: readonly CleanupSettings[]
  /** The partitions that have, or have had, records. */
  readonly partitions: readonly PartitionSnapshot[]
}

export interface GroupSnapshot {
  readonly groupId: string
  readonly offsets: readonly CommittedOffset[]
}

/** A share group's state in one partition. */
export interface SharedPartitionSnapshot {
  readonly topic: string
  readonly partition: number
  readonly startOffset: number
  /** The state of delivered records from the start offset on. None is acquired. */
  readonly batches: readonly ShareStateBatch[]
}

export interface ShareGroupSnapshot {
  readonly groupId: string
  readonly partitions: readonly SharedPartitionSnapshot[]
}

/** The dynamic configs of a resource other than a topic. */
export interface ResourceConfigs {
  readonly type: ConfigResourceType
  readonly name: string
  readonly configs: ReadonlyMap<string, string>
}

/**
 * A broker's state at one point in time: topics with their records and configs, committed offsets, share
 * group state, and dynamic configs. It excludes client state: group members, producers, open transactions,
 * and records beyond the last stable offset.
 */
export class BrokerSnapshot {
  constructor(
    readonly topics: readonly TopicSnapshot[],
    readonly groups: readonly GroupSnapshot[],
    readonly configs: readonly ResourceConfigs[],
    readonly shareGroups: readonly ShareGroupSnapshot[],
  ) {}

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

/**
 * Validates a snapshot before anything is changed. Accepts one from another copy of this package or from a
 * structured clone (`v8.serialize`, a worker), but not from JSON, which loses data.
 * @param value snapshots from older releases may lack `shareGroups`
 * @throws TypeError
 */
export function requireSnapshot(value: BrokerSnapshot): BrokerSnapshot {
  const { topics, groups, configs, shareGroups = [] } = Object(value) as BrokerSnapshot
  const isOne =
    Array.isArray(groups) &&
    Array.isArray(shareGroups) &&
    all(configs, (resource) => isMap(resource.configs)) &&
    all(topics, (topic) => {
      const hasRecords = all(topic.partitions, ({ slices }) => all(slices, ArrayBuffer.isView))
      return isMap(topic.configs) && hasRecords
    })
  if (!isOne) throw new TypeError('Cannot restore: the value is not a broker snapshot')
  return new BrokerSnapshot(topics, groups, configs, shareGroups)
}

function all<T>(list: readonly T[] | undefined, is: (element: T) => boolean): boolean {
  return Array.isArray(list) && list.every(is)
}

/** Not instanceof: test runners that isolate modules create maps in other realms. */
const isMap = (value: unknown): boolean => Object.prototype.toString.call(value) === '[object Map]'

export const groupIdsOf = ({ groups, shareGroups }: BrokerSnapshot): readonly string[] =>
  [...groups, ...shareGroups].map(({ groupId }) => groupId)
