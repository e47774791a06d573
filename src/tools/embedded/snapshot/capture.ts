import { RecordState } from '../../../broker/share/run-list.js'
import { ConfigResourceType } from '../../../metadata/config/resource.js'
import type { MetadataImage } from '../../../metadata/image.js'
import {
  batchesOf,
  batchSize,
  isControl,
  isTransactional,
  nextBatch,
  nextOffset,
  producerId,
} from '../../../protocol/records/index.js'
import { type Log, readIfRetained } from '../../../storage/log/log.js'
import { committedOffsets } from '../../admin/inspect/groups.js'
import { sharedPartitions } from '../../diagnostics/inspect/share-deliveries.js'
import type { LocalBrokers } from '../../diagnostics/local-broker.js'
import type { CleanupHold } from '../seed/cleanup-hold.js'
import {
  BrokerSnapshot,
  type GroupSnapshot,
  type PartitionSnapshot,
  type ResourceConfigs,
  type SharedPartitionSnapshot,
  type ShareGroupSnapshot,
  type TopicSnapshot,
} from './snapshot.js'

/** The states that a snapshot stores in place of the transient ones. */
const SETTLED_STATES: Readonly<Partial<Record<RecordState, RecordState>>> = {
  [RecordState.ACQUIRED]: RecordState.AVAILABLE,
  [RecordState.ARCHIVING]: RecordState.ARCHIVED,
}

const SLICE_BYTES = 1024 * 1024

/** The limit on the stored records that a broker copies by itself, for a reset or its undo. */
export const MAX_COPIED_BYTES = 256 * 1024 * 1024

/** Returns the size of the topics' logs on the first broker. */
export function recordBytes({ services }: LocalBrokers, topics: readonly string[]): number {
  const names = new Set(topics)
  let bytes = 0
  for (const log of services.logs.logs())
    if (names.has(log.topic) && !log.offline) bytes += log.size
  return bytes
}

/** Copies a broker's state. Concurrent writes may or may not be included. */
export async function capture(
  running: LocalBrokers,
  topics: readonly string[],
  groupIds: readonly string[],
  hold?: CleanupHold,
): Promise<BrokerSnapshot> {
  const topicSnapshots: TopicSnapshot[] = []
  for (const topic of topics) {
    const keptUnder = hold?.settingsOf(running, topic)
    topicSnapshots.push({
      ...(await captureTopic(running, topic)),
      ...(keptUnder && { keptUnder }),
    })
  }
  const groups: GroupSnapshot[] = []
  const shareGroups: ShareGroupSnapshot[] = []
  for (const groupId of groupIds) {
    // The offsets of a deleted topic remain until their tombstones are committed.
    const offsets = (await committedOffsets(running, groupId)).filter(({ topic }) =>
      running.services.metadata.topicsByName.has(topic),
    )
    if (offsets.length > 0) groups.push({ groupId, offsets })
    else {
      const partitions = await captureShares(running, groupId)
      if (partitions.length > 0) shareGroups.push({ groupId, partitions })
    }
  }
  const configs = resourceConfigs(running.services.metadata)
  return new BrokerSnapshot(topicSnapshots, groups, configs, shareGroups)
}

/** Acquired records are captured as available, as if their members had left. */
async function captureShares(
  running: LocalBrokers,
  groupId: string,
): Promise<readonly SharedPartitionSnapshot[]> {
  const partitions = await sharedPartitions(running, { groupId, members: [] })
  return partitions
    .filter(({ hasStarted }) => hasStarted)
    .map(({ topic, partition, progress }) => {
      const batches = [...progress].map(({ firstOffset, lastOffset, state, deliveryCount }) => {
        const deliveryState = SETTLED_STATES[state] ?? state
        return { firstOffset, lastOffset, deliveryState, deliveryCount }
      })
      return { topic, partition, startOffset: progress.startOffset, batches }
    })
}

async function captureTopic(running: LocalBrokers, name: string): Promise<TopicSnapshot> {
  const { metadata } = running.services
  const partitionCount = metadata.topicsByName.get(name)!.partitions.size
  const partitions: PartitionSnapshot[] = []
  for (let partition = 0; partition < partitionCount; partition++) {
    const log = running.log(name, partition)
    if (log === undefined || log.logEndOffset === 0) continue
    partitions.push(await capturePartition(log))
  }
  const configs = new Map(metadata.configs(ConfigResourceType.TOPIC, name))
  return { name, partitionCount, configs, partitions }
}

/** Copies the committed records, except those of open transactions, which could never complete after a restore. */
async function capturePartition(log: Log): Promise<PartitionSnapshot> {
  const { partition, logStartOffset, lastStableOffset, highWatermark } = log
  const stable = await readSlices(log, logStartOffset, lastStableOffset)
  const unstable = await readSlices(log, lastStableOffset, highWatermark)
  if (stable === undefined || unstable === undefined) return capturePartition(log)
  const later = withoutOpenTransactions(unstable)
  const endOffset = later.length === 0 ? lastStableOffset : nextOffset(later.at(-1)!, 0)
  return { partition, logStartOffset, endOffset, slices: [...stable, ...later] }
}

/** @returns undefined if records of the range were deleted meanwhile */
async function readSlices(log: Log, from: number, until: number): Promise<Buffer[] | undefined> {
  const slices: Buffer[] = []
  let offset = from
  while (offset < until) {
    const slice = await readIfRetained(log, offset, () =>
      log.read(offset, SLICE_BYTES, until, true),
    )
    if (slice === undefined) return undefined
    const whole = Buffer.from(slice.records.subarray(0, wholeBytes(slice.records)))
    slice.release()
    if (whole.length === 0) break
    for (const at of batchesOf(whole)) offset = nextOffset(whole, at)
    slices.push(whole)
  }
  return slices
}

/** Returns each batch, unless it is transactional and no marker of its producer follows. */
function withoutOpenTransactions(slices: readonly Buffer[]): Buffer[] {
  const batches = slices.flatMap((slice) =>
    [...batchesOf(slice)].map((at) => slice.subarray(at, at + batchSize(slice, at))),
  )
  const lastMarkers = new Map<number, number>()
  for (const [index, batch] of batches.entries()) {
    if (isControl(batch, 0)) lastMarkers.set(producerId(batch, 0), index)
  }
  return batches.filter((batch, index) => {
    if (!isTransactional(batch, 0)) return true
    return index <= (lastMarkers.get(producerId(batch, 0)) ?? -1)
  })
}

function wholeBytes(records: Buffer): number {
  let at = 0
  for (let next = nextBatch(records, at); next !== -1; next = nextBatch(records, at)) at = next
  return at
}

const RESOURCES = [
  ConfigResourceType.BROKER,
  ConfigResourceType.GROUP,
  ConfigResourceType.CLIENT_METRICS,
]

/** Returns the dynamic configs of all resources except topics. */
export function resourceConfigs(metadata: MetadataImage): ResourceConfigs[] {
  return RESOURCES.flatMap((type) =>
    metadata
      .configuredResources(type)
      .map((name) => ({ type, name, configs: new Map(metadata.configs(type, name)) }))
      .filter(({ configs }) => configs.size > 0),
  )
}
