// Writes an image's batches to the logs at their own offsets.

import { KafkaError } from '../../../protocol/errors.ts'
import {
  baseOffset,
  batchesOf,
  lastOffset,
  producerId,
  setPartitionLeaderEpoch,
  setProducerId,
  updateChecksum,
} from '../../../protocol/records/index.ts'
import { MAX_RELATIVE_OFFSET } from '../../../storage/index/offset-index.ts'
import { completed } from '../../../util/completed.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Image, ImagePartition } from '../image/image.ts'

/** Replicas catch up within milliseconds, unless too few of them are available. */
const REPLICATION_TIMEOUT_MS = 5000

/**
 * Added to the producer ids of copied batches. This broker assigns the same ids, and would discard the records
 * of such a producer as duplicates.
 */
const PRODUCER_ID_SHIFT = 10 ** 15

interface PartitionCopy extends ImagePartition {
  readonly topic: string
}

/** Appends the batches to existing topics, and waits until they are committed. @throws KafkaError */
export async function writeRecords(running: LocalBrokers, { topics }: Image): Promise<void> {
  const copies = topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => ({ ...each, topic: name })),
  )
  const restarted = new Set<PartitionCopy>()
  for (const copy of copies) {
    const hasBatches = await append(running, copy)
    const { logEndOffset } = running.partition(copy.topic, copy.partition).log
    if (!hasBatches && copy.endOffset > logEndOffset) restarted.add(copy)
  }
  // Concurrent restarts share their writes of the checkpoint files, which list every log.
  await Promise.all([...restarted].map((copy) => restartAtEnd(running, copy)))
  await Promise.all(copies.map((copy) => commit(running, copy, restarted.has(copy))))
  const trimmed = copies.filter(({ logStartOffset }) => logStartOffset > 0)
  if (trimmed.length === 0) return
  for (const copy of trimmed) trimFollowers(running, copy)
  await Promise.all(running.each.map(({ logs }) => logs.checkpointStartOffsets()))
}

/**
 * Records keep their offsets and timestamps, and get the new leader epoch.
 * @returns whether the copy has any batches
 */
async function append(running: LocalBrokers, copy: PartitionCopy): Promise<boolean> {
  const partition = running.partition(copy.topic, copy.partition)
  let hasBatches = false
  for await (const slice of copy.slices) {
    hasBatches = true
    // The log takes over the buffers that it receives.
    const batches = Buffer.from(slice)
    for (const at of batchesOf(batches)) {
      setPartitionLeaderEpoch(batches, at, partition.leaderEpoch)
      shiftProducerId(batches, at)
    }
    for (const run of runsForOneSegment(batches)) {
      await completed((done) => partition.appendWithOffsets(run, done))
    }
  }
  return hasBatches
}

async function restartAtEnd(running: LocalBrokers, copy: PartitionCopy): Promise<void> {
  const partition = running.partition(copy.topic, copy.partition)
  const { log } = partition
  await completed((done) => log.truncateFullyAndStartAt(copy.endOffset, done))
  log.updateHighWatermark(copy.endOffset)
  partition.notifyProgress()
}

function shiftProducerId(batches: Buffer, at: number): void {
  const id = producerId(batches, at)
  if (id < 0 || id >= PRODUCER_ID_SHIFT) return
  setProducerId(batches, at, id + PRODUCER_ID_SHIFT)
  updateChecksum(batches, at)
}

/** Splits batches at a gap that exceeds the offsets of one segment, because a log rolls only between appends. */
function runsForOneSegment(batches: Buffer): Buffer[] {
  const runs: Buffer[] = []
  let start = 0
  for (const at of batchesOf(batches)) {
    if (lastOffset(batches, at) - baseOffset(batches, start) <= MAX_RELATIVE_OFFSET) continue
    runs.push(batches.subarray(start, at))
    start = at
  }
  return [...runs, batches.subarray(start)]
}

/** The log start offset cannot advance into the appended records before they are committed. */
async function commit(
  running: LocalBrokers,
  copy: PartitionCopy,
  isRestarted: boolean,
): Promise<void> {
  const partition = running.partition(copy.topic, copy.partition)
  const { log } = partition
  const { replicas } = running.each.find(
    ({ logs }) => logs.log(copy.topic, copy.partition) === log,
  )!
  // Ignore a timeout, so that a cluster that a test has left broken can still be reset.
  await new Promise((resolve) => {
    if (isRestarted) {
      // The high watermark has moved without the followers, and one of them could become leader at offset 0.
      const isFollowed = (): boolean => partition.leadership.lowWatermark >= copy.endOffset
      replicas.whenReached(partition, isFollowed, REPLICATION_TIMEOUT_MS, resolve)
    } else {
      replicas.whenCommitted(partition, log.logEndOffset, REPLICATION_TIMEOUT_MS, resolve)
    }
  })
  if (copy.logStartOffset > log.logStartOffset) log.advanceLogStartOffset(copy.logStartOffset)
}

/** The in-sync followers would receive the start offset only at the end of their long poll. */
function trimFollowers(running: LocalBrokers, { topic, partition }: PartitionCopy): void {
  const { highWatermark, logStartOffset } = running.partition(topic, partition).log
  const { leader, isr } = running.services.metadata.topicsByName
    .get(topic)!
    .partitions.get(partition)!
  for (const { nodeId, replicas } of running.each) {
    if (nodeId === leader || !isr.includes(nodeId)) continue
    try {
      replicas.partition(topic, partition).followLeader(highWatermark, logStartOffset)
    } catch (error) {
      // A follower that is truncating its log takes the start offset from its next fetch.
      if (!(error instanceof KafkaError)) throw error
    }
  }
}
