import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { deflateRawSync } from 'node:zlib'
import { build } from 'esbuild'

/** The entry points of worker threads, by the constant that holds each bundle in the sources. */
const WORKERS = {
  SAMSA_WORKER: 'src/node/worker.ts',
  SAMSA_SCHEMA_WORKER: 'src/tools/schema-registry/worker.ts',
  SAMSA_SEED_WORKER: 'src/tools/embedded/seed/worker.ts',
  SAMSA_GENERATOR_WORKER: 'src/tools/console/schemas/generator-worker.ts',
}

const ZSTD_ENCODER = 'node_modules/@bokuweb/zstd-wasm/dist/common/zstd.wasm'
/** This script contains its binary as a base64 string. */
const ZSTD_DECODER = 'node_modules/zstddec/dist/zstddec-stream.mjs'
/** Lists the two packages for the licence notices. */
export const ZSTD_METAFILE = { inputs: { [ZSTD_ENCODER]: {}, [ZSTD_DECODER]: {} } }

/**
 * Bundles each of {@link WORKERS} into one script. The package embeds these scripts and the zstd
 * WebAssembly binaries as strings, so that they survive a user's bundler. In a worker, `require` and
 * `import.meta.url` are those of the module that starts it.
 *
 * @returns `define` for the build of the sources, and `metafiles` for the licence notices
 */
export async function bundleWorkers(root, external, plugins = []) {
  const zstd = { SAMSA_ZSTD_WASM: JSON.stringify(embedZstd(root)) }
  const names = Object.keys(WORKERS)
  const bundles = await Promise.all(
    names.map((name) => bundleWorker(root, WORKERS[name], external, plugins, zstd)),
  )
  const scripts = names.map((name, at) => [name, JSON.stringify(bundles[at].script)])
  return {
    define: { ...zstd, ...Object.fromEntries(scripts) },
    metafiles: [...bundles.map(({ metafile }) => metafile), ZSTD_METAFILE],
  }
}

/** Returns the encoder and the decoder, each deflated and in base64, separated by a space. */
export function embedZstd(root) {
  const [, decoder] = /"(AGFzbQ[^"]+)"/.exec(readFileSync(resolve(root, ZSTD_DECODER), 'latin1'))
  return [readFileSync(resolve(root, ZSTD_ENCODER)), Buffer.from(decoder, 'base64')]
    .map((binary) => deflateRawSync(binary).toString('base64'))
    .join(' ')
}

async function bundleWorker(root, entryPoint, external, plugins, define) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: resolve(root),
    entryPoints: [entryPoint],
    bundle: true,
    write: false,
    minify: true,
    platform: 'node',
    target: 'node20',
    format: 'cjs',
    external,
    plugins,
    define: { ...define, 'import.meta.url': 'workerBase' },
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
