import type { RecordSource, SourceRecord } from './record-source.js'

const MAX_BYTES = 64 * 1024 * 1024
/** The key length, value length, partition and timestamp of a record. NaN means that it has none. */
const NUMBERS_PER_RECORD = 4
const NO_HEADERS: SourceRecord['record']['headers'] = []

/** The records of a chunk. As objects, small ones would take several times their size. */
interface PackedChunk {
  readonly topic: string
  /** The places of the records, separated by NUL. */
  readonly places: string
  readonly numbers: Float64Array
  readonly data: Buffer
}

/**
 * Serves the later passes over an expensive source from memory, if its records fit and have no headers.
 * Those passes have only the place, the topic and the content of each record.
 */
export function retained(source: RecordSource, maxBytes = MAX_BYTES): RecordSource {
  let complete: readonly PackedChunk[] | undefined
  let fits = true
  return async function* () {
    if (complete !== undefined) {
      for (const packed of complete) yield unpack(packed)
      return
    }
    const chunks: PackedChunk[] = []
    let bytes = 0
    for await (const chunk of source()) {
      if (fits && chunk.length > 0) {
        const packed = pack(chunk)
        chunks.push(packed)
        bytes += packed.places.length + packed.numbers.byteLength + packed.data.length
        fits = bytes <= maxBytes && chunk.every((row) => isPackable(row, packed.topic))
        if (!fits) chunks.length = 0
      }
      yield chunk
    }
    if (fits) complete = chunks
  }
}

const isPackable = ({ at, topic, record }: SourceRecord, expectedTopic: string): boolean =>
  record.headers.length === 0 &&
  !record.isCompressed &&
  topic === expectedTopic &&
  !at.includes('\0')

function pack(chunk: readonly SourceRecord[]): PackedChunk {
  const numbers = new Float64Array(NUMBERS_PER_RECORD * chunk.length)
  const parts: Buffer[] = []
  let next = 0
  for (const { record } of chunk) {
    numbers[next++] = record.key?.length ?? Number.NaN
    numbers[next++] = record.value?.length ?? Number.NaN
    numbers[next++] = record.partition ?? Number.NaN
    numbers[next++] = record.timestamp ?? Number.NaN
    if (record.key !== null) parts.push(record.key)
    if (record.value !== null) parts.push(record.value)
  }
  const places = chunk.map(({ at }) => at).join('\0')
  return { topic: chunk[0]!.topic, places, numbers, data: Buffer.concat(parts) }
}

function unpack({ topic, places, numbers, data }: PackedChunk): SourceRecord[] {
  let next = 0
  let position = 0
  const nextNumber = (): number | undefined => {
    const number = numbers[next++]!
    return Number.isNaN(number) ? undefined : number
  }
  const nextBytes = (): Buffer | null => {
    const length = nextNumber()
    if (length === undefined) return null
    position += length
    return data.subarray(position - length, position)
  }
  return places.split('\0').map((at) => ({
    at,
    topic,
    record: {
      key: nextBytes(),
      value: nextBytes(),
      partition: nextNumber(),
      timestamp: nextNumber(),
      headers: NO_HEADERS,
    },
  }))
}
