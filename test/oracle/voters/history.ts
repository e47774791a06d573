import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { MetadataState } from '../../../src/metadata/metadata-state.ts'
import { decodeRecord, type MetadataRecord, type NewRecord } from '../../../src/metadata/record.ts'
import { snapshotRecords } from '../../../src/metadata/snapshot-records.ts'
import { TransactionReplay } from '../../../src/metadata/transaction-replay.ts'
import type { EntryBatch } from '../../../src/raft/core/messages.ts'
import { committedBatch, entryBatches, readControlState } from '../../../src/raft/records.ts'
import { CLUSTER_ID } from '../../support/apache-kafka/apache-kafka.ts'

const METADATA_DIRECTORY = '__cluster_metadata-0'
const SNAPSHOT = /^(\d+)-\d+\.checkpoint$/

const filesIn = (dataDirectory: string): string[] => {
  const directory = join(dataDirectory, METADATA_DIRECTORY)
  if (!existsSync(directory)) return []
  return readdirSync(directory)
    .sort()
    .map((name) => join(directory, name))
}

function* batchesIn(dataDirectory: string): Iterable<EntryBatch & { readonly file: string }> {
  for (const file of filesIn(dataDirectory).filter((name) => name.endsWith('.log'))) {
    for (const batch of entryBatches(readFileSync(file))) yield { ...batch, file }
  }
}

/** The complete metadata log, merged from the parts that several nodes hold. */
export class History {
  readonly batches: readonly EntryBatch[]
  readonly #dataDirectories: readonly string[]

  /**
   * @param current the data directories of the running nodes
   * @param former those of removed nodes, most recent first. A former leader may have uncommitted batches.
   * @throws Error if two logs differ, or if the merged log has a gap
   */
  constructor(current: readonly string[], former: readonly string[], endOffset: number) {
    this.#dataDirectories = [...current, ...former]
    const byOffset = new Map<number, EntryBatch & { readonly file: string }>()
    for (const directory of this.#dataDirectories) {
      for (const batch of batchesIn(directory)) {
        if (batch.endOffset > endOffset) continue
        const other = byOffset.get(batch.baseOffset)
        if (other === undefined) byOffset.set(batch.baseOffset, batch)
        else if (!other.bytes.equals(batch.bytes)) {
          if (former.includes(directory) && batch.epoch < other.epoch) break
          throw new Error(`${batch.file} and ${other.file} differ at ${batch.baseOffset}`)
        }
      }
    }
    this.batches = [...byOffset.values()].sort((one, other) => one.baseOffset - other.baseOffset)
    let next = 0
    for (const { baseOffset, endOffset } of this.batches) {
      if (baseOffset !== next)
        throw new Error(`gap in the metadata log from offset ${next} to ${baseOffset}`)
      next = endOffset
    }
  }

  *records(): Iterable<MetadataRecord> {
    for (const batch of this.batches) yield* recordsOf([batch])
  }

  /** Yields each node's snapshots, and whether each equals the log replayed up to its offset. */
  *snapshots(): Iterable<{ readonly file: string; readonly matchesLog: boolean }> {
    for (const file of this.#dataDirectories.flatMap(filesIn)) {
      const [, offset] = SNAPSHOT.exec(file.slice(file.lastIndexOf('/') + 1)) ?? []
      // The bootstrap snapshot does not correspond to any part of the log.
      if (offset === undefined || Number(offset) === 0) continue
      const before = this.batches.filter(({ endOffset }) => endOffset <= Number(offset))
      const matchesLog = summaryOf(entryBatches(readFileSync(file))) === summaryOf(before)
      yield { file, matchesLog }
    }
  }
}

const recordsOf = (batches: Iterable<EntryBatch>): MetadataRecord[] =>
  [...batches].flatMap((batch) => committedBatch(batch)?.records.map(decodeRecord) ?? [])

/** A JSON replacer that sorts the features of a registration, whose order is unspecified. */
const sortFeatures = (key: string, value: unknown): unknown =>
  key === 'features' && Array.isArray(value)
    ? value.map((feature) => JSON.stringify(feature)).sort()
    : value

/** Apache Kafka retains a deleted topic's config if it applies the config change and the deletion together. */
const isOrphanedConfig = ({ type, data }: NewRecord, { topicsByName }: MetadataState): boolean =>
  type === 'ConfigRecord' &&
  data.resourceType === ConfigResourceType.TOPIC &&
  !topicsByName.has(data.resourceName)

/** Replays the batches, and returns the resulting voters and metadata in a canonical form. */
function summaryOf(batches: readonly EntryBatch[]): string {
  const state = new MetadataState(CLUSTER_ID)
  const replay = new TransactionReplay(state)
  for (const record of recordsOf(batches)) replay.replay(record)
  const { kraftVersion, voters } = readControlState(batches)
  const records = [...snapshotRecords(state)]
    .filter((record) => !isOrphanedConfig(record, state))
    .map((record) => JSON.stringify(record, sortFeatures))
  const voting = voters?.voters().sort((one, other) => one.id - other.id)
  return JSON.stringify([kraftVersion, voting, records.sort()])
}
