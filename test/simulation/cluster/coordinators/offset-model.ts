import { OFFSETS_TOPIC } from '../../../../src/coordinator/group/offsets-topic.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { groupRecords } from '../../../../src/protocol/record-types.ts'
import {
  OffsetCommitKey,
  type OffsetCommitValue,
} from '../../../../src/protocol/schema/group-records.ts'
import {
  OffsetCommitRequest,
  OffsetCommitResponse,
} from '../../../../src/protocol/schema/offset-commit.ts'
import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../../../src/protocol/schema/offset-fetch.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { getOrCreate } from '../model/get-or-create.ts'
import type { PartitionHistory, Transaction } from '../model/partition-history.ts'
import type { SimulationContext } from '../simulated-workload.ts'
import { decodeBatch, groupLog } from './records.ts'

/** An offset commit record below the high watermark of `__consumer_offsets`. */
interface Commit {
  readonly logOffset: number
  readonly value: bigint
  readonly transaction: Transaction | undefined
}

/** Checks OffsetCommit and OffsetFetch responses against `__consumer_offsets`. */
export class OffsetModel {
  /** By group and partition index. Each group consumes one topic. */
  readonly #commits = new Map<string, Commit[]>()

  constructor({ observer, counters }: SimulationContext) {
    observer.onCommitted.push((batch, history) => this.#committed(batch, history))
    observer.onRequest(OffsetCommitRequest, OffsetCommitResponse, (request) => (response) => {
      if (response.topics[0]?.partitions[0]?.errorCode !== ErrorCode.NONE) return
      const { partitionIndex, committedOffset } = request.topics[0]!.partitions[0]!
      assertInvariant(
        'acknowledged offsets are committed',
        this.#of(request.groupId, partitionIndex).some(({ value }) => value === committedOffset),
        () => `${request.groupId} lacks offset ${committedOffset} of partition ${partitionIndex}`,
      )
      counters['offset commits']++
    })
    observer.onRequest(OffsetFetchRequest, OffsetFetchResponse, (request, broker) => {
      const { groupId } = request.groups[0]!
      // A deposed coordinator may return old offsets, but none older than its own high watermark.
      const from = groupLog(broker, groupId)?.highWatermark ?? 0
      return (response) => {
        for (const result of response.groups?.[0]?.topics[0]?.partitions ?? []) {
          const { errorCode, partitionIndex, committedOffset } = result
          if (errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT) counters['unstable offset fetches']++
          if (errorCode !== ErrorCode.NONE) continue
          const valid = validOffsets(this.#of(groupId, partitionIndex), from, request.requireStable)
          assertInvariant(
            'OffsetFetch returns the committed offset, and with requireStable only a stable one',
            valid.includes(committedOffset),
            () =>
              `${groupId} got ${committedOffset} for partition ${partitionIndex}, not [${valid}]`,
          )
          if (request.requireStable) counters['stable offset fetches']++
        }
      }
    })
  }

  #of(groupId: string, partition: number): Commit[] {
    return getOrCreate(this.#commits, `${groupId} ${partition}`, () => [])
  }

  #committed(batch: Buffer, { topic, entries }: PartitionHistory): void {
    if (topic !== OFFSETS_TOPIC) return
    for (const { type, key, value, offset } of decodeBatch(groupRecords, batch)) {
      if (type !== OffsetCommitKey.key) continue
      const { group, partition } = key as OffsetCommitKey
      assertInvariant('offsets do not expire early', value !== null, () => `${group} ${partition}`)
      this.#of(group, partition).push({
        logOffset: offset,
        value: (value as OffsetCommitValue).offset,
        transaction: entries[offset]!.transaction,
      })
    }
  }
}

/** Returns the results of reading each committed prefix of the log that has at least `from` records. */
function validOffsets(commits: readonly Commit[], from: number, requireStable: boolean): bigint[] {
  const decidedAt = (commit: Commit): number => commit.transaction?.markerOffset ?? commit.logOffset
  const later = commits.map((commit) => decidedAt(commit) + 1).filter((end) => end > from)
  return [from, ...later.filter(Number.isFinite)].flatMap((end) => {
    const isPending = commits.some((commit) => commit.logOffset < end && decidedAt(commit) >= end)
    if (requireStable && isPending) return []
    const last = commits.findLast(
      (commit) => decidedAt(commit) < end && commit.transaction?.outcome !== 'aborted',
    )
    return last?.value ?? -1n
  })
}
