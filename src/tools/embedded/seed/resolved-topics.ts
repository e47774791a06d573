// Selects the schemas that serialize the records of a seed's topic.

import { errorAt } from '../../../util/key-path.ts'
import type { RecordSource } from '../../record-io/read/record-source.ts'
import type { Part } from '../../record-io/schemas/schema-id-evidence.ts'
import {
  SchemaResolver,
  type TopicBindings,
  type TopicSchema,
} from '../../record-io/schemas/topic-binding.ts'
import { hasSubject } from '../../record-io/schemas/topic-schemas.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import type { LoadedSeed } from './loaded-seed.ts'
import type { TopicSeed } from './seed.ts'
import { subjectOf } from './seed-bindings.ts'

/** A topic with the schemas of its records. A part without one keeps its bytes. */
export interface ResolvedTopic extends TopicSeed {
  readonly keySchema?: TopicSchema | undefined
  readonly valueSchema?: TopicSchema | undefined
}

export interface ResolutionContext {
  readonly bindings: TopicBindings
  readonly registry: () => Promise<SchemaRegistry>
  /** Whether the registry can have subjects already. */
  readonly hasSchemas: boolean
}

/** Gives each topic of a seed that is a data file its own rows, as if it had named the file. */
export function withTopicFiles(seed: LoadedSeed): LoadedSeed {
  const { dataFile, topics = {} } = seed
  if (dataFile === undefined) return seed
  const rowsOf = (name: string): RecordSource =>
    async function* () {
      for await (const chunk of dataFile()) yield chunk.filter(({ topic }) => topic === name)
    }
  return { ...seed, files: new Map(Object.keys(topics).map((name) => [name, rowsOf(name)])) }
}

/** @throws TypeError for an export that does not fit the topic's schema */
export async function resolveTopic(
  seed: LoadedSeed,
  name: string,
  topic: TopicSeed | null,
  context: ResolutionContext,
): Promise<ResolvedTopic> {
  const rows = seed.files?.get(name)
  const resolver = new SchemaResolver({
    topic: name,
    binding: context.bindings.get(name),
    overrides: {
      key: topic?.keySchema === null ? null : undefined,
      value: topic?.valueSchema === null ? null : undefined,
    },
    hasSubject: async (subject, part) =>
      // The serializer reports a missing subject that the topic itself names.
      topic?.[`${part}Schema`] !== undefined ||
      Boolean(seed.schemas?.[subject]?.versions?.length) ||
      (context.hasSchemas && (await hasSubject(await context.registry(), subject))),
  })
  const schemaOf = async (part: Part): Promise<TopicSchema | undefined> => {
    if ((rows ?? topic?.generate ?? topic?.records?.[0]) === undefined) return undefined
    const schema = await resolver.resolve(part)
    const own = topic?.[`${part}Schema`]
    // The serializer of a subject recognizes stored bytes by their schema id.
    if (schema === undefined || rows === undefined || subjectOf(own) !== undefined) return schema
    const { AS_TEXT_ADVICE, inputEncoding } = await import(
      '../../record-io/schemas/input-encoding.ts'
    )
    const formats = async () => (await context.registry()).formats
    const encoding = await inputEncoding(rows, part, resolver, formats)
    if (encoding.kind === 'ambiguous') {
      const advice = `To keep their bytes, set ${part}Schema to null beside the file in a seed. ${AS_TEXT_ADVICE}`
      throw errorAt(`topics.${name}`, `${encoding.problem}. ${advice}`)
    }
    if (encoding.kind === 'plain' && own === undefined) {
      const advice = `To serialize the ${part}s, set ${part}Schema beside the file in a seed. To keep their bytes, set it to null`
      throw errorAt(`topics.${name}`, `${encoding.problem}. ${advice}`)
    }
    return encoding.kind === 'stored' ? undefined : schema
  }
  return { ...topic, keySchema: await schemaOf('key'), valueSchema: await schemaOf('value') }
}
