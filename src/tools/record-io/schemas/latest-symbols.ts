// A filter may name an enum symbol that a subject's latest version has, although no record uses that version yet.

import type { EnumSymbols } from '../../schema-registry/decoding/typed-json.ts'
import { RegistryError } from '../../schema-registry/registry-error.ts'
import type { TypeMismatches } from '../display/record-filter.ts'
import type { SubjectLookup } from './schema-serializer.ts'
import { isFileSchema, type TopicBinding } from './topic-binding.ts'

/** Makes no request unless a symbol is unknown. A schema file needs none, because it has decoded the records. */
export async function acceptLatestSymbols(
  mismatches: TypeMismatches,
  topic: string,
  binding: TopicBinding | undefined,
  schemas: () => Promise<SubjectLookup | undefined>,
): Promise<void> {
  for (const [condition, { symbols }] of mismatches.unmatchedEnums) {
    const part = condition.place.startsWith('key') ? 'key' : 'value'
    const bound = binding?.[part]
    const subject = bound && !isFileSchema(bound) ? bound.subject : `${topic}-${part}`
    const enums = await latestEnums(await schemas(), subject).catch((error: unknown) => {
      if (error instanceof RegistryError) return []
      throw error
    })
    // The field's enum is the one that shares the most symbols with its earlier versions.
    const shared = enums.map((each) => symbols.intersection(new Set(each)).size)
    const most = Math.max(1, ...shared)
    for (const [i, each] of enums.entries()) {
      if (shared[i] === most) mismatches.addEnum(condition, each)
    }
  }
}

async function latestEnums(
  schemas: SubjectLookup | undefined,
  subject: string,
): Promise<EnumSymbols[]> {
  if (schemas === undefined) return []
  const latest = await schemas.version(subject, 'latest')
  const source = await schemas.source(latest)
  if (latest.schemaType === 'PROTOBUF')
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
