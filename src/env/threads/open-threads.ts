import { moduleBase } from '../process/runtime-require.ts'
import type { Executor } from './executor.ts'
import { ThreadExecutor, type ThreadExecutorOptions } from './thread-executor.ts'

export interface ThreadsOptions extends Pick<ThreadExecutorOptions, 'maxThreads' | 'maxJobMs'> {
  /** The worker's entry point, relative to `src`. */
  readonly source: string
  /** The bundle of that file. It is undefined in a run from source. */
  readonly bundle: string | undefined
}

/** Creates a pool of worker threads. */
export function openThreads({ source, bundle, ...limits }: ThreadsOptions): Executor {
  return new ThreadExecutor({ script: bundle ?? loaderOf(source), base: moduleBase, ...limits })
}

/** Returns a script that loads a source file. Without the compile cache, each thread would strip its types again. */
function loaderOf(source: string): string {
  return `const { createRequire, enableCompileCache, flushCompileCache } = require('node:module')
    enableCompileCache(${JSON.stringify(process.env.NODE_COMPILE_CACHE)})
    createRequire(${JSON.stringify(moduleBase)})('../../${source}')
    flushCompileCache()`
}
