import { hasOwnEncoding, topicSubject } from '../../record-io/schemas/topic-schemas.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import type { LoadedSeed } from './loaded-seed.ts'
import type { TopicSeed } from './seed.ts'

/**
 * Gives a topic with records its own subjects as `keySchema` and `valueSchema`, unless the seed sets those.
 *
 * @param registry is absent if it has no schemas yet
 */
export async function withTopicSubjects(
  seed: LoadedSeed,
  name: string,
  topic: TopicSeed | null,
  registry: (() => Promise<SchemaRegistry>) | undefined,
): Promise<TopicSeed | null> {
  if (topic === null) return null
  const file = seed.files?.get(name)
  const hasRecords = (file ?? topic.generate ?? topic.records?.[0]) !== undefined
  const subjectOf = async (part: 'key' | 'value'): Promise<string | undefined> => {
    const given = topic[`${part}Schema`]
    if (given !== undefined || !hasRecords) return given ?? undefined
    const subject = `${name}-${part}`
    const isSeeded = Boolean(seed.schemas?.[subject]?.versions?.length)
    if (!isSeeded && !(registry && (await topicSubject(await registry(), name, part))))
      return undefined
    return file && (await hasOwnEncoding(file, part)) ? undefined : subject
  }
  return { ...topic, keySchema: await subjectOf('key'), valueSchema: await subjectOf('value') }
}
