import { baseOffset, lastOffset, partitionLeaderEpoch } from '../../../protocol/records/index.ts'
import type { Log } from '../../../storage/log/log.ts'
import type { BrokerNode } from '../../embedded/nodes/broker-node.ts'
import { type LogTail, readBatches, readTail } from './log-tail.ts'
import type { DiagramRecord, DiagramReplica, LogOffsets, Truncation } from './model.ts'
import { RecentMap } from './recent-map.ts'

const MAX_TRUNCATIONS = 64
/** Maximum number of a stopped broker's logs whose records are retained. The others retain their offsets. */
const MAX_STOPPED_TAILS = 48
const MAX_CACHED_TAILS = 128
const MAX_BATCH_BYTES = 1024 * 1024
/** A broker opens the log of an unreplicated partition only on first use. */
const UNUSED: LogOffsets = {
  logStartOffset: 0,
  logEndOffset: 0,
  highWatermark: 0,
  lastStableOffset: 0,
}

type PartitionId = Pick<Log, 'topic' | 'topicId' | 'partition'>

interface StoppedLog {
  readonly offsets: LogOffsets
  readonly tail: Promise<LogTail | undefined> | undefined
}

const keyOf = ({ nodeId }: BrokerNode, { topicId, partition }: PartitionId): string =>
  `${nodeId}/${topicId}/${partition}`

const offsetsOf = ({
  logStartOffset,
  logEndOffset,
  highWatermark,
  lastStableOffset,
}: Log): LogOffsets => ({ logStartOffset, logEndOffset, highWatermark, lastStableOffset })

/** Reads the replicas in this process, and retains the records that a truncation or a stop makes unreadable. */
export class ReplicaLogs {
  readonly #truncations = new RecentMap<string, Truncation & LogTail>(MAX_TRUNCATIONS)
  readonly #stopped = new Map<BrokerNode, ReadonlyMap<string, StoppedLog>>()
  readonly #tails = new RecentMap<string, { version: string; tail: LogTail }>(MAX_CACHED_TAILS)

  async retainTruncated(node: BrokerNode, log: Log, fromOffset: number): Promise<void> {
    const toOffset = log.logEndOffset
    const { records = [], batches = [] } = (await readTail(log, fromOffset)) ?? {}
    this.#truncations.set(keyOf(node, log), { fromOffset, toOffset, records, batches })
  }

  /** @param logs in order of priority */
  retainStopped(node: BrokerNode, logs: readonly Log[]): void {
    const withTail = new Set(logs.filter(({ size }) => size > 0).slice(0, MAX_STOPPED_TAILS))
    const entries = logs.map((log) => {
      // The stop does not wait for the read, and may close the log under it.
      const tail = withTail.has(log) ? readTail(log).catch(() => undefined) : undefined
      return [keyOf(node, log), { offsets: offsetsOf(log), tail }] as const
    })
    this.#stopped.set(node, new Map(entries))
  }

  /** Describes a replica without its records. */
  describe(node: BrokerNode, id: PartitionId, leader: number): DiagramReplica {
    const { nodeId } = node
    const found = this.#truncations.get(keyOf(node, id))
    const truncation = found && {
      fromOffset: found.fromOffset,
      toOffset: found.toOffset,
      records: found.records,
    }
    if (!node.isRunning) {
      const offsets = this.#stoppedLog(node, id)?.offsets
      return { nodeId, truncation, offsets, isLastKnown: offsets !== undefined }
    }
    const { metadata, logs } = node.running.services
    const own = metadata.topicsById.get(id.topicId!)?.partitions.get(id.partition)
    const log = logOf(node, id)
    const isUnused = own !== undefined && logs.directories.every(({ offline }) => !offline)
    const offsets = log ? offsetsOf(log) : isUnused ? UNUSED : undefined
    return {
      nodeId,
      truncation,
      offsets,
      isStaleLeader: own?.leader === nodeId && leader !== nodeId,
    }
  }

  async tail(node: BrokerNode, id: PartitionId): Promise<LogTail | undefined> {
    if (!node.isRunning) return this.#stoppedLog(node, id)?.tail
    const log = logOf(node, id)
    if (log === undefined) return undefined
    const version = [log.logStartOffset, log.logEndOffset, log.size, log.latestEpoch].join()
    const cached = this.#tails.get(keyOf(node, id))
    const tail = cached?.version === version ? cached.tail : await readTail(log)
    if (tail !== undefined) this.#tails.set(keyOf(node, id), { version, tail })
    return tail
  }

  /** Finds a record's batch. The epoch distinguishes a truncated record from its replacement. */
  async batch(
    node: BrokerNode,
    id: PartitionId,
    { offset, leaderEpoch }: Pick<DiagramRecord, 'offset' | 'leaderEpoch'>,
  ): Promise<Buffer | undefined> {
    const log = node.isRunning ? logOf(node, id) : undefined
    const stored = log
      ? await readBatches(log, offset, log.logEndOffset, MAX_BATCH_BYTES)
      : (await this.tail(node, id))?.batches
    return [...(stored ?? []), ...(this.#truncations.get(keyOf(node, id))?.batches ?? [])].find(
      (batch) =>
        partitionLeaderEpoch(batch, 0) === leaderEpoch &&
        baseOffset(batch, 0) <= offset &&
        offset <= lastOffset(batch, 0),
    )
  }

  #stoppedLog(node: BrokerNode, id: PartitionId): StoppedLog | undefined {
    return this.#stopped.get(node)?.get(keyOf(node, id))
  }
}

function logOf(
  { running }: BrokerNode,
  { topic, topicId, partition }: PartitionId,
): Log | undefined {
  const log = running.log(topic, partition)
  return log && !log.offline && (log.topicId ?? topicId) === topicId ? log : undefined
}
