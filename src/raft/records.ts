import { decode, encodeToBuffer, type Infer } from '../protocol/codec/index.ts'
import {
  baseOffset,
  batchesOf,
  batchSize,
  buildBatch,
  buildControlBatch,
  type ControlRecordInput,
  ControlRecordType,
  controlRecordType,
  forEachRecord,
  isChecksumValid,
  isControl,
  maxTimestamp,
  nextOffset,
  partitionLeaderEpoch,
} from '../protocol/records/index.ts'
import {
  KRaftVersionRecord,
  LeaderChangeMessage,
  SnapshotFooterRecord,
  SnapshotHeaderRecord,
  VotersRecord,
} from '../protocol/schema/control-records.ts'
import type { CommittedBatch } from './client.ts'
import type { Entries } from './core/effects.ts'
import type { EntryBatch } from './core/messages.ts'
import { type Voter, VoterSet } from './voter-set.ts'

/** Kafka's `MAX_BATCH_SIZE_BYTES` of the metadata log. */
export const MAX_BATCH_BYTES = 8 * 1024 * 1024

/** Maximum bytes added by a batch header and by a record's framing. */
const BATCH_OVERHEAD = 61
const RECORD_OVERHEAD = 32

/** @throws RangeError if the records exceed the maximum batch size */
export function requireOneBatch(records: readonly Buffer[]): void {
  let bytes = BATCH_OVERHEAD
  for (const record of records) bytes += record.length + RECORD_OVERHEAD
  if (bytes > MAX_BATCH_BYTES) {
    throw new RangeError(
      `${records.length} records of ${bytes} bytes exceed the maximum batch size`,
    )
  }
}

/** The offset, epoch and timestamp of a batch. */
export interface BatchPosition {
  readonly baseOffset: number
  readonly epoch: number
  readonly timestampMs: number
}

/** Builds a batch of records that have only values. */
export function buildDataBatch(records: readonly Buffer[], position: BatchPosition): Buffer {
  return buildBatch({
    baseOffset: position.baseOffset,
    partitionLeaderEpoch: position.epoch,
    timestamp: position.timestampMs,
    records: records.map((value) => ({ value })),
  })
}

/** Builds the batch for an append by this leader. */
export function encodeEntries(
  entries: Exclude<Entries, { kind: 'fetched' }>,
  position: BatchPosition,
): Buffer {
  if (entries.kind === 'data') return buildDataBatch(entries.records, position)
  return buildControlBatch({
    baseOffset: position.baseOffset,
    partitionLeaderEpoch: position.epoch,
    timestamp: position.timestampMs,
    records: entries.kind === 'voters' ? votersRecords(entries) : leaderChangeRecords(entries),
  })
}

function votersRecords(entries: Entries & { kind: 'voters' }): ControlRecordInput[] {
  const records = quorumRecords(entries.votersRecord)
  return entries.isUpgrade ? records : records.slice(1)
}

function leaderChangeRecords(entries: Entries & { kind: 'leaderChange' }): ControlRecordInput[] {
  const keyed = (ids: readonly number[]): { voterId: number }[] =>
    ids.map((voterId) => ({ voterId }))
  // Kafka 4.3 writes version 0 in dynamic quorums too.
  const value = encodeToBuffer(LeaderChangeMessage, 0, {
    version: 0,
    leaderId: entries.leaderId,
    voters: keyed(entries.voters),
    grantingVoters: keyed(entries.grantingVoters),
  })
  const first = { type: ControlRecordType.LEADER_CHANGE, value }
  return entries.votersRecord ? [first, ...quorumRecords(entries.votersRecord)] : [first]
}

/** Returns the `kraft.version` 1 record and the voters record. */
function quorumRecords(voters: VoterSet): ControlRecordInput[] {
  const version = encodeToBuffer(KRaftVersionRecord, 0, { version: 0, kRaftVersion: 1 })
  const value = encodeToBuffer(VotersRecord, 0, {
    version: 0,
    voters: voters.voters().map((voter) => ({
      voterId: voter.id,
      voterDirectoryId: voter.directoryId,
      endpoints: voter.endpoints.map((endpoint) => ({ ...endpoint })),
      kRaftVersionFeature: {
        minSupportedVersion: voter.kraftVersionMin,
        maxSupportedVersion: voter.kraftVersionMax,
      },
    })),
  })
  return [
    { type: ControlRecordType.KRAFT_VERSION, value: version },
    { type: ControlRecordType.KRAFT_VOTERS, value },
  ]
}

/** An upper bound on the size of a snapshot's header batch, including the voters' endpoints. */
export const HEADER_BYTES_MAX = 64 * 1024

/** Builds a snapshot's header batch. `voters` is set only in a dynamic quorum. */
export function encodeSnapshotHeader(
  epoch: number,
  timestampMs: number,
  lastContainedLogTimestamp: number,
  voters: VoterSet | undefined,
): Buffer {
  const value = encodeToBuffer(SnapshotHeaderRecord, 0, { version: 0, lastContainedLogTimestamp })
  const records: ControlRecordInput[] = [{ type: ControlRecordType.SNAPSHOT_HEADER, value }]
  if (voters) records.push(...quorumRecords(voters))
  return buildControlBatch({ records, timestamp: timestampMs, partitionLeaderEpoch: epoch })
}

/** Builds a snapshot's footer batch. */
export function encodeSnapshotFooter(epoch: number, timestampMs: number, baseAt: number): Buffer {
  const value = encodeToBuffer(SnapshotFooterRecord, 0, { version: 0 })
  const records = [{ type: ControlRecordType.SNAPSHOT_FOOTER, value }]
  return buildControlBatch({
    baseOffset: baseAt,
    records,
    timestamp: timestampMs,
    partitionLeaderEpoch: epoch,
  })
}

/** Splits bytes into batches, stopping at the first incomplete batch or checksum mismatch. */
export function entryBatches(bytes: Buffer): EntryBatch[] {
  const batches: EntryBatch[] = []
  for (const at of batchesOf(bytes)) {
    if (!isChecksumValid(bytes, at)) break
    batches.push({
      baseOffset: baseOffset(bytes, at),
      endOffset: nextOffset(bytes, at),
      epoch: partitionLeaderEpoch(bytes, at),
      bytes: bytes.subarray(at, at + batchSize(bytes, at)),
    })
  }
  return batches
}

/** Returns a batch's data records, or undefined for a control batch. */
export function committedBatch(batch: EntryBatch): CommittedBatch | undefined {
  if (isControl(batch.bytes, 0)) return undefined
  const records: Buffer[] = []
  forEachRecord(batch.bytes, 0, ({ value }) => {
    if (value) records.push(value)
  })
  return {
    baseOffset: batch.baseOffset,
    epoch: batch.epoch,
    appendTimestamp: maxTimestamp(batch.bytes, 0),
    records,
  }
}

/** The quorum state in the control records of a log or snapshot (KIP-853). */
export interface ControlState {
  /** 0 for a static voter set, 1 if the log stores it. */
  kraftVersion: number
  /** Undefined for a static voter set. */
  voters: VoterSet | undefined
  /** In a snapshot, the append time of the last record covered. */
  lastContainedLogTimestamp: number
}

/** Replays the control records of the batches. */
export function readControlState(batches: Iterable<EntryBatch>): ControlState {
  const state: ControlState = { kraftVersion: 0, voters: undefined, lastContainedLogTimestamp: -1 }
  for (const batch of batches) applyControlBatch(state, batch)
  return state
}

/** Applies a control batch to the state. Ignores data batches. */
export function applyControlBatch(state: ControlState, batch: EntryBatch): void {
  if (!isControl(batch.bytes, 0)) return
  forEachRecord(batch.bytes, 0, ({ key, value }) => {
    if (!value) return
    switch (controlRecordType(key)) {
      case ControlRecordType.SNAPSHOT_HEADER: {
        const header = decode(SnapshotHeaderRecord, 0, value).value
        state.lastContainedLogTimestamp = header.lastContainedLogTimestamp
        break
      }
      case ControlRecordType.KRAFT_VERSION:
        state.kraftVersion = decode(KRaftVersionRecord, 0, value).value.kRaftVersion
        break
      case ControlRecordType.KRAFT_VOTERS:
        state.voters = new VoterSet(decode(VotersRecord, 0, value).value.voters.map(toVoter))
        break
    }
  })
}

function toVoter(record: Infer<typeof VotersRecord>['voters'][number]): Voter {
  return {
    id: record.voterId,
    directoryId: record.voterDirectoryId,
    endpoints: record.endpoints,
    kraftVersionMin: record.kRaftVersionFeature.minSupportedVersion,
    kraftVersionMax: record.kRaftVersionFeature.maxSupportedVersion,
  }
}
