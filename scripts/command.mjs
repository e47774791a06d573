import { createHash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { build, transform } from 'esbuild'
import { DEFERRED, deferring } from './deferred.mjs'
import { loadedWith } from './import-graph.mjs'
import { sharedChunk } from './shared-chunk.mjs'

/** What a broker needs is together in this one, so that it doesn't depend on files once it runs. */
const START = 'start.js'
const COMMAND_ENTRY = 'src/cli/command.ts'
const START_ENTRY = 'src/cli/start.ts'
/** As a function of a module's variables, so that `src/cli/launcher.ts` can run it. */
const asFunction = (code) => `function(exports, require, module, __filename){${code}}`
/** In parentheses, V8 compiles it at once; without them, it reads it all once more when it is called. */
const atOnce = (code) => `(${asFunction(code)})`
/** Fast to read for V8, and still short lines in the trace of an error. */
const COMPACT = { minifyWhitespace: true, minifySyntax: true, lineLimit: 160 }

/**
 * The same with plain variables for what a script has of another, or of Node. esbuild would have each use of them
 * go through two functions, which took a broker a tenth of its time. Scripts don't import each other in circles,
 * and change nothing that they export.
 */
const withoutGetters = (code) =>
  code
    .replace(/^import (?:\* as )?(\w+) from ("node:[^"]+");$/gm, 'var $1 = require($2);')
    .replace(/^import \{([^}]*)\} from ("(?:\.\/|node:)[^"]+");$/gm, (_, names, path) => {
      return `var {${names.replaceAll(' as ', ': ')}} = require(${path});`
    })
    .replace(/^export \{([^}]*)\};\s*$/m, (_, names) => {
      return `module.exports = {__esModule: true,${names.replace(/(\S+) as (\S+?)(?=,|\s)/g, '$2: $1')}};`
    })

/** The names of the scripts that are loaded with those of these entry points. */
const loadedBy = (outputs, entryPoints) =>
  new Set([...loadedWith(outputs, entryPoints)].map((path) => basename(path)))

/**
 * Builds the command into `folder`: `cli.cjs`, which runs scripts in `cli/`. They are scripts and no modules, as
 * Node 20 keeps what V8 has compiled of scripts alone.
 *
 * @param common options for esbuild, of which `define` has all that sources ask for
 * @param environment says where compiled code is kept, instead of that of the process
 * @returns esbuild's results
 */
export async function buildCommand(common, folder, environment) {
  const starts = [COMMAND_ENTRY, START_ENTRY]
  const command = await deferring(
    {
      ...common,
      entryPoints: [{ in: COMMAND_ENTRY, out: 'command' }],
      format: 'esm',
      // What a command doesn't need isn't loaded for it.
      splitting: true,
      outdir: 'command',
    },
    starts,
  )
  // In one scope, modules find each other's functions at once, and V8 has a fifth less to load.
  const shared = await sharedChunk(command, START_ENTRY, Number.POSITIVE_INFINITY)
  const plugins = [...command.plugins, shared]
  const { metafile, outputFiles } = await build({ ...command, plugins, write: false })
  const { outputs } = metafile
  const scripts = join(folder, 'cli')
  mkdirSync(scripts, { recursive: true })
  const atStart = loadedBy(outputs, starts)
  const later = loadedBy(outputs, DEFERRED)
  const parts = []
  await Promise.all(
    outputFiles.map(async ({ path, text }) => {
      const { code } = await transform(withoutGetters(text), {
        ...{ format: 'cjs', platform: 'neutral', target: 'node20', legalComments: 'none' },
        supported: { 'dynamic-import': false },
        // Where there is a __filename, it isn't looked at.
        logOverride: { 'empty-import-meta': 'silent' },
        ...COMPACT,
      })
      const name = basename(path)
      if (atStart.has(name)) parts.push(`${JSON.stringify(name)}:${atOnce(code)}`)
      else if (later.has(name)) parts.push(`${JSON.stringify(name)}:${asFunction(code)}`)
      else writeFileSync(join(scripts, name), atOnce(code))
    }),
  )
  const start = `({${parts.sort().join(',')}})`
  writeFileSync(join(scripts, START), start)
  const launcher = await build({
    ...common,
    entryPoints: ['src/cli/launcher.ts'],
    // Node loads CommonJS faster than a module.
    outfile: join(folder, 'cli.cjs'),
    format: 'cjs',
    banner: { js: '#!/usr/bin/env node' },
    define: {
      ...(environment && { 'process.env': JSON.stringify(environment) }),
      SAMSA_START: JSON.stringify(createHash('sha256').update(start).digest('hex').slice(0, 16)),
    },
    metafile: true,
  })
  return [{ metafile }, launcher]
}
