import { crc32 } from '../../../env/zlib.ts'
import { COMPRESSION_MASK, TIMESTAMP_TYPE_MASK } from '../../../protocol/records/batch.ts'
import { COMPRESSION_NAMES } from '../../../protocol/records/compression.ts'
import { LOG_OVERHEAD, MIN_MESSAGE_SIZE } from '../../../protocol/records/legacy/message.ts'
import { type AnnotatingReader, LIMIT_REASON } from './annotating-reader.ts'
import type { Content } from './content.ts'
import { recordContents } from './internal-topics.ts'

/** The minimum size of a format 0 message, including its offset and size fields. */
export const MIN_MESSAGE_BYTES = LOG_OVERHEAD + MIN_MESSAGE_SIZE

const SIZE_AT = 8

/** Annotates the inner messages of a wrapper message. */
export function annotateMessages(reader: AnnotatingReader, topic: string | undefined): void {
  for (let index = 0; reader.remaining > 0; index++) {
    const path = `messages[${index}]`
    const size =
      reader.remaining < LOG_OVERHEAD ? 0 : reader.bytes.readInt32BE(reader.position + SIZE_AT)
    const length = LOG_OVERHEAD + size
    const fits = size >= MIN_MESSAGE_SIZE && length <= reader.remaining
    if (reader.context.annotations <= 0) reader.omit(path, LIMIT_REASON)
    reader.within(fits ? length : reader.remaining, () => annotateMessage(reader, path, topic))
  }
}

/** Annotates a legacy message (magic 0 or 1, before Kafka 0.11). */
export function annotateMessage(
  reader: AnnotatingReader,
  path: string,
  topic: string | undefined,
): void {
  reader.int64(`${path}.offset`)
  const size = reader.int32(`${path}.messageSize`, () => 'bytes that follow')
  if (
    size < MIN_MESSAGE_SIZE ||
    (size > reader.remaining && reader.truncationReason === undefined)
  ) {
    reader.reject(`invalid message size ${size} with ${reader.remaining} bytes remaining`)
  }
  const isComplete = size === reader.remaining
  const rest = reader.bytes.subarray(reader.position + 4, reader.position + reader.remaining)
  reader.uint32(`${path}.crc`, (crc) => (isComplete ? checksumNote(crc, rest) : undefined))
  const magic = reader.int8(`${path}.magic`, () => 'legacy message format version') as 0 | 1
  const attributes = reader.int8(`${path}.attributes`, (value) => attributesNote(magic, value))
  if (magic === 1) reader.int64(`${path}.timestamp`)
  const compression = attributes & COMPRESSION_MASK
  const contents = recordContents({ topic, isControl: false })
  const key = nullable(reader, `${path}.key`, contents.key)
  const wrapped: Content = { kind: 'wrapped', magic, compression, topic }
  nullable(reader, `${path}.value`, compression === 0 ? contents.value(key) : wrapped)
  if (reader.remaining > 0) reader.fail(path, `${reader.remaining} trailing bytes in this message`)
}

function nullable(reader: AnnotatingReader, path: string, content?: Content): Buffer | null {
  const length = reader.int32(`${path}Length`, (value) => (value === -1 ? 'null' : undefined))
  if (length < -1) reader.reject(`invalid length ${length}`)
  return length === -1 ? null : reader.data(path, length, content)
}

function checksumNote(crc: number, rest: Buffer): string {
  const computed = crc32(rest)
  if (crc === computed) return 'valid: CRC-32 of the rest of the message'
  return `invalid: the computed CRC is ${computed}, so the message is corrupt`
}

function attributesNote(magic: number, attributes: number): string {
  const compression = attributes & COMPRESSION_MASK
  const name = COMPRESSION_NAMES[compression] ?? `${compression} (unknown)`
  const wrapped = compression === 0 ? '' : ': the value wraps other messages'
  const codec = `bits 0-2: compression ${name}${wrapped}`
  if (magic === 0) return codec
  const time = (attributes & TIMESTAMP_TYPE_MASK) === 0 ? 'CreateTime' : 'LogAppendTime'
  return `${codec}; bit 3: ${time}`
}
