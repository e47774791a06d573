// Reads the schema files that a seed binds to its topics.

import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { inlineExecutor } from '../../../env/threads/executor.ts'
import { errorAt } from '../../../util/key-path.ts'
import { textOf } from '../../../util/text.ts'
import { fileSerializer } from '../../record-io/schemas/schema-serializer.ts'
import type { FileSchema } from '../../record-io/schemas/topic-binding.ts'
import { schemaTypeOfFile } from '../../schema-registry/file-type.ts'
import { Formats } from '../../schema-registry/formats.ts'
import { sourceOf } from '../../schema-registry/references.ts'
import { parseSubject } from '../../schema-registry/state/subject-name.ts'
import { MAX_SCHEMA_MIB, SchemaFiles } from './schema-files.ts'
import { schemaContent } from './schema-seed.ts'
import type { Seed, TopicSeed } from './seed.ts'
import { fileOf, SCHEMA_FIELDS, type SeedSchema } from './seed-bindings.ts'
import { pathIn, requireFile, type SeedStorage } from './seed-storage.ts'

/**
 * Returns a seed's topics, with a {@link FileSchema} in place of each file's name.
 *
 * @param directory the prefix of relative paths
 * @throws TypeError that names the topic
 */
export async function withBoundFiles(
  { topics = {} }: Seed,
  directory: string,
  storage: SeedStorage,
): Promise<NonNullable<Seed['topics']>> {
  const loaded = new Map<string, TopicSeed | null>(Object.entries(topics))
  for (const [name, topic] of loaded) {
    for (const field of SCHEMA_FIELDS) {
      const file = fileOf(topic?.[field])
      if (file === undefined) continue
      const { message, protoPath = [] } = topic![field] as Extract<SeedSchema, { file: string }>
      const roots = [protoPath].flat().map((each) => pathIn(directory, each))
      try {
        const isUpload = storage.limits !== undefined
        const path = isUpload ? pathIn(directory, file) : absolutePath(pathIn(directory, file))
        const schema = { ...(await readSchema(file, directory, storage, roots)), message, path }
        // The sender of an upload has checked it, and parsing would stall the broker.
        if (!isUpload) await checkSchema(schema)
        loaded.set(name, { ...loaded.get(name), [field]: schema })
      } catch (error) {
        throw errorAt(`topics.${name}.${field}`, (error as Error).message, { cause: error })
      }
    }
  }
  return Object.fromEntries(loaded)
}

async function readSchema(
  file: string,
  directory: string,
  storage: SeedStorage,
  protoPaths: readonly string[],
): Promise<FileSchema> {
  const schema = textOf(requireFile(storage, pathIn(directory, file), MAX_SCHEMA_MIB))
  const schemaType = schemaTypeOfFile(file, schema)
  if (schemaType === undefined)
    throw new TypeError(`${file}: the name of a schema file must end in .avsc, .json or .proto`)
  const files = new SchemaFiles({}, directory, storage, protoPaths)
  const { content, subjects } = await files.resolveFile(file, { schema, schemaType }, [])
  const source = sourceOf('', content, ({ subject }) =>
    schemaContent(subjects[parseSubject(subject).name]!.versions![0]!),
  )
  return { file, type: schemaType, source }
}

async function checkSchema(schema: FileSchema): Promise<void> {
  const formats = new Formats(inlineExecutor)
  await formats.print(schema.type, schema.source).catch((error: Error) => {
    throw new TypeError(`${schema.file}: ${error.message}`, { cause: error })
  })
  await fileSerializer(formats, schema)
}
