import {
  baseOffset,
  batchesOf,
  batchSize,
  maxTimestamp,
  setBaseOffset,
} from '../../../../protocol/records/index.js'
import type { Admin } from '../../../admin/admin.js'
import type { LocalBrokers } from '../../../diagnostics/local-broker.js'
import { missingVersions, registerCopies } from '../../../record-io/schemas/schema-copy.js'
import type { SchemaRegistry } from '../../../schema-registry/registry.js'
import { clusterDirectoryOf, protectDirectory } from '../data-protection.js'
import { loadPartitions, type PartitionCopy } from '../partition-copy.js'
import { hasHadRecords } from '../seed-tracker.js'
import type { ClonedPartition, ClonedTopic } from './description.js'
import type { StoredClone } from './stored-clone.js'

const EMPTY_BROKER =
  'Load the clone into an empty broker without other seeds, for example with samsa start --memory --no-project'

export interface CloneTarget {
  readonly running: LocalBrokers
  readonly admin: Admin
  readonly registry?: () => Promise<SchemaRegistry>
  /** For topics that a reset has emptied: the offset at which a partition's records begin. */
  readonly firstOffset?: ((topic: string, partition: number) => number) | undefined
}

/** Loads the records, offsets and schemas of a clone. The seed loader creates its topics. */
export class CloneLoader {
  constructor(
    private readonly clone: StoredClone,
    private readonly target: CloneTarget,
  ) {}

  /**
   * Changes nothing.
   * @param filled the topics that had records before this start, and get no others
   * @throws TypeError if the broker cannot keep the clone's offsets or schema ids
   */
  async check(filled: ReadonlySet<string>): Promise<void> {
    const { topics, subjects } = this.clone.description
    const { running, registry, firstOffset } = this.target
    for (const topic of topics) {
      const { name, partitions } = topic
      const count = running.services.metadata.topicsByName.get(name)?.partitions.size
      if (count === undefined || (filled.has(name) && (await this.#isLoaded(topic)))) continue
      if (count !== partitions.length) {
        throw new TypeError(
          `topic ${name} already exists with a partition count of ${count} instead of ${partitions.length}. ${EMPTY_BROKER}`,
        )
      }
      if (firstOffset !== undefined || !hasHadRecords(running, name)) continue
      throw new TypeError(
        `topic ${name} has had other records, so the clone cannot keep its offsets. ${EMPTY_BROKER}`,
      )
    }
    this.#requireSpace()
    if (subjects.length === 0) return
    await missingVersions(await registry!(), subjects).catch((error: Error) => {
      if (error instanceof TypeError) error.message += `. ${EMPTY_BROKER}`
      throw error
    })
  }

  /**
   * @param filled the topics that get no records
   * @param groupIds the groups that get their offsets
   */
  async load(filled: ReadonlySet<string>, groupIds: readonly string[]): Promise<void> {
    const { topics, groups, subjects } = this.clone.description
    const { running, admin, registry } = this.target
    protectCopy(running)
    if (subjects.length > 0) await registerCopies(await registry!(), subjects)
    const shifts = new Map(topics.map((topic) => [topic.name, this.#shiftsOf(topic)]))
    const copies = topics
      .filter(({ name }) => !filled.has(name))
      .flatMap(({ name, partitions }) =>
        partitions.map((each, index) => this.#copyOf(name, index, each, shifts.get(name)![index]!)),
      )
    await loadPartitions(
      running,
      copies.filter(({ endOffset }) => endOffset > 0),
    )
    for (const { groupId, offsets } of groups) {
      if (!groupIds.includes(groupId)) continue
      const commits = offsets.map((each) => {
        const offset = Math.max(0, each.offset + shifts.get(each.topic)![each.partition]!)
        return { ...each, offset: BigInt(offset) }
      })
      await admin.commitOffsets(groupId, commits)
    }
  }

  /** Tests whether an earlier start has loaded the topic from this clone. */
  async #isLoaded({ name, partitions }: ClonedTopic): Promise<boolean> {
    for (const [index, partition] of partitions.entries()) {
      const log = this.target.running.log(name, index)
      if ((log?.logEndOffset ?? 0) < partition.endOffset) return false
      const header = this.clone.firstHeader(partition)
      // A trim or a reset can have deleted the first batch.
      if (header === undefined || log!.logStartOffset > partition.startOffset) continue
      const slice = await log!.read(partition.startOffset, 1, log!.logEndOffset, true)
      const isSame = [baseOffset, batchSize, maxTimestamp].every(
        (field) => slice.records.length > 0 && field(slice.records, 0) === field(header, 0),
      )
      slice.release()
      if (!isSame) return false
    }
    return true
  }

  #requireSpace(): void {
    const { disk } = this.target.running.services
    if (!disk.isMemoryStore || this.target.firstOffset !== undefined) return
    const { totalBytes } = disk.space('/')
    if (this.clone.bytes <= totalBytes) return
    throw new TypeError(
      `the clone has ${this.clone.bytes} bytes, and the in-memory broker holds ${totalBytes}. Use a data directory, or raise memoryBytes`,
    )
  }

  /** Returns the distance by which each partition's offsets move. It is 0, unless a reset keeps the topic. */
  #shiftsOf({ name, partitions }: ClonedTopic): number[] {
    return partitions.map((partition, index) => {
      const logEndOffset = this.target.firstOffset?.(name, index) ?? 0
      if (logEndOffset === 0) return 0
      const header = this.clone.firstHeader(partition)
      return (
        logEndOffset - Math.min(partition.startOffset, header ? baseOffset(header, 0) : Infinity)
      )
    })
  }

  #copyOf(topic: string, partition: number, cloned: ClonedPartition, shift: number): PartitionCopy {
    return {
      topic,
      partition,
      logStartOffset: cloned.startOffset + shift,
      endOffset: cloned.endOffset + shift,
      slices: adapted(this.clone.slices(cloned), shift),
    }
  }
}

/** Like the clone itself, its copy is only for its owner, and git ignores it. */
function protectCopy({ services, isLocalOnly }: LocalBrokers): void {
  if (services.disk.isMemoryStore) return
  for (const directory of services.config.current.logDirs) {
    protectDirectory(isLocalOnly ? directory : clusterDirectoryOf(directory), true)
  }
}

async function* adapted(slices: AsyncIterable<Buffer>, shift: number): AsyncGenerator<Buffer> {
  for await (const slice of slices) {
    for (const at of batchesOf(slice)) setBaseOffset(slice, at, baseOffset(slice, at) + shift)
    yield slice
  }
}
