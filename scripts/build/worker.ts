import { resolve } from 'node:path'
import { build, type Metafile, type Plugin } from 'esbuild'
import { NODE_TARGET } from './node-version.mjs'

/** The entry points of worker threads, by the constant that holds each bundle in the sources. */
const WORKERS = {
  SAMSA_WORKER: 'src/node/worker.ts',
  SAMSA_SCHEMA_WORKER: 'src/tools/schema-registry/worker.ts',
  SAMSA_SEED_WORKER: 'src/tools/embedded/seed/worker.ts',
  SAMSA_GENERATOR_WORKER: 'src/tools/console/schemas/generator-worker.ts',
}

export interface BundledWorkers {
  /** The scripts, as constants for the build of the sources. */
  readonly define: Record<string, string>
  /** The lists of bundled files, for the licence notices. */
  readonly metafiles: Metafile[]
}

interface BundledWorker {
  readonly script: string
  readonly metafile: Metafile
}

/**
 * Bundles each of {@link WORKERS} into one script. The package embeds these scripts
 * as strings, so that they survive a user's bundler. In a worker, `require` and
 * `import.meta.url` are those of the module that starts it.
 */
export async function bundleWorkers(
  root: string,
  external: string[],
  plugins: Plugin[] = [],
): Promise<BundledWorkers> {
  const bundles = await Promise.all(
    Object.entries(WORKERS).map(async ([name, entryPoint]) => {
      const bundle = await bundleWorker(root, entryPoint, external, plugins)
      return { name, ...bundle }
    }),
  )
  const scripts = bundles.map(({ name, script }) => [name, JSON.stringify(script)])
  return {
    define: Object.fromEntries(scripts),
    metafiles: bundles.map(({ metafile }) => metafile),
  }
}

async function bundleWorker(
  root: string,
  entryPoint: string,
  external: string[],
  plugins: Plugin[],
): Promise<BundledWorker> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: resolve(root),
    entryPoints: [entryPoint],
    bundle: true,
    write: false,
    minify: true,
    platform: 'node',
    target: NODE_TARGET,
    format: 'cjs',
    external,
    plugins,
    define: { 'import.meta.url': 'workerBase' },
    banner: {
      js: 'const workerBase = require("node:worker_threads").workerData.base;' + '((require) => {',
    },
    footer: { js: '})(require("node:module").createRequire(workerBase));' },
    metafile: true,
    legalComments: 'none',
    logLevel: 'warning',
  })
  return { script: outputFiles[0]!.text, metafile }
}
