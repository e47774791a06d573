import { type CompressionType, HEADER_SIZE, setCompression } from './batch.ts'
import { rechunk } from './codec.ts'
import { compress } from './compression.ts'
import { recordBytes } from './record.ts'
import { ContentReader, type RecordOutline, scanRecords } from './record-scan.ts'
import { sizeOfVarint, sizeOfVarlong, writeVarint, writeVarlong } from './varint.ts'

/** The fields of a record that depend on its batch. */
export interface RecordDeltas {
  readonly timestampDelta: number
  readonly offsetDelta: number
}

const CHUNK_BYTES = 64 * 1024

/**
 * Returns a copy of the batch whose records are compressed with another codec.
 *
 * @param level the codec's default if omitted
 * @param content the decompressed records, if the caller already has them
 * @throws KafkaError as {@link recordBytes}
 */
export function withCompression(
  batch: Buffer,
  type: CompressionType,
  level?: number,
  content = recordBytes(batch, 0),
): Buffer {
  const changed = compress(type, content, level, HEADER_SIZE)
  batch.copy(changed, 0, 0, HEADER_SIZE)
  setCompression(changed, 0, type)
  return changed
}

/**
 * Streams a batch's records, uncompressed and with new deltas, in bounded memory.
 *
 * @param batch exactly one batch
 * @param edit returns the new deltas of a record, or undefined to drop it
 * @throws KafkaError as {@link scanRecords}
 */
export function rewriteRecords(
  batch: Buffer,
  edit: (record: RecordOutline) => RecordDeltas | undefined,
): AsyncIterable<Buffer> {
  async function* pieces(): AsyncGenerator<Buffer> {
    // A record's length precedes its payload, so a second reader follows behind the scan.
    const content = new ContentReader(batch)
    try {
      for await (const page of scanRecords(batch)) {
        for (const record of page) {
          const deltas = edit(record)
          if (deltas === undefined) continue
          yield recordPrefix(deltas, record.end - record.payloadStart)
          yield* content.range(record.payloadStart, record.end)
        }
      }
    } finally {
      await content.close()
    }
  }
  return rechunk(pieces(), CHUNK_BYTES)
}

/** Encodes a record's length, attributes and deltas. */
function recordPrefix({ timestampDelta, offsetDelta }: RecordDeltas, payloadSize: number): Buffer {
  const fieldsSize = 1 + sizeOfVarlong(timestampDelta) + sizeOfVarint(offsetDelta)
  const prefix = Buffer.allocUnsafe(sizeOfVarint(fieldsSize + payloadSize) + fieldsSize)
  let at = writeVarint(prefix, 0, fieldsSize + payloadSize)
  prefix[at++] = 0
  writeVarint(prefix, writeVarlong(prefix, at, timestampDelta), offsetDelta)
  return prefix
}
