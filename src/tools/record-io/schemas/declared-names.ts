// A filter may name a field or an enum symbol that the topic's schema declares, although no record has it yet.

import type { ReaderSchema } from '../../schema-registry/decoding/data-job.ts'
import type { EnumSymbols } from '../../schema-registry/decoding/typed-json.ts'
import { RegistryError } from '../../schema-registry/registry-error.ts'
import { type Condition, fieldLabel, type TypeMismatches } from '../display/record-filter.ts'
import type { SubjectLookup } from './schema-serializer.ts'
import { isFileSchema, type TopicBinding, type TopicSchema } from './topic-binding.ts'

type OpenSchemas = () => Promise<SubjectLookup | undefined>

const WORD = /\w+/g

/** Makes no request unless a name is unknown. */
export async function acceptDeclaredNames(
  mismatches: TypeMismatches,
  conditions: readonly Condition[],
  topic: string,
  binding: TopicBinding | undefined,
  schemas: OpenSchemas,
): Promise<void> {
  const schemaFor = ({ place }: Condition): TopicSchema => {
    const part = place.startsWith('key') ? 'key' : 'value'
    return binding?.[part] ?? { subject: `${topic}-${part}` }
  }
  for (const condition of conditions) {
    const label = fieldLabel(condition)
    // With != and a wrong path of right names, every record would be selected.
    if (condition.operator === 'is not' || !mismatches.absentFields.includes(label)) continue
    const names = wordsOf(await latestSchema(schemaFor(condition), schemas))
    const path = condition.name?.match(WORD) ?? []
    if (path.every((name) => names.has(name) || /^\d+$/.test(name)))
      mismatches.declaredFields.add(label)
  }
  for (const [condition, { symbols }] of mismatches.unmatchedEnums) {
    const enums = await enumsOf(await latestSchema(schemaFor(condition), schemas))
    // The field's enum is the one that shares the most symbols with its earlier versions.
    const shared = enums.map((each) => symbols.intersection(new Set(each)).size)
    const most = Math.max(1, ...shared)
    for (const [i, each] of enums.entries()) {
      if (shared[i] === most) mismatches.addEnum(condition, each)
    }
  }
}

async function latestSchema(
  schema: TopicSchema,
  open: OpenSchemas,
): Promise<ReaderSchema | undefined> {
  if (isFileSchema(schema)) return schema
  try {
    const schemas = await open()
    if (schemas === undefined) return undefined
    const latest = await schemas.version(schema.subject, 'latest')
    return { type: latest.schemaType, source: await schemas.source(latest) }
  } catch (error) {
    if (error instanceof RegistryError) return undefined
    throw error
  }
}

function wordsOf(latest: ReaderSchema | undefined): ReadonlySet<string> {
  const sources = latest === undefined ? [] : [latest.source, ...latest.source.references]
  return new Set(sources.flatMap(({ schema }) => schema.match(WORD) ?? []))
}

async function enumsOf(latest: ReaderSchema | undefined): Promise<EnumSymbols[]> {
  if (latest === undefined) return []
  const { type, source } = latest
  if (type === 'PROTOBUF')
    return (await import('../../schema-registry/protobuf/index.ts')).protobuf.enums(source)
  const enums: EnumSymbols[] = []
  for (const { schema } of [source, ...source.references]) {
    JSON.parse(schema, (_, value) => {
      if (value?.type === 'enum' && Array.isArray(value.symbols)) enums.push(value.symbols)
      return value
    })
  }
  return enums
}
