import type { Executor, Job } from '../../env/threads/executor.ts'
import { KafkaError } from '../../protocol/errors.ts'
import { once } from '../../protocol/once.ts'
import { CompressionType, compressionType, HEADER_SIZE } from '../../protocol/records/batch.ts'
import { decompressInto, MAX_BUFFERED_BYTES } from '../../protocol/records/compression.ts'
import { TooLargeError } from '../../protocol/records/record-error.ts'
import { RejectionError } from '../../protocol/rejection.ts'
import {
  canReadInline,
  MAX_INLINE_DECOMPRESSED_BYTES,
  maxInlineCompressionBytes,
} from '../inline-limits.ts'
import { applyRules, checkBatch, rebuildBatch, rebuildLargeBatch } from './log-validator.ts'
import {
  type CheckedRecords,
  checkContent,
  checkLargeBatch,
  contentOf,
  mustRebuild,
  type RecordRules,
} from './record-check.ts'
import { RecordValidationError } from './record-validation-error.ts'

/** A validated batch that still needs its offsets and leader epoch. */
export interface PreparedBatch {
  readonly records: Buffer
  /** The timestamp that the broker assigned, or -1 if the records keep their own. */
  readonly logAppendTimeMs: number
  /** The uncompressed records, if the caller requested them and they were validated on the event loop. */
  readonly content?: Buffer
}

interface BatchToPrepare {
  readonly batch: Buffer
  readonly rules: RecordRules
  readonly compressionLevel: number | undefined
}

interface PreparedRecords extends CheckedRecords {
  /** The recompressed batch, if the topic uses another codec. */
  readonly rebuilt: Buffer | undefined
}

/** Validates a batch's records and recompresses them if the topic uses another codec. */
export const prepareRecords: Job<BatchToPrepare, PreparedRecords> = {
  name: 'prepareRecords',
  run: async ({ batch, rules, compressionLevel }) => {
    const content = contentOf(batch, MAX_BUFFERED_BYTES)
    const checked = content
      ? checkContent(batch, content, rules)
      : await checkLargeBatch(batch, rules)
    const validated = applyRules(batch, checked, rules)
    if (validated.rebuildAs === undefined) return { ...checked, rebuilt: undefined }
    const { maxMessageBytes } = rules.config
    const rebuilt = content
      ? rebuildBatch(validated, maxMessageBytes, compressionLevel, content)
      : await rebuildLargeBatch(validated, maxMessageBytes, compressionLevel)
    return { ...checked, rebuilt }
  },
}

/**
 * Prepares a produced batch for its log: synchronously if it is small, otherwise in a worker thread.
 *
 * @param records starts with a batch of `size` bytes, as `validateRequest` found; modified in place
 * @param compressionLevel for the topic's codec; the codec's default if undefined
 * @param needsContent whether the caller reads the result's `content`
 * @throws KafkaError (or rejects with it) INVALID_RECORD, MESSAGE_TOO_LARGE, CORRUPT_MESSAGE,
 *   UNKNOWN_SERVER_ERROR for malformed compressed data; {@link RecordValidationError} for individual
 *   records; ExecutorFullError
 */
export function prepareBatch(
  executor: Executor,
  records: Buffer,
  size: number,
  rules: RecordRules,
  compressionLevel: number | undefined,
  needsContent = false,
): PreparedBatch | Promise<PreparedBatch> {
  const batch = checkBatch(records, size, rules)
  return (
    prepareInline(batch, rules, compressionLevel, needsContent) ??
    prepareInWorker(executor, { batch, rules, compressionLevel })
  )
}

/** Returns undefined if the batch is too large for the event loop. */
function prepareInline(
  batch: Buffer,
  rules: RecordRules,
  compressionLevel: number | undefined,
  needsContent: boolean,
): PreparedBatch | undefined {
  if (!canReadInline(batch)) return undefined
  const { compressionType, maxMessageBytes } = rules.config
  const rebuilds = mustRebuild(batch, rules)
  const maxBytes = rebuilds
    ? maxInlineCompressionBytes(compressionType!, compressionLevel)
    : Number.POSITIVE_INFINITY
  const borrowed = rebuilds ? undefined : borrowContent(batch)
  const content = borrowed ?? contentOf(batch, Math.min(maxBytes, MAX_INLINE_DECOMPRESSED_BYTES))
  if (content === undefined || content.length > maxBytes) return undefined
  const validated = applyRules(batch, checkContent(batch, content, rules), rules)
  const { records, logAppendTimeMs, rebuildAs } = validated
  if (rebuildAs === undefined) {
    if (!needsContent) return { records, logAppendTimeMs }
    return { records, logAppendTimeMs, content: borrowed ? Buffer.from(borrowed) : content }
  }
  const rebuilt = rebuildBatch(validated, maxMessageBytes, compressionLevel, content)
  return { records: rebuilt, logAppendTimeMs }
}

/** Holds the records of one batch at a time, while it is validated synchronously. */
const sharedContent = once(() => Buffer.allocUnsafeSlow(MAX_INLINE_DECOMPRESSED_BYTES))

/** Decompresses a batch into a buffer that the next call overwrites. Returns undefined if it needs `contentOf`. */
function borrowContent(batch: Buffer): Buffer | undefined {
  const type = compressionType(batch, 0)
  if (type === CompressionType.NONE) return undefined
  const output = sharedContent()
  const size = decompressInto(type, batch.subarray(HEADER_SIZE), output)
  return size === undefined ? undefined : output.subarray(0, size)
}

async function prepareInWorker(executor: Executor, input: BatchToPrepare): Promise<PreparedBatch> {
  try {
    const { rebuilt, ...checked } = await executor.run(prepareRecords, input)
    // The worker patched only its own copy of the batch.
    const { logAppendTimeMs } = applyRules(input.batch, checked, input.rules)
    return { records: rebuilt ?? input.batch, logAppendTimeMs }
  } catch (error) {
    throw restoreErrorClass(error as Error)
  }
}

/** Restores the class of an error that a worker thread reported. */
function restoreErrorClass(error: Error & Partial<TooLargeError & RecordValidationError>): Error {
  if (error instanceof KafkaError || typeof error.code !== 'number') return error
  if (error.maxBytes !== undefined) return new TooLargeError(error.maxBytes)
  const { code, reason, message, recordErrors } = error
  if (reason === undefined) return new KafkaError(code, message)
  if (recordErrors === undefined) return new RejectionError(code, reason, message)
  return new RecordValidationError(code, reason, recordErrors)
}
