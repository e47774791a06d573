import { apis } from '../../../src/protocol/apis.ts'
import { type Fields, structFields, type WireType } from '../../../src/protocol/codec/field.ts'
import { parseVersions, type Versions } from '../../../src/protocol/codec/versions.ts'
import { allMessages, ownFieldName, WITHOUT_SCHEMA } from '../protocol/all-messages.ts'

/** Descriptions by name. Equal definitions have equal descriptions. */
export type Facts = Readonly<Record<string, string>>

export interface SchemaFacts {
  readonly apis: Facts
  /** Messages, and their fields under paths such as `FetchRequest/topics/topicId`. */
  readonly messages: Facts
}

type Range = Parameters<typeof parseVersions>[0]

interface SchemaField {
  readonly name: string
  readonly type: string
  /** Tagged fields may have only `taggedVersions`. */
  readonly versions?: Range
  readonly taggedVersions?: Range
  readonly nullableVersions?: Range
  readonly tag?: number | string
  readonly default?: unknown
  readonly fields?: readonly SchemaField[]
}

/** A message definition from Kafka's jars. */
export interface Schema {
  readonly name: string
  readonly type: string
  readonly apiKey?: number
  readonly listeners?: readonly string[]
  readonly validVersions: Range
  readonly flexibleVersions: Range
  readonly fields: readonly SchemaField[]
  readonly commonStructs?: readonly SchemaField[]
}

interface FieldDefinition {
  readonly type: string
  readonly versions: Versions
  readonly nullable: Versions
  readonly tag: number | string | undefined
  readonly fallback: unknown
}

const common = (a: Versions, b: Versions): Versions => ({
  min: Math.max(a.min, b.min),
  max: Math.min(a.max, b.max),
})
const isEmpty = ({ min, max }: Versions): boolean => max < min
const text = (range: Versions): string => (isEmpty(range) ? 'none' : `${range.min}-${range.max}`)

const describeMessage = (versions: Versions, flexible: Versions): string =>
  `versions ${text(versions)}, flexible ${text(common(versions, flexible))}`

/** Writes a range that reaches the message's last version as open, so that a new version changes no field. */
function describeField(field: FieldDefinition, within: Versions): string {
  const open = (range: Versions) => (range.max === within.max ? `${range.min}+` : text(range))
  const versions = common(field.versions, within)
  const nullable = common(field.nullable, versions)
  // samsa saturates 64-bit numbers.
  const fallback = `${field.fallback ?? ''}`.replace(
    /^(0x.+|\d+)$/,
    (number) => `${Math.min(Number(number), Number.MAX_SAFE_INTEGER)}`,
  )
  return [
    `${field.type} in ${open(versions)}`,
    !isEmpty(nullable) && `nullable in ${open(nullable)}`,
    field.tag !== undefined && `tag ${field.tag}`,
    !['', '0', 'false', 'null'].includes(fallback) && `default ${fallback}`,
  ]
    .filter(Boolean)
    .join(', ')
}

export function kafkaSchemaFacts(schemas: readonly Schema[]): SchemaFacts {
  const facts = { apis: {} as Record<string, string>, messages: {} as Record<string, string> }
  for (const schema of schemas) {
    const valid = parseVersions(schema.validVersions)
    if (isEmpty(valid) || WITHOUT_SCHEMA.includes(schema.name)) continue
    if (schema.type === 'request') {
      const listeners = [...(schema.listeners ?? [])].sort().join(' and ')
      facts.apis[schema.name.replace(/Request$/, '')] =
        `key ${schema.apiKey}, versions ${text(valid)}, on ${listeners}`
    }
    facts.messages[schema.name] = describeMessage(valid, parseVersions(schema.flexibleVersions))
    const add = (path: string, fields: readonly SchemaField[], within: Versions): void => {
      for (const { name, type, nullableVersions, tag, ...field } of fields) {
        const versions = parseVersions(field.versions ?? field.taggedVersions!)
        if (isEmpty(common(versions, within))) continue
        const element = type.replace('[]', '')
        const inner =
          field.fields ?? schema.commonStructs?.find((each) => each.name === element)?.fields
        const nullable = parseVersions(nullableVersions ?? 'none')
        const kind = inner ? type.replace(element, 'struct') : type
        const next = `${path}/${ownFieldName(schema.name, name[0]!.toLowerCase() + name.slice(1))}`
        const definition = { type: kind, versions, nullable, tag, fallback: field.default }
        facts.messages[next] = describeField(definition, within)
        if (inner) add(next, inner, common(versions, within))
      }
    }
    add(schema.name, schema.fields, valid)
  }
  return facts
}

const typeName = (type: WireType): string =>
  type.kind === 'array' ? `[]${typeName(type.element)}` : type.kind.replace('bigint', 'int64')

export function samsaSchemaFacts(): SchemaFacts {
  const facts = { apis: {} as Record<string, string>, messages: {} as Record<string, string> }
  for (const { name, key, request, listeners } of apis.values()) {
    facts.apis[name] =
      `key ${key}, versions ${text(request.versions)}, on ${listeners.join(' and ')}`
  }
  const add = (path: string, fields: Fields, within: Versions): void => {
    for (const [name, { type, modifiers }] of Object.entries(fields)) {
      const versions = common(modifiers.versions, within)
      if (isEmpty(versions)) continue
      const next = `${path}/${name}`
      facts.messages[next] = describeField({ ...modifiers, type: typeName(type) }, within)
      add(next, structFields(type) ?? {}, versions)
    }
  }
  for (const { name, versions, flexible, fields } of allMessages) {
    facts.messages[name] = describeMessage(versions, flexible)
    add(name, fields, versions)
  }
  return facts
}
