import type { Job } from '../../env/threads/executor.js'
import type { SchemaSource } from '../format.js'
import type { SchemaType } from '../model.js'
import { messagePath } from './framing.js'

/** Encoded values that share one schema. */
export interface DataWork {
  readonly type: SchemaType
  readonly source: SchemaSource
  /** The concatenated values. One buffer is used because a worker receives the whole backing memory. */
  readonly data: Buffer
  /** The end offset of each value. */
  readonly ends: readonly number[]
}

interface DecodedJson {
  readonly json: string
  /** The full name of a Protobuf message, unless it is the first one in its schema. */
  readonly message?: string
}

/** A decoded value as JSON, or the reason why decoding failed. */
export type DecodedText = DecodedJson | { readonly problem: string }

type Decode = (source: SchemaSource, data: Buffer) => DecodedJson

/** Each decoder is loaded on first use. */
const DECODERS: Readonly<Record<SchemaType, () => Promise<Decode>>> = {
  AVRO: async () => {
    const { avro } = await import('../avro/index.js')
    return (source, data) => ({ json: JSON.stringify(avro.decode(source, data)) })
  },
  JSON: async () => (_, data) => {
    const json = data.toString()
    JSON.parse(json)
    return { json }
  },
  PROTOBUF: async () => {
    const { protobuf } = await import('../protobuf/index.js')
    return (source, data) => {
      const [path, end] = messagePath(data)
      const json = JSON.stringify(protobuf.decode(source, path, data.subarray(end)))
      return path.join() === '0' ? { json } : { json, message: protobuf.messageName(source, path) }
    }
  },
}

export const dataJob: Job<DataWork, { readonly texts: readonly DecodedText[] }> = {
  name: 'schema-data',
  run: async ({ type, source, data, ends }) => {
    const decode = await DECODERS[type]()
    return {
      texts: ends.map((end, i) => {
        try {
          return decode(source, data.subarray(ends[i - 1] ?? 0, end))
        } catch (error) {
          return { problem: (error as Error).message }
        }
      }),
    }
  },
}
