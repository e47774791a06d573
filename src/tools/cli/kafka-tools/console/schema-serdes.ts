/** Serialization for Confluent's `kafka-avro-console-*` tools and their siblings. */
import type { LogRecord, RecordInput } from '../../../../protocol/records/index.ts'
import { SchemaSerializer } from '../../../record-io/schemas/schema-serializer.ts'
import { dataJob } from '../../../schema-registry/decoding/data-job.ts'
import { encodedData } from '../../../schema-registry/decoding/framing.ts'
import { valueJob } from '../../../schema-registry/decoding/value-job.ts'
import type { SchemaSource } from '../../../schema-registry/format.ts'
import type { SchemaType, SubjectSchema } from '../../../schema-registry/model.ts'
import type { RemoteSchemas } from '../../../schema-registry/remote-schemas.ts'
import { readSchemaFile } from '../../context/schema-store.ts'
import { ToolError } from '../options.ts'
import { isTrue, type Properties, registryOf, take } from './schema-properties.ts'

type Part = 'key' | 'value'
type Serialize = (text: Buffer) => Buffer | Promise<Buffer>

const PLAIN_SERIALIZER = /\.(String|Short|Integer|Long)Serializer$/
const INTEGER_BYTES: Readonly<Record<string, number>> = { Short: 2, Integer: 4, Long: 8 }
const ANY_JSON: SchemaSource = { schema: '{}', references: [] }

/** Returns a function that serializes a record's JSON key and value. @throws ToolError, RegistryError */
export async function recordSerializer(
  schemaType: SchemaType,
  properties: Properties,
  warn: (message: string) => void,
): Promise<(record: RecordInput) => Promise<RecordInput>> {
  const registry = registryOf(properties, 'producer')
  const schemaOf = schemaResolver(schemaType, registry, properties)
  const validates =
    schemaType !== 'JSON' || isTrue(take(properties, 'json.fail.invalid.schema') ?? 'true')
  const serializerOf = async (part: Part): Promise<Serialize> => {
    const schema = await schemaOf(part)
    const serializer = new SchemaSerializer(
      {
        encode: async (type, source, values, message) =>
          valueJob.run({ type, source, values, message, isAvroJson: true }),
      },
      schema,
      validates ? await registry.source(schema) : ANY_JSON,
      schemaType === 'PROTOBUF' ? take(properties, `${part}.schema.full.name`) : undefined,
    )
    return async (json) =>
      (await serializer.serialize([String(json)], (_, message) => warn(message)))[0]!
  }
  const plainKey = plainSerializer(take(properties, 'key.serializer'))
  const key = isTrue(properties.get('parse.key')) && (plainKey ?? (await serializerOf('key')))
  const value = await serializerOf('value')
  let line = 0
  return async (record) => {
    line++
    try {
      return {
        ...record,
        ...(key && { key: record.key && (await key(record.key)) }),
        value: record.value && (await value(record.value)),
      }
    } catch (error) {
      throw new ToolError(`line ${line}: ${(error as Error).message}`)
    }
  }
}

/** Returns a function that registers or looks up the schema that the properties specify. */
function schemaResolver(
  schemaType: SchemaType,
  registry: RemoteSchemas,
  properties: Properties,
): (part: Part) => Promise<SubjectSchema> {
  const registers = isTrue(take(properties, 'auto.register.schemas', 'auto.register') ?? 'true')
  const usesLatest = isTrue(take(properties, 'use.latest.version'))
  const normalize = isTrue(take(properties, 'normalize.schemas'))
  return async (part) => {
    const subject = subjectOf(properties, part)
    const [text, file, id] = ['', '.file', '.id'].map((end) =>
      take(properties, `${part}.schema${end}`),
    )
    const schema = file === undefined ? text : readSchemaFile(file)
    if (id !== undefined) return registry.schemaById(Number(id), { subject })
    if (usesLatest && !(registers && schema)) return registry.version(subject, 'latest')
    if (!schema)
      throw new ToolError(
        `Specify the property ${part}.schema, ${part}.schema.file or ${part}.schema.id`,
      )
    const references = takeJson(properties, `${part}.refs`) ?? []
    const request = {
      schemaType,
      schema,
      references,
      metadata: takeJson(properties, `${part}.metadata`),
    }
    const found = await registry[registers ? 'register' : 'lookUp'](subject, request, { normalize })
    // Message indexes refer to the stored schema, which normalization may reorder.
    return normalize ? registry.schemaById(found.id, { subject }) : { ...found, ...request }
  }
}

function subjectOf(properties: Properties, part: Part): string {
  const name = `${part}.subject.name.strategy`
  const strategy = take(properties, name)
  if (strategy === undefined || strategy.endsWith('.TopicNameStrategy'))
    return `${properties.get('topic')}-${part}`
  throw new ToolError(`${name} ${strategy} is not supported by samsa; use TopicNameStrategy`)
}

function takeJson(properties: Properties, name: string) {
  const text = take(properties, name)
  try {
    return text === undefined ? undefined : JSON.parse(text)
  } catch (error) {
    throw new ToolError(`The property ${name} is not valid JSON: ${(error as Error).message}`)
  }
}

function plainSerializer(className: string | undefined): Serialize | undefined {
  if (className === undefined) return undefined
  const type = PLAIN_SERIALIZER.exec(className)?.[1]
  if (type === undefined) {
    throw new ToolError(
      `key.serializer ${className} is not supported by samsa; use StringSerializer, ShortSerializer, IntegerSerializer or LongSerializer`,
    )
  }
  const size = INTEGER_BYTES[type]
  if (size === undefined) return (text) => text
  return (text) => {
    const number = /^[+-]?\d{1,30}$/.test(String(text)) ? BigInt(String(text)) : undefined
    if (number === undefined || BigInt.asIntN(8 * size, number) !== number) {
      throw new ToolError(
        `the key is not a ${8 * size}-bit integer, which ${type}Serializer requires`,
      )
    }
    const bytes = Buffer.alloc(8)
    bytes.writeBigInt64BE(number)
    return bytes.subarray(-size)
  }
}

/** Spells escapes as Avro's `JsonEncoder` does: in upper case, and also for surrogate pairs. */
const withJacksonEscapes = (json: string): string =>
  json.replace(/\\u(....)|\\.|([\ud800-\udfff])/g, (all, hex?: string, surrogate?: string) => {
    const code = hex ?? surrogate?.charCodeAt(0).toString(16)
    return code === undefined ? all : `\\u${code.toUpperCase()}`
  })

/** Returns a function that converts a record's printed parts to JSON, unless they have a deserializer. */
export function recordDeserializer(
  properties: Properties,
): (record: LogRecord) => Promise<Partial<LogRecord>> {
  const registry = registryOf(properties, 'consumer')
  const printsIds = isTrue(take(properties, 'print.schema.ids'))
  const separator = take(properties, 'schema.id.separator') ?? '\t'
  const nullLiteral = properties.get('null.literal') ?? 'null'
  const parts = (['key', 'value'] as const).filter((part) => {
    const name = `${part}.deserializer`
    if (properties.get(name)?.startsWith('io.confluent.kafka.serializers.')) properties.delete(name)
    return (
      isTrue(properties.get(`print.${part}`) ?? String(part === 'value')) && !properties.has(name)
    )
  })
  const schemas = new Map<number | string, { type: SchemaType; source: SchemaSource }>()
  const decode = async (record: LogRecord, part: Part): Promise<Buffer> => {
    const encoded = encodedData(record, part)
    if (!encoded)
      throw new ToolError(`Unknown magic byte: the ${part} was written without a schema`)
    const { schema: id, data } = encoded
    if (!schemas.has(id)) {
      const found = await (typeof id === 'number'
        ? registry.schemaById(id)
        : registry.schemaByGuid(id))
      schemas.set(id, { type: found.schemaType, source: await registry.source(found) })
    }
    const work = { ...schemas.get(id)!, data, ends: [data.length], isAvroJson: true }
    const text = (await dataJob.run(work)).texts[0]!
    if ('problem' in text) throw new ToolError(`Cannot decode the ${part}: ${text.problem}`)
    const json = work.type === 'AVRO' ? withJacksonEscapes(text.json) : text.json
    return Buffer.from(printsIds ? `${json}${separator}${id}` : json)
  }
  return async (record) => {
    const decoded: Partial<Record<Part, Buffer>> = {}
    for (const part of parts) {
      if (record[part] !== null) decoded[part] = await decode(record, part)
      else if (printsIds) decoded[part] = Buffer.from(nullLiteral + separator + nullLiteral)
    }
    return decoded
  }
}
