import { resolve } from 'node:path'
import { build } from 'esbuild'
import { NODE_TARGET } from './node-version.mjs'

/** The entry points of worker threads, by the constant that holds each bundle in the sources. */
const WORKERS = {
  SAMSA_WORKER: 'src/node/worker.ts',
  SAMSA_SCHEMA_WORKER: 'src/tools/schema-registry/worker.ts',
  SAMSA_SEED_WORKER: 'src/tools/embedded/seed/worker.ts',
  SAMSA_GENERATOR_WORKER: 'src/tools/console/schemas/generator-worker.ts',
}

/**
 * Bundles each of {@link WORKERS} into one script. The package embeds these scripts
 * as strings, so that they survive a user's bundler. In a worker, `require` and
 * `import.meta.url` are those of the module that starts it.
 *
 * @returns `define` for the build of the sources, and `metafiles` for the licence notices
 */
export async function bundleWorkers(root, external, plugins = []) {
  const names = Object.keys(WORKERS)
  const bundles = await Promise.all(
    names.map((name) => bundleWorker(root, WORKERS[name], external, plugins)),
  )
  const scripts = names.map((name, at) => [name, JSON.stringify(bundles[at].script)])
  return {
    define: Object.fromEntries(scripts),
    metafiles: bundles.map(({ metafile }) => metafile),
  }
}

async function bundleWorker(root, entryPoint, external, plugins) {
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
  return { script: outputFiles[0].text, metafile }
}
