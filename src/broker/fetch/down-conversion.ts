import type { Executor, Job } from '../../env/threads/executor.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { convertDown, convertDownAnySize } from '../../protocol/records/legacy/conversion.ts'
import type { LegacyMagic } from '../../protocol/records/legacy/message.ts'
import { TooLargeError } from '../../protocol/records/record-error.ts'
import { MAX_INLINE_DECOMPRESSED_BYTES } from '../../storage/inline-limits.ts'

interface Conversion {
  readonly batches: Buffer
  readonly magic: LegacyMagic
  readonly fetchOffset: number
}

export const convertLargeBatches: Job<Conversion, { readonly messages: Buffer }> = {
  name: 'convertLargeBatches',
  run: async ({ batches, magic, fetchOffset }) => ({
    messages: await convertDownAnySize(batches, magic, fetchOffset),
  }),
}

/**
 * Converts batches to message sets, in a worker thread if one of them is too large for the event loop.
 *
 * @throws KafkaError as {@link convertDown}; ExecutorFullError
 */
export async function downConvert(executor: Executor, conversion: Conversion): Promise<Buffer> {
  const { batches, magic, fetchOffset } = conversion
  try {
    return convertDown(batches, magic, fetchOffset, MAX_INLINE_DECOMPRESSED_BYTES)
  } catch (error) {
    const isInvalid = error instanceof KafkaError && error.code === ErrorCode.INVALID_RECORD
    if (!isInvalid && !(error instanceof TooLargeError)) throw error
  }
  try {
    return (await executor.run(convertLargeBatches, conversion)).messages
  } catch (error) {
    // An error from a worker thread has lost its class.
    const { code, message } = error as KafkaError
    throw typeof code === 'number' ? new KafkaError(code, message) : error
  }
}
