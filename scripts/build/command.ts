import { isAscii } from 'node:buffer'
import { readFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { type BuildResult, build, type Plugin } from 'esbuild'
import type { CommonOptions } from './common-options.ts'
import { ENTRY_TARGET } from './node-version.mjs'

/** Targets of `import()` that the client bundle omits. `src/tools/cli/client-bundle.ts` lists its commands. */
const OMITTED_FROM_CLIENT = [
  'src/tools/cli/start/start.ts',
  'src/tools/cli/exec/exec.ts',
  'src/tools/cli/start/options/container.ts',
  'src/tools/cli/commands/traffic/decode/',
  'src/tools/cli/terminal/log.ts',
  'src/tools/cli/commands/labs/playground-site.ts',
  'src/tools/cli/commands/init/init.ts',
  'src/tools/cli/commands/clone/clone.ts',
  'src/tools/cli/commands/local/up/',
  'src/tools/cli/storage/',
  'src/tools/cli/commands/traffic/open-tap.ts',
  'src/tools/cli/kafka-tools/run.ts',
  'src/tools/cli/kafka-tools/server-start.ts',
  'src/tools/console/',
  'src/tools/explore/',
  'src/tools/labs/',
]

type ResultWithMetafile = BuildResult<{ metafile: true }>

interface Bundle {
  readonly result: ResultWithMetafile
  /** The file name with its hash, without the extension. */
  readonly name: string
}

const omitFromClient = (root: string): Plugin => ({
  name: 'omit-from-client',
  setup({ onResolve }) {
    const omitted = OMITTED_FROM_CLIENT.map((path) => join(root, path))
    onResolve({ filter: /^\./ }, ({ kind, path, resolveDir }) => {
      if (kind !== 'dynamic-import') return undefined
      const target = resolve(resolveDir, path)
      return omitted.some((prefix) => target.startsWith(prefix)) ? { external: true } : undefined
    })
  },
})

/** Builds a script and not a module, because a script's own code cache starts faster than `module.enableCompileCache`. */
async function buildBundle(
  common: CommonOptions,
  folder: string,
  name: string,
  plugins: Plugin[] = [],
): Promise<Bundle> {
  const result = await build({
    ...common,
    entryPoints: { [name]: 'src/tools/cli/command.ts' },
    plugins,
    outdir: join(folder, 'cli'),
    // The hash is the key of the compile cache. It also keeps a running process from reading a newer build's map.
    entryNames: '[name]-[hash]',
    format: 'cjs',
    // A script has no `import()`, and uses `__filename` in place of `import.meta.url`.
    supported: { 'dynamic-import': false },
    logOverride: { 'empty-import-meta': 'silent' },
    banner: { js: '(function (require, module, __filename) {"use strict";' },
    footer: { js: '})' },
    // Identifiers stay for stack traces. Lines are short because Node prints the line of an uncaught error.
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 160,
    legalComments: 'none',
    sourcemap: 'external',
    sourcesContent: false,
    metafile: true,
  })
  const script = Object.keys(result.metafile.outputs).find((path) => path.endsWith('.js'))
  if (script === undefined) throw new Error(`esbuild wrote no script for the bundle ${name}`)
  if (!isAscii(readFileSync(resolve(common.absWorkingDir, script)))) {
    throw new Error(`${script} must be ASCII, because the launcher reads it as Latin-1`)
  }
  return { result, name: basename(script, '.js') }
}

/**
 * Builds the command into `folder`: the launcher `cli.cjs`, and in `cli/` two bundles with their source maps.
 *
 * @param environment replaces `process.env` when the launcher locates the compile cache
 * @returns esbuild's results
 */
export async function buildCommand(
  common: CommonOptions,
  folder: string,
  environment?: NodeJS.ProcessEnv,
): Promise<ResultWithMetafile[]> {
  const [full, client] = await Promise.all([
    buildBundle(common, folder, 'command'),
    buildBundle(common, folder, 'client', [omitFromClient(common.absWorkingDir)]),
  ])
  if ('src/broker/api/produce.ts' in client.result.metafile.inputs) {
    throw new Error(
      'The client bundle contains the broker. Add its importer to OMITTED_FROM_CLIENT.',
    )
  }
  const launcher = await build({
    ...common,
    stdin: {
      resolveDir: common.absWorkingDir,
      contents: `import './scripts/build/exit-on-old-node.mjs'
        import './src/tools/cli/launcher.ts'`,
    },
    target: ENTRY_TARGET,
    // Node loads CommonJS faster than an ES module.
    outfile: join(folder, 'cli.cjs'),
    format: 'cjs',
    banner: { js: '#!/usr/bin/env node' },
    define: {
      ...(environment && { 'process.env': JSON.stringify(environment) }),
      SAMSA_FULL_BUNDLE: JSON.stringify(full.name),
      SAMSA_CLIENT_BUNDLE: JSON.stringify(client.name),
    },
    sourcemap: false,
    metafile: true,
  })
  return [full.result, client.result, launcher]
}
