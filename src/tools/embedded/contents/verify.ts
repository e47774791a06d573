// Finds what would make an installation fail, before it deletes anything.

import { RESTORE_CLIENT_ID } from '../../../controller/channel.ts'
import { WorkBudget } from '../../../env/time/scheduler.ts'
import { requireTopicName } from '../../../metadata/topic-name.ts'
import {
  baseOffset,
  batchesOf,
  batchSize,
  isChecksumValid,
  nextOffset,
} from '../../../protocol/records/index.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { Admin } from '../../admin/admin.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Image, ImagePartition, ImageTopic } from '../image/image.ts'
import { recordBytes } from './capture.ts'

/** The number of slices that are checked between two event-loop iterations. */
const SLICES_PER_ITERATION = 32

/**
 * Reads the whole image.
 * @param freedTopics the existing topics whose records the image replaces
 * @returns the size of its records in bytes
 * @throws TypeError, or KafkaError if the broker rejects a topic
 */
export async function verify(
  running: LocalBrokers,
  image: Image,
  freedTopics: readonly string[],
): Promise<number> {
  checkNames(running, image, freedTopics)
  await checkConfigs(running, image)
  const budget = new WorkBudget(SLICES_PER_ITERATION)
  let bytes = 0
  let replicatedBytes = 0
  for (const topic of image.topics) {
    for (const partition of topic.partitions) {
      const size = await checkBatches(topic, partition, budget)
      bytes += size
      replicatedBytes += size * (replicationFactorOf(running, topic) ?? 1)
    }
  }
  checkSpace(running, replicatedBytes / running.services.metadata.brokers.size, freedTopics)
  return bytes
}

/** Returns a topic's own replication factor, as far as the cluster has brokers for it. */
export function replicationFactorOf(
  { services }: LocalBrokers,
  { replicationFactor }: ImageTopic,
): number | undefined {
  return replicationFactor && Math.min(replicationFactor, services.metadata.brokers.size)
}

function checkNames(running: LocalBrokers, image: Image, freedTopics: readonly string[]): void {
  const { topics, groups, shareGroups } = image
  const counts = new Map<string, number>()
  const exists = (topic: string, partition: number): boolean =>
    Number.isInteger(partition) && partition >= 0 && partition < (counts.get(topic) ?? 0)
  for (const { name, partitionCount, partitions } of topics) {
    requireTopicName(name)
    if (counts.has(name)) throw new TypeError(`topic ${name} appears twice`)
    if (!Number.isInteger(partitionCount) || partitionCount < 1)
      throw new TypeError(`topic ${name} has no partitions`)
    counts.set(name, partitionCount)
    const indexes = new Set(partitions.map(({ partition }) => partition))
    if (indexes.size < partitions.length || [...indexes].some((index) => !exists(name, index)))
      throw new TypeError(`the records of topic ${name} do not match its partitions`)
  }
  const freed = new Set(freedTopics)
  for (const [name, { partitions }] of running.services.metadata.topicsByName) {
    if (!freed.has(name) && !counts.has(name)) counts.set(name, partitions.size)
  }
  const positions = [
    ...groups,
    ...shareGroups.map(({ groupId, partitions }) => ({ groupId, offsets: partitions })),
  ]
  for (const { groupId, offsets } of positions) {
    const unknown = offsets.find(({ topic, partition }) => !exists(topic, partition))
    if (unknown === undefined) continue
    throw new TypeError(
      `group ${groupId} has an offset for the missing partition ${partitionName(unknown)}`,
    )
  }
}

/** Lets the controller judge each set of configs that the broker does not have already. */
async function checkConfigs(running: LocalBrokers, image: Image): Promise<void> {
  const admin = new Admin(() => running)
  const client = running.client.withClientId(RESTORE_CLIENT_ID)
  const checked = new Set<string>()
  for (const { name, configs } of image.topics) {
    const key = JSON.stringify([...configs])
    if (configs.size === 0 || checked.has(key)) continue
    checked.add(key)
    // The topic's own name can be taken.
    const probe = `${RESTORE_CLIENT_ID}-${running.services.clusterId}`
    const topic = { name: probe, partitions: 1, replicationFactor: 1, configs }
    await admin.validateTopic(topic, client).catch((error: Error) => {
      error.message = error.message.replaceAll(probe, name)
      throw error
    })
  }
  for (const { type, name, configs } of image.configs) {
    const current = running.services.metadata.configs(type, name)
    const changed = [...configs].filter(([key, value]) => current.get(key) !== value)
    if (changed.length > 0) await admin.validateConfigs(type, name, new Map(changed))
  }
}

/** @returns the size of the partition's batches */
async function checkBatches(
  { name: topic }: ImageTopic,
  { partition, logStartOffset, endOffset, slices }: ImagePartition,
  budget: WorkBudget,
): Promise<number> {
  const damaged = (problem: string): TypeError =>
    new TypeError(`the records of ${partitionName({ topic, partition })} are damaged: ${problem}`)
  // The slices of a file have its checksum.
  const needsChecksums = Array.isArray(slices)
  let bytes = 0
  let next = 0
  for await (const slice of slices) {
    let end = 0
    for (const at of batchesOf(slice)) {
      const offset = baseOffset(slice, at)
      if (offset < next) throw damaged(`the batch at offset ${offset} overlaps the previous one`)
      if (needsChecksums && !isChecksumValid(slice, at))
        throw damaged(`the batch at offset ${offset} does not match its CRC`)
      next = nextOffset(slice, at)
      end = at + batchSize(slice, at)
    }
    if (end === 0 || end < slice.length) throw damaged(`the batch at offset ${next} is incomplete`)
    bytes += end
    await budget.spend()
  }
  const actualEnd = bytes === 0 ? logStartOffset : next
  if (actualEnd !== endOffset) throw damaged(`they end at offset ${actualEnd}, not ${endOffset}`)
  if (logStartOffset > endOffset) throw damaged('their start offset is beyond their end')
  return bytes
}

/** @param bytes the average size of the records on one broker */
function checkSpace(running: LocalBrokers, bytes: number, freedTopics: readonly string[]): void {
  const { disk, logs } = running.services
  if (disk.isMemoryStore) {
    const { totalBytes } = disk.space('/')
    if (bytes <= totalBytes) return
    throw new TypeError(
      `the records have ${Math.ceil(bytes)} bytes, and the in-memory broker holds ${totalBytes}. Use a data directory, or raise memoryBytes`,
    )
  }
  let freeBytes = recordBytes(running, freedTopics)
  for (const { path, offline } of logs.directories) {
    if (!offline) freeBytes += disk.space(path).usableBytes
  }
  if (bytes <= freeBytes) return
  throw new TypeError(
    `the records have ${Math.ceil(bytes)} bytes, and the disk has space for ${freeBytes}. Free some space`,
  )
}
