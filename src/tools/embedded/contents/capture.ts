import { RecordState } from '../../../broker/share/run-list.ts'
import { pause } from '../../../env/time/clock.ts'
import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import type { MetadataImage } from '../../../metadata/image.ts'
import {
  batchesOf,
  batchSize,
  buildBatch,
  isControl,
  isTransactional,
  lastOffset,
  nextOffset,
  producerId,
} from '../../../protocol/records/index.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { type Log, readIfRetained } from '../../../storage/log/log.ts'
import { committedOffsets, groupIds } from '../../admin/inspect/groups.ts'
import { transactionListing } from '../../admin/inspect/transactions.ts'
import { leaderState } from '../../diagnostics/inspect/leader-state.ts'
import { sharedPartitions } from '../../diagnostics/inspect/share-deliveries.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { IncompleteResultError } from '../checks/incomplete-result-error.ts'
import type {
  Image,
  ImageGroup,
  ImagePartition,
  ImageSharedPartition,
  ImageShareGroup,
  ImageTopic,
  ResourceConfigs,
} from '../image/image.ts'
import type { CleanupHold } from '../seed/cleanup-hold.ts'
import { cleanupSettings } from '../seed/cleanup-settings.ts'
import { captureSeedRecord } from '../seed/seed-tracker.ts'

/** The states that an image stores in place of the transient ones. */
const SETTLED_STATES: Readonly<Partial<Record<RecordState, RecordState>>> = {
  [RecordState.ACQUIRED]: RecordState.AVAILABLE,
  [RecordState.ARCHIVING]: RecordState.ARCHIVED,
}

const SLICE_BYTES = 1024 * 1024
/** Markers are written within milliseconds, unless a partition is unavailable. */
const MAX_MARKER_WAIT_MS = 5000
const MARKER_POLL_MS = 2

/** Returns the size of the topics' logs on the first broker. */
export function recordBytes({ services }: LocalBrokers, topics: readonly string[]): number {
  const names = new Set(topics)
  let bytes = 0
  for (const log of services.logs.logs())
    if (names.has(log.topic) && !log.offline) bytes += log.size
  return bytes
}

/**
 * Describes a broker's contents. The slices read its logs, so copy them before these change.
 * @throws IncompleteResultError if a partition is offline
 */
export async function capture(
  running: LocalBrokers,
  names: readonly string[],
  hold: CleanupHold | undefined,
): Promise<Image> {
  requireLeaders(running, names)
  await waitForCommitMarkers(running)
  const topics: ImageTopic[] = []
  for (const name of names) topics.push(await captureTopic(running, name, hold))
  const groups: ImageGroup[] = []
  const shareGroups: ImageShareGroup[] = []
  for (const groupId of await groupIds(running)) {
    // The offsets of a deleted topic remain until their tombstones are committed.
    const offsets = (await committedOffsets(running, groupId))
      .filter(({ topic }) => running.services.metadata.topicsByName.has(topic))
      .map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata }))
    if (offsets.length > 0) groups.push({ groupId, offsets })
    else {
      const partitions = await captureShares(running, groupId)
      if (partitions.length > 0) shareGroups.push({ groupId, partitions })
    }
  }
  const configs = resourceConfigs(running.services.metadata)
  return { topics, groups, shareGroups, configs, seedRecord: captureSeedRecord(running) }
}

/** @throws IncompleteResultError if a partition of the topics is offline */
export function requireLeaders(running: LocalBrokers, names: readonly string[]): void {
  for (const topic of names) {
    for (const partition of running.services.metadata.topicsByName.get(topic)!.partitions.keys()) {
      if (leaderState(running, topic, partition) !== 'offline') continue
      throw new IncompleteResultError(
        `${partitionName({ topic, partition })} has no reachable leader. Start the stopped brokers first`,
      )
    }
  }
}

/** Handles the failure of a capture, for a caller that can do without it. */
export function unlessOffline(error: unknown): undefined {
  if (error instanceof IncompleteResultError) return undefined
  throw error
}

/** A commit is acknowledged before its markers are written. Until then, the logs show an open transaction. */
async function waitForCommitMarkers(running: LocalBrokers): Promise<void> {
  for (let waitedMs = 0; waitedMs < MAX_MARKER_WAIT_MS; waitedMs += MARKER_POLL_MS) {
    const { items } = await transactionListing(running)
    if (items.every(({ state }) => state !== 'PrepareCommit')) return
    await pause(running.services.clocks.pacing, MARKER_POLL_MS)
  }
}

/** Acquired records are captured as available, as if their members had left. */
async function captureShares(
  running: LocalBrokers,
  groupId: string,
): Promise<readonly ImageSharedPartition[]> {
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

export async function captureTopic(
  running: LocalBrokers,
  name: string,
  hold?: CleanupHold,
): Promise<ImageTopic> {
  const { services } = running
  const topic = services.metadata.topicsByName.get(name)!
  const partitions: ImagePartition[] = []
  for (let partition = 0; partition < topic.partitions.size; partition++) {
    const log = running.log(name, partition)
    if (log === undefined) continue
    const captured = await capturePartition(log)
    if (captured.endOffset > 0) partitions.push(captured)
  }
  const configs = new Map(services.metadata.configs(ConfigResourceType.TOPIC, name))
  const { replicas, removingReplicas } = topic.partitions.get(0)!
  const keptUnder = hold?.settingsOf(running, name) ?? [cleanupSettings(services, configs)]
  const hasNoChoice =
    services.metadata.brokers.size === 1 &&
    services.config.current.get('default.replication.factor') === 1
  return {
    name,
    partitionCount: topic.partitions.size,
    replicationFactor: hasNoChoice ? undefined : replicas.length - removingReplicas.length,
    configs,
    keptUnder: partitions.length > 0 ? keptUnder : [],
    partitions,
  }
}

/** Omits the records of open transactions, which could never complete in a copy. */
export async function capturePartition(
  log: Log,
  logEndOffset = log.logEndOffset,
): Promise<ImagePartition> {
  const { partition } = log
  const logStartOffset = Math.min(log.logStartOffset, logEndOffset)
  const lastStableOffset = Math.min(log.lastStableOffset, logEndOffset)
  const lastMarkers = new Map<number, number>()
  for await (const batch of readBatches(log, lastStableOffset, logEndOffset)) {
    if (isControl(batch, 0)) lastMarkers.set(producerId(batch, 0), lastOffset(batch, 0))
  }
  async function* completedBatches(): AsyncGenerator<Buffer> {
    for await (const batch of readBatches(log, lastStableOffset, logEndOffset)) {
      const lastMarker = lastMarkers.get(producerId(batch, 0)) ?? -1
      if (!isTransactional(batch, 0) || lastOffset(batch, 0) <= lastMarker) yield batch
    }
  }
  let endOffset = lastStableOffset
  for await (const batch of completedBatches()) endOffset = nextOffset(batch, 0)
  async function* slices(): AsyncGenerator<Buffer> {
    let next = logStartOffset
    for (const part of [readSlices(log, logStartOffset, lastStableOffset), completedBatches()]) {
      for await (const slice of part) {
        for (const at of batchesOf(slice)) next = nextOffset(slice, at)
        yield slice
      }
    }
    // As after compaction, an empty batch keeps the end offset.
    if (next < endOffset)
      yield buildBatch({ baseOffset: endOffset - 1, records: [], timestamp: -1 })
  }
  return { partition, logStartOffset, endOffset, slices: { [Symbol.asyncIterator]: slices } }
}

async function* readBatches(log: Log, from: number, until: number): AsyncGenerator<Buffer> {
  for await (const slice of readSlices(log, from, until)) {
    for (const at of batchesOf(slice)) yield slice.subarray(at, at + batchSize(slice, at))
  }
}

/** Skips the records that retention deletes meanwhile. */
async function* readSlices(log: Log, from: number, until: number): AsyncGenerator<Buffer> {
  let offset = from
  while (offset < until) {
    const slice = await readIfRetained(log, offset, () =>
      log.read(offset, SLICE_BYTES, until, true),
    )
    if (slice === undefined) {
      offset = log.logStartOffset
      continue
    }
    let end = 0
    for (const at of batchesOf(slice.records)) {
      end = at + batchSize(slice.records, at)
      offset = nextOffset(slice.records, at)
    }
    const whole = Buffer.from(slice.records.subarray(0, end))
    slice.release()
    if (end === 0) return
    yield whole
  }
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
