// Builds the library: a core chunk with everything that `src/index.ts` imports statically, further chunks for the
// modules behind `import()`, and two entry points, which run them with `library-loader.ts`.
// Runtimes load `index.cjs` for both `import` and `require`, because default Jest cannot require an ES module. Only
// bundlers select `index.js`, because CommonJS cannot require Node's modules in an ESM bundle.
import { isAscii } from 'node:buffer'
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { basename, join, relative } from 'node:path'
import {
  type BuildOptions,
  type BuildResult,
  build,
  type Metafile,
  type OutputFile,
  type Plugin,
  transform,
} from 'esbuild'
import type { CommonOptions } from './common-options.ts'
import { ENTRY_TARGET, NODE_TARGET } from './node-version.mjs'

const ENTRY = 'scripts/build/library-entry.ts'
/** A module that identifies the core chunk. */
const CORE_MODULE = 'src/tools/library/start.ts'

/** Globals that Jest's jsdom environment removes or replaces. The library takes them from Node's global object. */
const NODE_GLOBALS = [
  'Uint8Array',
  'ArrayBuffer',
  'SharedArrayBuffer',
  'TextDecoder',
  'TextEncoder',
  'structuredClone',
  'URL',
  'URLSearchParams',
  'AbortController',
  'AbortSignal',
  'fetch',
  'Headers',
  'crypto',
  'CryptoKey',
]

/**
 * esbuild groups modules by the set of `import()` targets that reach them, which would split the core into about 60
 * files. This plugin makes every target import the entry point, so that all core modules have the same set.
 */
const oneCoreChunk = (root: string): Plugin => ({
  name: 'one-core-chunk',
  setup({ onResolve, onLoad, resolve }) {
    onResolve({ filter: /^/, namespace: 'file' }, async ({ kind, path, resolveDir }) => {
      if (kind !== 'dynamic-import') return undefined
      const target = await resolve(path, { kind: 'import-statement', resolveDir })
      if (target.external || target.errors.length > 0) return undefined
      return { namespace: 'lazy', path: relative(root, target.path).replaceAll('\\', '/') }
    })
    onLoad({ filter: /^/, namespace: 'lazy' }, ({ path }) => ({
      resolveDir: root,
      contents: `import './${ENTRY}'
        import * as target from './${path}'
        export * from './${path}'
        export default target.default`,
    }))
  },
})

/** Splits the sources into chunks in memory. They are ES modules, because esbuild can split no other format. */
const splitIntoChunks = (common: CommonOptions, folder: string) =>
  build({
    ...common,
    entryPoints: [ENTRY],
    format: 'esm',
    splitting: true,
    write: false,
    outdir: folder,
    outExtension: { '.js': '.cjs' },
    // The hash is the key of the compile cache.
    entryNames: '[name]-[hash]',
    sourcemap: 'inline',
    sourcesContent: false,
    metafile: true,
    plugins: [oneCoreChunk(common.absWorkingDir)],
    // Most targets of `import()` have no default export.
    logOverride: { 'import-is-undefined': 'silent' },
    inject: ['src/env/process/node-global.ts', 'src/env/process/native-promise.ts'],
    define: {
      ...common.define,
      ...Object.fromEntries(NODE_GLOBALS.map((name) => [name, `globalThis.${name}`])),
      'import.meta.url': '__filename',
    },
  })

/** Writes a chunk as a CommonJS module that exports a `ChunkFactory`. */
async function writeChunk({ path, text }: OutputFile): Promise<void> {
  const { code, map } = await transform(text, {
    format: 'cjs',
    target: NODE_TARGET,
    supported: { 'dynamic-import': false },
    // The parentheses make V8 compile the function immediately, instead of parsing it twice.
    banner: 'module.exports =\n(function (require, module, __filename) {"use strict";',
    footer: `})\n//# sourceMappingURL=${basename(path)}.map`,
    // Identifiers stay for stack traces. Lines are short because Node prints the line of an uncaught error.
    minifyWhitespace: true,
    lineLimit: 160,
    sourcemap: 'external',
    sourcesContent: false,
  })
  if (!isAscii(Buffer.from(code))) {
    throw new Error(`${path} must be ASCII, because the loader reads it as Latin-1`)
  }
  writeFileSync(path, code)
  writeFileSync(`${path}.map`, map)
}

/** Writes the `ChunkManifest`, and returns the names of the public API. */
function writeManifest({ outputs }: Metafile, file: string): string[] {
  const chunks = Object.entries(outputs).map(([path, output]) => ({ path, ...output }))
  const entry = chunks.find(({ entryPoint }) => entryPoint === ENTRY)
  const core = chunks.find(({ inputs }) => CORE_MODULE in inputs)
  if (entry === undefined) throw new Error(`The library has no chunk for ${ENTRY}`)
  if (core === undefined) throw new Error(`The library has no chunk with ${CORE_MODULE}`)
  const idOf = ({ path }: { path: string }) => `'./${basename(path)}'`
  const lines = [
    'module.exports = {',
    `  entry: ${idOf(entry)},`,
    `  core: ${idOf(core)},`,
    '  chunks: {',
    ...chunks.map(idOf).map((id) => `    ${id}: () => require(${id}),`),
    '  },',
    '}\n',
  ]
  writeFileSync(file, lines.join('\n'))
  return entry.exports.filter((name) => name !== 'runners')
}

const buildEntryPoint = (common: CommonOptions, names: readonly string[], options: BuildOptions) =>
  build({
    ...common,
    ...options,
    target: ENTRY_TARGET,
    stdin: {
      resolveDir: common.absWorkingDir,
      // A user's bundler may convert ESM to CommonJS, which has no `import.meta`.
      contents: `import manifest from './lib/manifest.cjs'
        import { describeOldNode } from './scripts/build/node-version.mjs'
        import { loadLibrary } from './src/env/process/library-loader.ts'
        const oldNode = describeOldNode()
        if (oldNode !== undefined) throw new Error(oldNode)
        export const { ${names} } = loadLibrary(manifest, import.meta.url ?? __filename)`,
    },
    external: ['./lib/manifest.cjs'],
    logOverride: { 'empty-import-meta': 'silent' },
  })

/**
 * Builds `index.js`, `index.cjs`, `lib/` and the runners' entry points into `folder`.
 *
 * @returns esbuild's result for the chunks
 */
export async function buildLibrary(
  common: CommonOptions,
  folder: string,
): Promise<BuildResult<{ metafile: true }>> {
  const lib = join(folder, 'lib')
  const result = await splitIntoChunks(common, lib)
  mkdirSync(lib, { recursive: true })
  const names = writeManifest(result.metafile, join(lib, 'manifest.cjs'))
  await Promise.all([
    ...result.outputFiles.map(writeChunk),
    buildEntryPoint(common, names, { format: 'esm', outfile: join(folder, 'index.js') }),
    buildEntryPoint(common, names, { format: 'cjs', outfile: join(folder, 'index.cjs') }),
  ])
  cpSync(join(import.meta.dirname, 'runners'), folder, { recursive: true })
  return result
}
