import { JobTimeoutError } from '../../../env/threads/executor.ts'
import { openThreads } from '../../../env/threads/open-threads.ts'
import type { GeneratorSchema } from '../../record-io/generate/generator.ts'
import { exampleJob, type SchemaExample } from './example-job.ts'

/** The bundled source of `generator-worker.ts`. Defined by the build. */
declare const SAMSA_GENERATOR_WORKER: string | undefined

/** Includes loading the generator, and generating the value after it is compiled. */
const MAX_JOB_MS = 15_000

/** Generates examples in a worker thread, because compiling a schema cannot yield. The thread exits when it is idle. */
export class ExampleGenerator {
  readonly #executor = openThreads({
    source: 'tools/console/schemas/generator-worker.ts',
    bundle: typeof SAMSA_GENERATOR_WORKER === 'string' ? SAMSA_GENERATOR_WORKER : undefined,
    maxThreads: 1,
    maxJobMs: MAX_JOB_MS,
  })

  async generate(schema: GeneratorSchema, nowMs: number): Promise<SchemaExample> {
    try {
      return await this.#executor.run(exampleJob, { schema, nowMs })
    } catch (error) {
      if (!(error instanceof JobTimeoutError)) throw error
      return { problem: `cannot generate values: ${error.message}` }
    }
  }
}
