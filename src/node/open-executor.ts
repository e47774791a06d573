import type { Executor } from '../env/threads/executor.ts'
import { openThreads } from '../env/threads/open-threads.ts'

/** The bundled source of `worker.ts`. Defined by the build. */
declare const SAMSA_WORKER: string | undefined

/** Creates the worker threads of a node. */
export function openExecutor(): Executor {
  return openThreads({
    source: 'node/worker.ts',
    bundle: typeof SAMSA_WORKER === 'string' ? SAMSA_WORKER : undefined,
  })
}
