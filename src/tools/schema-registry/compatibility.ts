import type { Incompatibility, SchemaSource } from './format.ts'
import type { Formats } from './formats.ts'
import type { CompatibilityLevel, SchemaType, SubjectSchema } from './model.ts'

/** BACKWARD: the new schema reads old data. FORWARD: the old schema reads new data. FULL: both. */
type Direction = 'BACKWARD' | 'FORWARD' | 'FULL'

/** Maximum length of an earlier schema in an error message, which clients print. */
const MAX_SHOWN_LENGTH = 10 * 1024

interface Compared {
  readonly schemaType: SchemaType
  readonly source: SchemaSource
}

/**
 * Checks a new schema against earlier versions.
 *
 * @param earlier sorted by version; a non-transitive level checks only the last
 * @param sourceOf called only for the versions that are checked
 * @returns Confluent's messages about the latest incompatible version; empty if there are none
 */
export async function incompatibilities(
  formats: Formats,
  level: CompatibilityLevel,
  schema: Compared,
  earlier: readonly SubjectSchema[],
  sourceOf: (earlier: SubjectSchema) => SchemaSource,
): Promise<readonly string[]> {
  if (level === 'NONE') return []
  const isTransitive = level.endsWith('_TRANSITIVE')
  const direction = level.replace('_TRANSITIVE', '') as Direction
  const latestFirst = [...earlier].reverse()
  for (const each of isTransitive ? latestFirst : latestFirst.slice(0, 1)) {
    const old = { schemaType: each.schemaType, source: sourceOf(each) }
    const messages = await comparePair(formats, direction, schema, old)
    if (messages.length > 0) return withVersion(messages, each, level)
  }
  return []
}

async function comparePair(
  formats: Formats,
  direction: Direction,
  { schemaType, source }: Compared,
  old: Compared,
): Promise<readonly string[]> {
  if (schemaType !== old.schemaType) return ['Incompatible because of different schema type']
  const messages: string[] = []
  if (direction !== 'BACKWARD') {
    const found = await formats.compare(schemaType, old.source, source)
    messages.push(...found.map((each) => messageOf(each, 'old', 'new')))
  }
  if (direction !== 'FORWARD') {
    const found = await formats.compare(schemaType, source, old.source)
    messages.push(...found.map((each) => messageOf(each, 'new', 'old')))
  }
  return messages
}

function messageOf(found: Incompatibility, reader: string, writer: string): string {
  const { errorType, additionalInfo } = found
  const description = found.description.replaceAll(/\{(reader|writer)\}/g, (_, which) =>
    which === 'reader' ? reader : writer,
  )
  const more = additionalInfo === undefined ? '' : `, additionalInfo:'${additionalInfo}'`
  return `{errorType:'${errorType}', description:'${description}'${more}}`
}

function withVersion(
  found: readonly string[],
  { version, schema }: SubjectSchema,
  level: CompatibilityLevel,
): readonly string[] {
  const shown =
    schema.length <= MAX_SHOWN_LENGTH
      ? `'${schema}'`
      : `<truncated> '${schema.slice(0, MAX_SHOWN_LENGTH)}...'`
  const old = [`{oldSchemaVersion: ${version}}`, `{oldSchema: ${shown}}`]
  return [...found, ...old, `{compatibility: '${level}'}`]
}
