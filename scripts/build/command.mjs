import { isAscii } from 'node:buffer'
import { readFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { build } from 'esbuild'

/**
 * Builds the command into `folder`: the launcher `cli.cjs`, and in `cli/` one bundle with its source map. The
 * bundle is a script and not a module, because Node 20 can cache compiled code only for scripts.
 *
 * @param common esbuild options, including every `define` that the sources need
 * @param environment replaces `process.env` when the launcher locates the compile cache
 * @returns esbuild's results
 */
export async function buildCommand(common, folder, environment) {
  const command = await build({
    ...common,
    entryPoints: ['src/cli/command.ts'],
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
  const script = Object.keys(command.metafile.outputs).find((path) => path.endsWith('.js'))
  if (!isAscii(readFileSync(resolve(common.absWorkingDir, script)))) {
    throw new Error(`${script} must be ASCII, because the launcher reads it as Latin-1`)
  }
  const launcher = await build({
    ...common,
    entryPoints: ['src/cli/launcher.ts'],
    // Node loads CommonJS faster than an ES module.
    outfile: join(folder, 'cli.cjs'),
    format: 'cjs',
    banner: { js: '#!/usr/bin/env node' },
    define: {
      ...(environment && { 'process.env': JSON.stringify(environment) }),
      SAMSA_COMMAND: JSON.stringify(basename(script, '.js')),
    },
    sourcemap: false,
    metafile: true,
  })
  return [command, launcher]
}
