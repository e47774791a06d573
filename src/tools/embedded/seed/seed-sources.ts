import { type Problem, problemAt } from '../../../util/key-path.ts'
import type { RecordSource, SourceRecord } from '../../record-io/read/record-source.ts'
import type { LoadedSeed } from './loaded-seed.ts'
import type { ResolvedTopic } from './resolved-topics.ts'
import type { SeedSerializer } from './seed-serializer.ts'

/** The records of a file or a generator. */
interface NamedSource {
  /** The prefix of its errors: a file's path, or a key of the seed. Undefined if the seed itself is the file. */
  readonly name: string | undefined
  readonly isKey: boolean
  readonly source: RecordSource
}

/**
 * Joins the listed records of topics with those of their files and generators.
 *
 * @throws TypeError or RegistryError
 */
export async function allRecords(
  listed: ReadonlyMap<string, SourceRecord[]>,
  topics: ReadonlyMap<string, ResolvedTopic>,
  seed: LoadedSeed,
  serializer: SeedSerializer | undefined,
  nowMs: number,
  usesWorker: boolean,
): Promise<{ source: RecordSource; warnings: Problem[] }> {
  const sources: NamedSource[] = []
  const warnings: Problem[] = []
  for (const [name, topic] of topics) {
    const { file, generate, keySchema, valueSchema } = topic
    const serialized = async (source: RecordSource): Promise<RecordSource> => {
      const keyed = keySchema ? await serializer!.keys(source, keySchema) : source
      return valueSchema ? serializer!.file(keyed, valueSchema) : keyed
    }
    const rows = seed.files?.get(name)
    const template = seed.templates?.get(name)
    if (generate === undefined && template === undefined) {
      if (rows) sources.push({ name: file, isKey: false, source: await serialized(rows) })
      continue
    }
    const place = { name: file ?? `topics.${name}.generate`, isKey: file === undefined }
    try {
      const generatedRecords = usesWorker
        ? (await import('./threaded-generator.ts')).generateInThread
        : (await import('./generated-records.ts')).generatedRecords
      const schema = valueSchema ? await serializer!.schema(valueSchema) : undefined
      const generated = await generatedRecords({ name, seed: topic, template, schema, nowMs }, rows)
      sources.push({ ...place, source: await serialized(generated.source) })
      warnings.push(...generated.warnings.map((warning) => problemAt(place.name, warning)))
    } catch (error) {
      throw withName(error, place)
    }
  }
  async function* source(): AsyncGenerator<readonly SourceRecord[]> {
    yield* listed.values()
    for (const named of sources) {
      try {
        const prefix = named.name === undefined ? '' : `${named.name}: `
        for await (const chunk of named.source())
          yield chunk.map((each) => ({ ...each, at: prefix + each.at }))
      } catch (error) {
        throw withName(error, named)
      }
    }
  }
  return { source, warnings }
}

function withName(error: unknown, { name, isKey }: Omit<NamedSource, 'source'>): unknown {
  if (!(error instanceof Error) || name === undefined) return error
  const problem = problemAt(name, error.message)
  return Object.assign(error, isKey ? problem : { message: problem.message })
}
