import type { Job } from '../../../env/threads/executor.ts'
import { indentJson } from '../../../util/json.ts'
import { compileGenerator, type GeneratorSchema } from '../../record-io/generate/generator.ts'

/** A valid value for the produce form, or the reason why there is none. */
export type SchemaExample = { readonly json: string } | { readonly problem: string }

/** The limit for compiling. A usual schema takes a few milliseconds. */
const TIMEOUT_MS = 3000

export const exampleJob: Job<{ schema: GeneratorSchema; nowMs: number }, SchemaExample> = {
  name: 'schema-example',
  run: async ({ schema, nowMs }) => {
    try {
      const options = {
        schema,
        randomSeed: nowMs >>> 0,
        fillsOptionalFields: true,
        timeoutMs: TIMEOUT_MS,
      }
      const next = (await compileGenerator(options)).start('')
      return { json: indentJson(next(nowMs).record.value!.toString()) }
    } catch (error) {
      if (!(error instanceof TypeError || error instanceof SyntaxError)) throw error
      return { problem: error.message }
    }
  },
}
