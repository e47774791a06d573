import type {
  DecodedJson,
  DecodedText,
  ReaderSchema,
} from '../../schema-registry/decoding/data-job.ts'
import { encodedData } from '../../schema-registry/decoding/framing.ts'
import type { Formats } from '../../schema-registry/formats.ts'
import type { RecordData } from '../display/record-filter.ts'

type Results = readonly (DecodedText | undefined)[]
type Payloads = readonly (Buffer | undefined)[]

/** The abbreviated message indexes, which a reader's message name then replaces. */
const FIRST_MESSAGE = Buffer.of(0)

/**
 * Decodes keys or values whose writer's schema is unknown, by assuming that it is a file's schema. A schema id
 * in the data is skipped.
 *
 * @returns one result per record, undefined for null, and whether any decoded data had a schema id
 */
export async function decodeWithFile(
  formats: Pick<Formats, 'decode'>,
  file: ReaderSchema,
  records: readonly RecordData[],
  part: 'key' | 'value',
): Promise<{ results: Results; hasSkippedId: boolean }> {
  const whole = records.map((record) => record[part] ?? undefined)
  const framed = records.map((record) => encodedData(record, part)?.data)
  // Plain Avro can start like a schema id, so the id is skipped only if the whole data is invalid.
  const plainData = whole.map((data, i) => {
    if (data === undefined || file.type === 'AVRO') return data
    if (framed[i] !== undefined) return undefined
    return file.type === 'PROTOBUF' ? Buffer.concat([FIRST_MESSAGE, data]) : data
  })
  const plain = await decodeAll(formats, file, plainData, true)
  const retried = framed.map((data, i) => (isDecoded(plain[i]) ? undefined : data))
  const withoutId = await decodeAll(formats, file, retried, false)
  return {
    results: plain.map((result, i) => withoutId[i] ?? result),
    hasSkippedId: withoutId.some(isDecoded),
  }
}

export const isDecoded = (result: DecodedText | undefined): result is DecodedJson =>
  result !== undefined && 'json' in result

async function decodeAll(
  formats: Pick<Formats, 'decode'>,
  file: ReaderSchema,
  payloads: Payloads,
  isPlainAvro: boolean,
): Promise<Results> {
  const present = payloads.filter((each) => each !== undefined)
  if (present.length === 0) return payloads.map(() => undefined)
  const { type, source, message } = file
  const texts = await formats.decode(type, source, present, {
    withTypes: true,
    isPlainAvro,
    // A reader selects the message, or validates JSON.
    reader: message !== undefined || type === 'JSON' ? file : undefined,
  })
  let next = 0
  return payloads.map((each) => each && texts[next++])
}
