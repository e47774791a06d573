import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join, resolve, sep } from 'node:path'
import { deflateRawSync, gzipSync } from 'node:zlib'
import { type BuildOptions, build, type Plugin } from 'esbuild'
import { listLabs } from './labs.ts'
import { readManifest } from './manifest.ts'
import { noticesOf } from './notices.ts'
import { BROWSER_OPTIONS } from './page.ts'

const WEB = 'src/tools/playground/web'
/** The file from which the package and the executable serve the site. */
export const PLAYGROUND_ASSET = 'samsa-playground.json'

const ZSTD_ENCODER = 'node_modules/@bokuweb/zstd-wasm/dist/common/zstd.wasm'
/** This script contains its binary as a base64 string. */
const ZSTD_DECODER = 'node_modules/zstddec/dist/zstddec-stream.mjs'
/** Lists the two packages for the licence notices. */
const ZSTD_METAFILE = { inputs: { [ZSTD_ENCODER]: {}, [ZSTD_DECODER]: {} } }

/** Returns the encoder and the decoder, each deflated and in base64, separated by a space. */
function embedZstd(root: string): string {
  const script = readFileSync(resolve(root, ZSTD_DECODER), 'latin1')
  const decoder = /"(AGFzbQ[^"]+)"/.exec(script)?.[1]
  if (decoder === undefined) throw new Error(`${ZSTD_DECODER} contains no WebAssembly binary`)
  return [readFileSync(resolve(root, ZSTD_ENCODER)), Buffer.from(decoder, 'base64')]
    .map((binary) => deflateRawSync(binary).toString('base64'))
    .join(' ')
}

/** Replaces the zstd backend that needs node:zlib. */
const wasmZstd: Plugin = {
  name: 'wasm-zstd',
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]zstd-node\.ts$/ }, () => ({
      contents: "export { wasmZstd as nodeZstd } from './zstd-wasm.ts'",
    }))
  },
}

/**
 * Replaces each module of src/env with the one at the same path in src/env/browser. The build fails if the code
 * needs an export that the replacement lacks, or reaches one of Node's modules.
 */
function browserEnv(root: string): Plugin {
  const env = resolve(root, 'src/env') + sep
  return {
    name: 'browser-env',
    setup({ onLoad }) {
      onLoad({ filter: /[\\/]src[\\/]env[\\/]/ }, ({ path }) => {
        const replacement = join(env, 'browser', path.slice(env.length))
        if (!path.startsWith(env) || !existsSync(replacement)) return undefined
        return { contents: `export * from ${JSON.stringify(replacement)}` }
      })
    },
  }
}

/** Builds the playground's static site. @returns the content by file name */
export async function bundlePlayground(root: string): Promise<Record<string, string>> {
  const read = (path: string) => readFileSync(join(root, path), 'utf8')
  const { version } = readManifest(root)
  // A page at a `file:` URL can load neither modules nor a worker's file, so it contains the worker as a string.
  const common = {
    ...BROWSER_OPTIONS,
    absWorkingDir: resolve(root),
    format: 'iife',
  } satisfies BuildOptions
  const engine = await build({
    ...common,
    entryPoints: ['src/tools/playground/engine/worker.ts'],
    inject: ['src/env/browser/globals.ts'],
    plugins: [browserEnv(root), wasmZstd],
    define: {
      SAMSA_VERSION: JSON.stringify(version),
      SAMSA_ZSTD_WASM: JSON.stringify(embedZstd(root)),
    },
  })
  const page = await build({
    ...common,
    entryPoints: [`${WEB}/main.tsx`, `${WEB}/style.css`],
    define: {
      SAMSA_LABS: await listLabs(root),
      SAMSA_ENGINE: JSON.stringify(engine.outputFiles[0]!.text),
    },
  })
  return {
    ...Object.fromEntries(page.outputFiles.map(({ path, text }) => [basename(path), text])),
    'index.html': read(`${WEB}/index.html`),
    'icon.svg': read('src/tools/console/web/icon.svg'),
    'LICENSE.txt': read('LICENSE'),
    'THIRD-PARTY-LICENSES.txt': noticesOf(root, [engine.metafile, page.metafile, ZSTD_METAFILE]),
  }
}

/** Writes {@link PLAYGROUND_ASSET}: the gzipped, base64-encoded content by file name. */
export async function writePlaygroundAsset(root: string, folder: string): Promise<void> {
  const files = Object.entries(await bundlePlayground(root))
  const encoded = files.map(([name, text]) => [name, gzipSync(text).toString('base64')])
  writeFileSync(join(folder, PLAYGROUND_ASSET), JSON.stringify(Object.fromEntries(encoded)))
}
