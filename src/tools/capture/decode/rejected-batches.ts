// Applies the broker's validation to the batches of a Produce request.

import { inlineExecutor } from '../../../env/threads/executor.ts'
import { decodeRequestHeader } from '../../../protocol/codec/headers.ts'
import { DecodeError, decode } from '../../../protocol/codec/index.ts'
import { errorName, KafkaError } from '../../../protocol/errors.ts'
import { TimestampType } from '../../../protocol/records/batch.ts'
import { ProduceRequest } from '../../../protocol/schema/produce.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import { prepareBatch } from '../../../storage/validation/batch-preparation.ts'
import { validateRequest } from '../../../storage/validation/log-validator.ts'
import type { ValidationConfig } from '../../../storage/validation/record-check.ts'
import type { BatchRejection, Section } from './section.ts'

/** Older versions have message sets instead of batches. */
const VERSION_WITH_BATCHES = 3
const MAX_REJECTIONS = 20

/** The topic's configs are unknown, so these impose no limits. */
const CONFIG: ValidationConfig = {
  maxMessageBytes: Number.MAX_SAFE_INTEGER,
  compact: false,
  messageTimestampType: TimestampType.CREATE_TIME,
  messageTimestampBeforeMaxMs: Number.MAX_SAFE_INTEGER,
  messageTimestampAfterMaxMs: Number.MAX_SAFE_INTEGER,
  compressionType: undefined,
}

/** Adds a warning to each Produce request for each batch that a broker rejects. */
export async function* withRejections(
  sections: Iterable<Section> | AsyncIterable<Section>,
): AsyncGenerator<Section> {
  for await (const section of sections) {
    const rejections = await rejectionsOf(section)
    const warnings = rejections.map(
      (each) =>
        `warning: a broker rejects the batch for ${partitionName(each)} with ${each.error}: ${each.reason}`,
    )
    if (rejections.length === 0) yield section
    else yield { ...section, rejections, notes: [...section.notes, ...warnings] }
  }
}

async function rejectionsOf({ frame, bytes }: Section): Promise<readonly BatchRejection[]> {
  if (frame?.kind !== 'request' || frame.api !== 'Produce') return []
  const version = frame.version!
  if (version < VERSION_WITH_BATCHES || version > ProduceRequest.versions.max) return []
  const rejections: BatchRejection[] = []
  for (const { name, topicId, partitionData } of topicsOf(bytes, version)) {
    for (const { index, records } of partitionData) {
      const place = { topic: name || topicId, partition: index }
      try {
        const size = validateRequest(version, records)
        const rules = { topicPartition: partitionName(place), config: CONFIG, nowMs: 0 }
        // The validation changes its input.
        await prepareBatch(inlineExecutor, Buffer.from(records!), size, rules, undefined)
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        rejections.push({ ...place, error: errorName(error.code), reason: error.message })
        if (rejections.length === MAX_REJECTIONS) return rejections
      }
    }
  }
  return rejections
}

/** Returns no topics if the request is malformed, which its parts show. */
function topicsOf(frame: Buffer, version: number): ProduceRequest['topicData'] {
  try {
    const { bodyOffset } = decodeRequestHeader(frame)
    return decode(ProduceRequest, version, frame, bodyOffset).value.topicData
  } catch (error) {
    if (error instanceof DecodeError) return []
    throw error
  }
}
