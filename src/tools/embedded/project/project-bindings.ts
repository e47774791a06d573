import { textOrLatin1 } from '../../../util/text.ts'
import type { FileSchema, TopicBindings } from '../../record-io/schemas/topic-binding.ts'
import { withBoundFiles } from '../seed/bound-files.ts'
import { checkSeed, type Seed, type TopicSeed } from '../seed/seed.ts'
import { bindingsOf, fileOf, SCHEMA_FIELDS } from '../seed/seed-bindings.ts'
import { MAX_MIB, parseSeed, seedFormatOf } from '../seed/seed-file.ts'
import { directoryOf, diskStorage, pathIn } from '../seed/seed-storage.ts'
import { readProject } from './project-file.ts'

/** Reads the bindings of a project's seeds, without their data files. @throws TypeError */
export async function readProjectBindings(path: string): Promise<TopicBindings> {
  const seeds: Seed[] = []
  const add = async (seed: Seed, file: string): Promise<void> => {
    const topics = await withBoundFiles(seed, directoryOf(file), diskStorage).catch((error) => {
      throw new TypeError(`${file}: ${error.message}`, { cause: error })
    })
    const entries = Object.entries(topics).map(([name, topic]) => [
      name,
      withPaths(topic, directoryOf(file)),
    ])
    seeds.push({ topics: Object.fromEntries(entries) })
  }
  for (const seed of (await readProject(path)).documents.flatMap((each) => each.seed)) {
    if (typeof seed !== 'string') await add(checkSeed(seed), path)
    else if (/\.(ya?ml|json)$/i.test(seed)) {
      const file = pathIn(directoryOf(path), seed)
      const content = diskStorage.read(file, MAX_MIB.json)
      if (content === undefined || !/(key|value)Schema/.test(textOrLatin1(content))) continue
      await add(await parseSeed(content, seedFormatOf(file), file), file)
    }
  }
  return bindingsOf(seeds)
}

/** Names each schema file by its path from the working directory, so that advice can pass it to an option. */
function withPaths(topic: TopicSeed | null, directory: string): TopicSeed | null {
  let result = topic
  for (const field of SCHEMA_FIELDS) {
    const file = fileOf(topic?.[field])
    if (file === undefined) continue
    const schema = { ...(topic![field] as FileSchema), file: pathIn(directory, file) }
    result = { ...result, [field]: schema }
  }
  return result
}
