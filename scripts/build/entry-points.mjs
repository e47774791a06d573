import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { buildChunks } from './chunks.mjs'

const LIBRARY = 'src/index.ts'
const COMMAND = 'src/cli/command.ts'
/** Modules of `src/env` that capture Node's functions. The library evaluates them before a test can mock those. */
const EAGER = ['time/machine-time', 'crypto', 'disk/durable-changes', 'values', 'zlib']
/** Loaded during a test, `node:net` would capture fake timers, and `node:dns` would retain the test in memory. */
const EAGER_BUILTINS = ['node:dns', 'node:net']

/**
 * Builds the chunks into `dist`, and the scripts that load them: `index.js`, `index.cjs` and `cli.cjs`.
 *
 * @param common esbuild options, including every `define` that the sources need
 * @param environment replaces `process.env` when the command locates the compile cache
 * @returns the metafile of the sources
 */
export async function buildEntryPoints(common, dist, environment) {
  const { folder, names, modules, metafile } = await buildChunks(common, [LIBRARY, COMMAND], dist)
  const constantsOf = (entry) => ({
    SAMSA_CHUNKS: JSON.stringify(folder),
    SAMSA_ENTRY: JSON.stringify(modules.get(entry).id),
  })

  const manifest = './lib/manifest.cjs'
  const lines = names.map((name) => `  '${name}': () => require('../${folder}/${name}.cjs'),\n`)
  // With this copy, the library also runs if a user's script has deleted `cli`.
  cpSync(join(dist, folder, 'chunks.json.br'), join(dist, 'lib/chunks.json.br'))
  writeFileSync(join(dist, manifest), `module.exports = {\n${lines.join('')}}\n`)
  const { exports } = Object.values(metafile.outputs).find((each) => each.entryPoint === LIBRARY)
  const eager = EAGER.map((name) => modules.get(`src/env/${name}.ts`).id)
  const library = {
    ...common,
    stdin: {
      resolveDir: common.absWorkingDir,
      // A user's bundler may convert ESM to CommonJS, which has no `import.meta`.
      contents: `import manifest from '${manifest}'
        import { loadLibrary } from './src/env/process/library-loader.ts'
        export const { ${exports} } = loadLibrary(manifest, import.meta.url ?? __filename)`,
    },
    external: [manifest],
    define: { ...constantsOf(LIBRARY), SAMSA_EAGER: JSON.stringify([...EAGER_BUILTINS, ...eager]) },
    logOverride: { 'empty-import-meta': 'silent' },
  }

  await Promise.all([
    build({ ...library, format: 'esm', outfile: join(dist, 'index.js') }),
    build({ ...library, format: 'cjs', outfile: join(dist, 'index.cjs') }),
    build({
      ...common,
      entryPoints: ['src/cli/launcher.ts'],
      // Node loads CommonJS faster than an ES module.
      outfile: join(dist, 'cli.cjs'),
      format: 'cjs',
      banner: { js: '#!/usr/bin/env node' },
      define: {
        ...constantsOf(COMMAND),
        ...(environment && { 'process.env': JSON.stringify(environment) }),
      },
    }),
  ])
  return metafile
}
