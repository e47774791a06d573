// Parses YAML for a running broker. The yaml package cannot yield to the event loop, so it runs in a worker thread.
import { openThreads } from '../../../env/threads/open-threads.ts'
import { isArray, type Json, type JsonObject } from '../../../util/json.ts'
import { parseDocument, YamlScalar } from '../../record-io/values/exact-records.ts'
import { outlineParser, type YamlSeed } from './seed-yaml.ts'
import { type PlacedScalar, yamlJob } from './yaml-job.ts'

/** The bundled source of `worker.ts`. Defined by the build. */
declare const SAMSA_SEED_WORKER: string | undefined

/** Finding the line of a mistake parses the text again, on this thread. A longer text gets only the path. */
const MAX_OUTLINE_LENGTH = 128 * 1024

/** Like `parseYaml`. */
export async function parseYamlInThread(text: string): Promise<YamlSeed> {
  const executor = openThreads({
    source: 'tools/embedded/seed/worker.ts',
    bundle: typeof SAMSA_SEED_WORKER === 'string' ? SAMSA_SEED_WORKER : undefined,
  })
  const converted = await executor.run(yamlJob, { text }).finally(() => executor.close())
  const json = await parseDocument(converted.jsonText)
  for (const scalar of converted.scalars) restoreScalar(json, scalar)
  const outline = text.length > MAX_OUTLINE_LENGTH ? () => undefined : await outlineParser(text)
  return { json, warnings: converted.warnings, outline }
}

function restoreScalar(root: Json, { path, text, written }: PlacedScalar): void {
  let parent = root
  for (const step of path.slice(0, -1)) {
    parent = isArray(parent) ? parent[Number(step)]! : (parent as JsonObject).get(String(step))!
  }
  const scalar = new YamlScalar(text, written)
  if (parent instanceof Map) parent.set(path.at(-1), scalar)
  else (parent as Json[])[Number(path.at(-1))] = scalar
}
