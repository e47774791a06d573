import { moduleBase } from '../env/process/runtime-require.ts'
import { type Executor, inlineExecutor } from '../env/threads/executor.ts'
import { ThreadExecutor } from '../env/threads/thread-executor.ts'

/** The bundled source of `worker.ts`. Defined by the build. */
declare const SAMSA_WORKER: string

/** Creates a worker thread executor. Unbundled sources have no worker script and run jobs inline. */
export function openExecutor(): Executor {
  try {
    return new ThreadExecutor({ script: SAMSA_WORKER, base: moduleBase })
  } catch {
    return inlineExecutor
  }
}
