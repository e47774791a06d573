// Builds the code of the library and the command as one set of chunks, which `src/env/process/chunks.ts` runs.
// SWC converts each source file to CommonJS with lazy imports, and esbuild bundles the files of each chunk.
import { isAscii } from 'node:buffer'
import { createHash } from 'node:crypto'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join, posix, relative } from 'node:path'
import { brotliCompressSync, constants } from 'node:zlib'
import { transformFile } from '@swc/core'
import { build } from 'esbuild'

/** The modules of the most frequent uses by chunk, from `npm run chunks`. A stale list costs only time. */
const FREQUENT = JSON.parse(readFileSync(new URL('chunks.json', import.meta.url), 'utf8'))

/** Globals that Jest's jsdom environment removes or replaces. The chunks take them from Node's global object. */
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

/** Replaces SWC's getters, which slow each use of an export. Variables and lazy re-exports need them. */
const PLAIN_EXPORTS = `module.exports = Object.defineProperty({ ...exports }, '__esModule', { value: true })`

const isSource = (path) => path.startsWith('src/')

/** Names a module's chunk after its package, its frequent uses or its folder. */
function chunkOf(path) {
  // A package and its extensions, such as ajv and ajv-draft-04, must share their classes.
  const packageName = /.*node_modules\/@?([^/-]+)/.exec(path)?.[1]
  if (packageName !== undefined) return `package.${packageName}`
  const uses = Object.keys(FREQUENT).find((name) => FREQUENT[name].includes(path))
  return uses ?? posix.dirname(path).replaceAll('/', '.')
}

/** Assigns a chunk and an id to each source file, and to each file of a package that one imports. */
function groupModules({ inputs }) {
  const sources = Object.keys(inputs).filter(isSource)
  const imports = sources.flatMap((path) => inputs[path].imports).filter((each) => !each.external)
  const chunks = new Map()
  const modules = new Map()
  for (const path of [...new Set([...sources, ...imports.map((each) => each.path)])].sort()) {
    const chunk = chunkOf(path)
    if (!chunks.has(chunk)) chunks.set(chunk, [])
    modules.set(path, { chunk, id: `${chunk}#${chunks.get(chunk).length}` })
    chunks.get(chunk).push(path)
  }
  return { chunks, modules }
}

/**
 * Provides the entry point of each chunk, and leaves a source file's imports from other chunks to the loader.
 *
 * @returns {import('esbuild').Plugin}
 */
const lazyChunks = (root, { inputs }, chunks, modules) => ({
  name: 'lazy-chunks',
  setup({ onResolve, onLoad }) {
    const pathOf = (file) => relative(root, file).replaceAll('\\', '/')
    onResolve({ filter: /^chunk:/ }, ({ path }) => ({ namespace: 'chunk', path }))
    onLoad({ filter: /^/, namespace: 'chunk' }, ({ path }) => {
      const paths = chunks.get(path.slice('chunk:'.length))
      const cases = paths.map((file, index) => `case ${index}: return require('${file}')`)
      return { contents: `module.exports = (index) => { switch (index) { ${cases.join('\n')} } }` }
    })
    onResolve({ filter: /^/, namespace: 'chunk' }, ({ path }) => ({ path: join(root, path) }))
    onResolve({ filter: /^/, namespace: 'file' }, ({ path, importer }) => {
      const from = pathOf(importer)
      const target = isSource(from) && inputs[from].imports.find((each) => each.original === path)
      if (!target) return undefined
      const { chunk, id } = modules.get(target.path)
      if (chunk === modules.get(from).chunk) return { path: join(root, target.path) }
      return { path: id, external: true }
    })
    onLoad({ filter: /\.ts$/, namespace: 'file' }, async ({ path }) => {
      const lazy = inputs[pathOf(path)].imports.map((each) => each.original ?? each.path)
      const { code } = await transformFile(path, {
        swcrc: false,
        jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
        module: { type: 'commonjs', lazy, preserveImportMeta: true },
        sourceMaps: 'inline',
        sourceFileName: basename(path),
        inlineSourcesContent: false,
      })
      // esbuild takes such a file for an ES module, so it must convert the source itself.
      if (code.includes('import.meta')) return undefined
      const needsGetters = /^export (let |\*|\{)/m.test(readFileSync(path, 'utf8'))
      return { contents: needsGetters ? code : `${code}\n${PLAIN_EXPORTS}` }
    })
  },
})

/** Writes the chunks, their maps and their archive. @returns their folder, which is named after their content */
function writeChunks(outputFiles, dist) {
  const texts = {}
  for (const { path, contents, text } of outputFiles.filter(({ path }) => path.endsWith('.cjs'))) {
    if (!isAscii(contents)) throw new Error(`${path} must be ASCII, because it is read as Latin-1`)
    texts[basename(path, '.cjs')] = text
  }
  const json = JSON.stringify(texts)
  // After an upgrade, a running process must not read the chunks of the new build. Users' scripts that need only
  // the command delete `lib`, and retain `cli`.
  const folder = `cli/${createHash('sha256').update(json).digest('hex').slice(0, 8)}`
  const write = (name, contents) => writeFileSync(join(dist, folder, name), contents)
  mkdirSync(join(dist, folder), { recursive: true })
  for (const { path, contents } of outputFiles) write(basename(path), contents)
  const params = { [constants.BROTLI_PARAM_QUALITY]: 5, [constants.BROTLI_PARAM_LGWIN]: 24 }
  write('chunks.json.br', brotliCompressSync(json, { params }))
  return folder
}

/**
 * Builds the chunks into a subfolder of `dist`.
 *
 * @param common esbuild options, including every `define` that the sources need
 * @returns that `folder`, the chunks' `names`, the `modules` by path, and the `metafile` of the sources
 */
export async function buildChunks(common, entryPoints, dist) {
  // The source maps need only the depth of the folder.
  const inMemory = { ...common, outdir: join(dist, 'cli/HASH'), write: false, metafile: true }
  const { metafile } = await build({ ...inMemory, entryPoints, format: 'esm' })
  const { chunks, modules } = groupModules(metafile)
  const names = [...chunks.keys()]
  const { outputFiles } = await build({
    ...inMemory,
    entryPoints: names.map((name) => ({ in: `chunk:${name}`, out: name })),
    plugins: [lazyChunks(common.absWorkingDir, metafile, chunks, modules)],
    // Node 20 can cache compiled code only for scripts.
    format: 'cjs',
    outExtension: { '.js': '.cjs' },
    supported: { 'dynamic-import': false },
    define: {
      ...common.define,
      ...Object.fromEntries(NODE_GLOBALS.map((name) => [name, `globalThis.${name}`])),
      'import.meta.url': '__filename',
    },
    // The parentheses make V8 compile the function immediately, instead of parsing it twice.
    banner: {
      js: 'module.exports =\n(function (require, module, __filename, globalThis) {"use strict";',
    },
    footer: { js: '})' },
    // Identifiers stay for stack traces. Lines are short because Node prints the line of an uncaught error.
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 160,
    sourcemap: 'linked',
    sourcesContent: false,
  })
  return { folder: writeChunks(outputFiles, dist), names, modules, metafile }
}
