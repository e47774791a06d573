/** Generates records from a schema or a template, as a source for the import's pipeline. */
import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import { sizeBound } from '../write/produce-records.ts'
import type { GeneratorOptions, RecordGenerator } from './model.ts'

export * from './model.ts'

const MAX_CHUNK_RECORDS = 1000
const MAX_CHUNK_BYTES = 2 ** 20

/**
 * Compiles a generator. Faker is loaded by the first call.
 *
 * @throws TypeError that names the field or placeholder, or SyntaxError if the schema is invalid
 */
export async function compileGenerator(options: GeneratorOptions): Promise<RecordGenerator> {
  const { createGenerator } = await import('./record-generator.ts')
  return createGenerator(options)
}

/**
 * @param count may be infinite
 * @param nowMs returns the current time for the record at a position, from 0
 */
export function generatedSource(
  generator: RecordGenerator,
  topic: string,
  count: number,
  nowMs: (index: number) => number,
): RecordSource {
  return function* () {
    const next = generator.start(topic)
    for (let index = 0; index < count;) {
      const chunk: SourceRecord[] = []
      let bytes = 0
      while (index < count && chunk.length < MAX_CHUNK_RECORDS && bytes < MAX_CHUNK_BYTES) {
        const each = next(nowMs(index++))
        bytes += sizeBound(each.record)
        chunk.push(each)
      }
      yield chunk
    }
  }
}
