// The `keySchema` and `valueSchema` of a seed's topics.

import { errorAt, invalidKey } from '../../../util/key-path.ts'
import {
  isFileSchema,
  type TopicBinding,
  type TopicBindings,
} from '../../record-io/schemas/topic-binding.ts'
import { objectAt } from '../../record-io/values/record-seed.ts'

/**
 * A topic's schema: a subject of the registry, or an `.avsc`, `.json` or `.proto` file for data without a schema id.
 * `message` selects a Protobuf message (default: the first), and `protoPath` is a further directory of imports.
 */
export type SeedSchema =
  | string
  | { readonly subject: string; readonly message?: string | undefined }
  | {
      readonly file: string
      readonly message?: string | undefined
      readonly protoPath?: string | readonly string[] | undefined
    }

type TopicSchemas = {
  readonly [F in (typeof SCHEMA_FIELDS)[number]]?: SeedSchema | null | undefined
}

interface SeedTopics {
  readonly topics?: Readonly<Record<string, TopicSchemas | null>>
}

export const SCHEMA_FIELDS = ['keySchema', 'valueSchema'] as const

/** @throws TypeError */
export function checkSeedSchema(at: string, value: unknown): void {
  if (value === undefined || value === null || typeof value === 'string') return
  if (typeof value !== 'object' || Array.isArray(value))
    throw invalidKey(at, 'must be a subject name, or an object with subject or file')
  const known = 'subject' in value && !('file' in value) ? [] : ['protoPath']
  const fields = objectAt(at, value, ['subject', 'file', 'message', ...known])
  for (const [name, given] of Object.entries(fields)) {
    const texts = name === 'protoPath' ? [given].flat() : [given]
    if (given !== undefined && texts.some((text) => typeof text !== 'string' || text === ''))
      throw invalidKey(`${at}.${name}`, 'must be a string that is not empty')
  }
  if ((fields.subject === undefined) !== (fields.file === undefined)) return
  throw errorAt(
    at,
    'specify either subject, for data with a schema id, or file, for data without one',
  )
}

export function subjectOf(schema: SeedSchema | null | undefined): string | undefined {
  if (typeof schema === 'string') return schema
  return schema && 'subject' in schema ? schema.subject : undefined
}

export const fileOf = (schema: SeedSchema | null | undefined): string | undefined =>
  typeof schema === 'object' && schema && 'file' in schema ? schema.file : undefined

export const namesSchemaFile = (topic: TopicSchemas | null): boolean =>
  SCHEMA_FIELDS.some((field) => fileOf(topic?.[field]) !== undefined)

/**
 * Merges the bindings of loaded seeds. A later seed replaces the parts that it specifies.
 *
 * @returns `earlier` itself if the seeds have none
 */
export function bindingsOf(
  seeds: readonly SeedTopics[],
  earlier: TopicBindings = new Map(),
): TopicBindings {
  const added = new Map<string, TopicBinding>()
  for (const [name, topic] of seeds.flatMap(({ topics }) => Object.entries(topics ?? {}))) {
    for (const part of ['key', 'value'] as const) {
      const given = topic?.[`${part}Schema`]
      if (given === undefined) continue
      const before = added.get(name) ?? earlier.get(name)
      const plain = { ...before?.plain, [part]: given === null }
      const schema = typeof given === 'string' ? { subject: given } : given
      added.set(name, { ...before, plain, [part]: schema ?? before?.[part] })
    }
  }
  return added.size === 0 ? earlier : new Map([...earlier, ...added])
}

/** Returns the bindings to files. Unlike a subject, which its seed registers, a file also applies to earlier seeds. */
export function fileBindingsOf(seeds: readonly SeedTopics[]): TopicBindings {
  const ifFile = (schema: TopicBinding['key']) => (isFileSchema(schema) ? schema : undefined)
  const entries = [...bindingsOf(seeds)]
  return new Map(
    entries.map(([name, { key, value }]) => [name, { key: ifFile(key), value: ifFile(value) }]),
  )
}
