// Reads a project's data directory without changing it. Its broker may be running, and be of any release.

import { basename } from 'node:path'
import { isInternalTopic } from '../../../../broker/internal-topic.js'
import { NodeDisk } from '../../../../env/disk/node-disk.js'
import { CLEANUP_CONFIGS, type CleanupConfigs } from '../../../../harness/seed/retention-change.js'
import { type SeedHistory, SeedRecord } from '../../../../harness/seed/seed-record.js'
import { ConfigResourceType } from '../../../../metadata/config/resource.js'
import { readStoredMetadata } from '../../../../metadata/stored-metadata.js'
import {
  isControl,
  maxTimestamp,
  nextOffset,
  recordsCount,
} from '../../../../protocol/records/batch.js'
import { shownRecords } from '../../../../protocol/records/record.js'
import { OffsetCheckpoint } from '../../../../storage/directories/offset-checkpoint.js'
import {
  hasStoredBatch,
  listStoredSegments,
  type StoredSegment,
} from '../../../../storage/directories/stored-log.js'
import { LOG_START_FILE, logDirectoryName } from '../../../../storage/file-names.js'
import { nodeDirectoriesIn } from '../../../discovery/data-directory.js'

/** Beyond this size of a partition's keys, compaction is assumed to remove a record. */
const MAX_KEY_BYTES = 64 * 1024 * 1024
const KEY_OVERHEAD_BYTES = 64

export interface StoredTopic {
  readonly name: string
  readonly id: string
  readonly partitions: readonly number[]
  /** The cleanup configs that a restart leaves in effect: the topic's own, and dynamic broker defaults. */
  readonly overrides: Partial<CleanupConfigs>
}

export class StoredData {
  readonly #disk = new NodeDisk()
  readonly #brokers: readonly string[]
  readonly #controllers: readonly string[]
  /** The log start offsets of each broker's directory, by log name. */
  readonly #starts = new Map<string, ReadonlyMap<string, number>>()

  constructor(data: string) {
    const nodes = nodeDirectoriesIn(data).toSorted()
    const withRole = (role: string): readonly string[] => {
      const found = nodes.filter((path) => basename(path).startsWith(role))
      return found.length > 0 ? found : [data]
    }
    this.#brokers = withRole('broker')
    this.#controllers = withRole('controller')
  }

  /** Returns the defaults of the last start and the effects of its seeds, if they were recorded. */
  history(): SeedHistory | undefined {
    const all = this.#brokers.map((directory) => new SeedRecord({ disk: this.#disk, directory }))
    return all.map(({ history }) => history).find((each) => each !== undefined)
  }

  /** Lists the users' topics. A topic appears once for each controller, because any of them can be behind. */
  topics(): readonly StoredTopic[] {
    return this.#controllers.flatMap((directory) => {
      const metadata = readStoredMetadata(this.#disk, directory)
      const dynamic = new Map(
        ['', ...metadata.brokers.keys()].flatMap((name) => [
          ...metadata.configs(ConfigResourceType.BROKER, `${name}`),
        ]),
      )
      const topics = [...metadata.topicsByName.values()].filter(
        ({ name }) => !isInternalTopic(name),
      )
      return topics.map(({ name, id, partitions }) => {
        const own = metadata.configs(ConfigResourceType.TOPIC, name)
        const entries = CLEANUP_CONFIGS.map((key) => [
          key,
          own.get(key) ?? dynamic.get(`log.${key}`),
        ])
        const overrides = Object.fromEntries(entries.filter(([, value]) => value !== undefined))
        return { name, id, partitions: [...partitions.keys()], overrides }
      })
    })
  }

  /**
   * Returns the replicas of a topic that have files.
   * @param startOffsets by partition, from a running broker, whose checkpoint can be a minute behind
   */
  logsOf(topic: StoredTopic, startOffsets?: ReadonlyMap<number, number>): readonly StoredLog[] {
    return this.#brokers.flatMap((directory) =>
      topic.partitions.flatMap((partition) => {
        const name = logDirectoryName(topic.name, partition)
        const segments = listStoredSegments(this.#disk, `${directory}/${name}`)
        const start = startOffsets?.get(partition) ?? this.#startsIn(directory).get(name) ?? 0
        return segments.length === 0 ? [] : new StoredLog(this.#disk, segments, start)
      }),
    )
  }

  #startsIn(directory: string): ReadonlyMap<string, number> {
    const starts =
      this.#starts.get(directory) ??
      new OffsetCheckpoint(this.#disk, `${directory}/${LOG_START_FILE}`).read()
    this.#starts.set(directory, starts)
    return starts
  }
}

/** The records of one replica that clients can still read. */
export class StoredLog {
  constructor(
    private readonly disk: NodeDisk,
    private readonly segments: readonly StoredSegment[],
    private readonly startOffset: number,
  ) {}

  hasRecords(): boolean {
    return this.hasRecordsBefore(Number.POSITIVE_INFINITY)
  }

  /** Like retention, it uses the file's time for records without a timestamp. */
  hasRecordsBefore(timeMs: number): boolean {
    return this.segments.some((segment) =>
      hasStoredBatch(this.disk, segment, 'header', (bytes, at) => {
        const timestamp = maxTimestamp(bytes, at)
        return this.#isLive(bytes, at) && (timestamp < 0 ? segment.modifiedMs : timestamp) < timeMs
      }),
    )
  }

  /** Tests whether `retention.bytes` deletes a segment with records. */
  exceeds(retentionBytes: number): boolean {
    let excess = this.segments.reduce((sum, { bytes }) => sum + bytes, 0) - retentionBytes
    return this.segments.some((segment) => {
      excess -= segment.bytes
      if (excess < 0) return false
      return hasStoredBatch(this.disk, segment, 'header', (bytes, at) => this.#isLive(bytes, at))
    })
  }

  /** Tests for a repeated key, a record without a key, or a tombstone. */
  hasCompactableRecords(): boolean {
    const keys = new Set<string>()
    let keyBytes = 0
    const isCompactable = (bytes: Buffer, at: number): boolean => {
      if (!this.#isLive(bytes, at)) return false
      for (const { offset, key, value } of shownRecords(bytes, at)) {
        if (offset < this.startOffset) continue
        if (key === null || value === null || keys.has(key.toString('latin1'))) return true
        keys.add(key.toString('latin1'))
        keyBytes += key.length + KEY_OVERHEAD_BYTES
      }
      return keyBytes > MAX_KEY_BYTES
    }
    return this.segments.some((each) => hasStoredBatch(this.disk, each, 'records', isCompactable))
  }

  #isLive(bytes: Buffer, at: number): boolean {
    const hasData = !isControl(bytes, at) && recordsCount(bytes, at) > 0
    return hasData && nextOffset(bytes, at) > this.startOffset
  }
}
