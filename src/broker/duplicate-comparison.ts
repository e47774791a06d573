// Distinguishes a retry from another batch with the same sequence numbers. The log discards both.

import { createHash } from '../env/crypto.ts'
import type { Executor, Job } from '../env/threads/executor.ts'
import {
  baseSequence,
  compressionType,
  HEADER_SIZE,
  producerEpoch,
  producerId,
  recordsCount,
} from '../protocol/records/batch.ts'
import { MAX_BUFFERED_BYTES } from '../protocol/records/compression.ts'
import { recordsOf } from '../protocol/records/record.ts'
import type { LogSlice } from '../storage/log/log.ts'

/** The header fields that identify a batch. Compaction lowers the record count. */
const IDENTITY = [producerId, producerEpoch, baseSequence, recordsCount]

interface BatchPair {
  readonly original: Buffer
  readonly duplicate: Buffer
}

/** Hashes the keys and values of a batch. A retry can have other timestamps. */
function digestOf(batch: Buffer): string {
  const hash = createHash('sha256')
  for (const { key, value } of recordsOf(batch, 0, MAX_BUFFERED_BYTES)) {
    hash
      .update(`${key?.length} ${value?.length} `)
      .update(key ?? '')
      .update(value ?? '')
  }
  return hash.digest('base64')
}

export const digestBatches: Job<BatchPair, Record<keyof BatchPair, string>> = {
  name: 'digestBatches',
  run: (pair) => ({ original: digestOf(pair.original), duplicate: digestOf(pair.duplicate) }),
}

/**
 * Compares a duplicate with its original.
 *
 * @param stored the batch at the original's offset, which this function releases
 * @returns a digest of the duplicate's keys and values if they differ; undefined if they are equal, or
 *   if the log no longer has the complete original
 * @throws the errors of the executor and of `recordsOf`
 */
export async function compareDuplicate(
  executor: Executor,
  stored: LogSlice,
  duplicate: Buffer,
): Promise<string | undefined> {
  try {
    const original = stored.records
    if (original.length < HEADER_SIZE) return undefined
    if (IDENTITY.some((field) => field(original, 0) !== field(duplicate, 0))) return undefined
    // Most retries have the same bytes, and need no worker thread.
    const isCopy =
      compressionType(original, 0) === compressionType(duplicate, 0) &&
      original.subarray(HEADER_SIZE).equals(duplicate.subarray(HEADER_SIZE))
    if (isCopy) return undefined
    const digests = await executor.run(digestBatches, { original, duplicate })
    return digests.duplicate === digests.original ? undefined : digests.duplicate
  } finally {
    stored.release()
  }
}
