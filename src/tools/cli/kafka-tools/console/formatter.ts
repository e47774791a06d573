import { doubleText, javaFloat } from '../../../../metadata/config/java-text.ts'
import type { LogRecord } from '../../../../protocol/records/index.ts'
import { propertiesFile, warnUnknown } from '../client-properties.ts'
import { ToolError } from '../options.ts'
import type { ToolCall } from '../tool.ts'
import { javaUtf8 } from './line-reader.ts'

export interface ConsumedRecord extends LogRecord {
  readonly partition: number
  readonly isAppendTime: boolean
}

/** Appends a record's text to the output. @throws ToolError if a deserializer rejects the bytes */
export type Formatter = (record: ConsumedRecord, output: Buffer[]) => void | Promise<void>

type Deserializer = (bytes: Buffer) => Buffer | string

const FORMATTER =
  /^(?:kafka\.tools|org\.apache\.kafka\.tools\.consumer)\.(Default|NoOp)MessageFormatter$/
const DESERIALIZER = /^org\.apache\.kafka\.common\.serialization\.(\w+)Deserializer$/
/** The fields, in the order of the output. */
const FIELDS = [
  'timestamp',
  'partition',
  'offset',
  'delivery',
  'epoch',
  'headers',
  'key',
  'value',
] as const
const PROPERTIES = [
  ...FIELDS.map((name) => `print.${name}`),
  'key.separator',
  'line.separator',
  'headers.separator',
  'null.literal',
  'key.deserializer',
  'value.deserializer',
  'headers.deserializer',
]

/** Creates the formatter that the options select (Kafka's `DefaultMessageFormatter`). @throws ToolError */
export async function createFormatter({ options, warn, schemaType }: ToolCall): Promise<Formatter> {
  const className = options.value('formatter') ?? 'kafka.tools.DefaultMessageFormatter'
  const kind = FORMATTER.exec(className)?.[1]
  if (kind === undefined) throw new ToolError(`--formatter ${className} is not supported by samsa`)
  if (kind === 'NoOp') return () => {}
  const properties = new Map([
    ...propertiesFile(options, 'formatter-config'),
    ...['key', 'value'].flatMap((part) =>
      options.values(`${part}-deserializer`).map((name) => [`${part}.deserializer`, name] as const),
    ),
    ...options.pairs('formatter-property'),
  ])
  for (const [name, value] of properties) {
    if (!name.endsWith('deserializer.encoding')) continue
    if (!/^utf-?8$/i.test(value)) throw new ToolError(`${name}=${value} is not supported by samsa`)
    properties.delete(name)
  }
  const decode = schemaType && (await import('./schema-serdes.ts')).recordDeserializer(properties)
  warnUnknown('formatter', properties.keys(), PROPERTIES, warn)
  const format = defaultFormatter(properties, decode === undefined)
  if (decode === undefined) return format
  return async (record, output) => format({ ...record, ...(await decode(record)) }, output)
}

/** @param deserializesNull true for Kafka's formatter, and false for Confluent's */
function defaultFormatter(
  properties: ReadonlyMap<string, string>,
  deserializesNull: boolean,
): Formatter {
  const bytesOf = (name: string, fallback: string) => Buffer.from(properties.get(name) ?? fallback)
  const separator = bytesOf('key.separator', '\t')
  const lineSeparator = bytesOf('line.separator', '\n')
  const headersSeparator = bytesOf('headers.separator', ',')
  const nullLiteral = bytesOf('null.literal', 'null')
  const converter = (part: string) => {
    const deserialize = deserializerOf(properties, `${part}.deserializer`)
    return (bytes: Buffer | null) =>
      bytes === null && !deserializesNull
        ? nullLiteral
        : asBuffer(deserialize(bytes ?? nullLiteral))
  }
  const [key, value, header] = [converter('key'), converter('value'), converter('headers')]
  const writers: Record<(typeof FIELDS)[number], (record: ConsumedRecord) => Buffer | string> = {
    timestamp: ({ isAppendTime, timestamp }) =>
      `${isAppendTime ? 'LogAppendTime' : 'CreateTime'}:${timestamp}`,
    partition: ({ partition }) => `Partition:${partition}`,
    offset: ({ offset }) => `Offset:${offset}`,
    // Kafka's console consumer passes neither of these to its formatter.
    delivery: () => 'Delivery:NOT_PRESENT',
    epoch: () => 'Epoch:NOT_PRESENT',
    headers: ({ headers }) => {
      const parts = headers.flatMap((each) => [
        headersSeparator,
        Buffer.from(`${each.key}:`),
        header(each.value),
      ])
      return headers.length === 0 ? 'NO_HEADERS' : Buffer.concat(parts.slice(1))
    },
    key: (record) => key(record.key),
    value: (record) => value(record.value),
  }
  const fields = FIELDS.filter((name) => {
    const text = properties.get(`print.${name}`) ?? String(name === 'value')
    return text.trim().toLowerCase() === 'true'
  })
  return (record, output) => {
    for (const [i, name] of fields.entries()) {
      output.push(
        asBuffer(writers[name](record)),
        i < fields.length - 1 ? separator : lineSeparator,
      )
    }
  }
}

const asBuffer = (value: Buffer | string): Buffer =>
  typeof value === 'string' ? Buffer.from(value) : value

const sized =
  (size: number, read: (bytes: Buffer) => unknown): Deserializer =>
  (bytes) => {
    if (bytes.length === size) return String(read(bytes))
    throw new ToolError(`Size of data received by the deserializer is ${bytes.length}, not ${size}`)
  }

/** Kafka's built-in deserializers, each followed by Java's `toString`. */
const DESERIALIZERS: ReadonlyMap<string, Deserializer> = new Map<string, Deserializer>([
  ['String', javaUtf8],
  ['Short', sized(2, (bytes) => bytes.readInt16BE())],
  ['Integer', sized(4, (bytes) => bytes.readInt32BE())],
  ['Long', sized(8, (bytes) => bytes.readBigInt64BE())],
  ['Float', sized(4, (bytes) => javaFloat(bytes.readFloatBE()))],
  ['Double', sized(8, (bytes) => doubleText(bytes.readDoubleBE()))],
  ['Boolean', sized(1, booleanText)],
  ['UUID', uuidText],
  ['Bytes', (bytes) => bytes.toString('latin1').replace(/[^ -~]|\\/g, escapeByte)],
  // Kafka prints the array's address instead.
  ['ByteArray', (bytes) => bytes],
])

function deserializerOf(properties: ReadonlyMap<string, string>, name: string): Deserializer {
  const className = properties.get(name)
  if (!className) return (bytes) => bytes
  const deserializer = DESERIALIZERS.get(DESERIALIZER.exec(className)?.[1] ?? '')
  if (deserializer !== undefined) return deserializer
  throw new ToolError(`${name} ${className} is not supported by samsa`)
}

function booleanText([byte]: Buffer): boolean {
  if (byte === 0 || byte === 1) return byte === 1
  throw new ToolError(`Unexpected byte received by BooleanDeserializer: ${byte}`)
}

function uuidText(bytes: Buffer): string {
  const text = bytes.toString().toLowerCase()
  if (/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(text)) return text
  throw new ToolError('Error parsing data into UUID')
}

function escapeByte(character: string): string {
  return `\\x${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`
}
