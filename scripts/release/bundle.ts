import { writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { build, type Metafile, type Plugin } from 'esbuild'
import { readManifest } from '../build/manifest.ts'
import { NODE_TARGET } from '../build/node-version.mjs'
import { writeNotices } from '../build/notices.ts'
import { bundlePage } from '../build/page.ts'
import { bundleWorkers } from '../build/worker.ts'
import { ADDONS } from './binaries.ts'

/** The modules that load packages at run time, each with its replacement in the executable. */
const REPLACEMENTS = Object.entries({
  'src/env/process/runtime-require.ts': 'scripts/release/no-packages.ts',
  'src/env/process/native-addon.ts': 'src/env/process/embedded-addon.ts',
})

/** Keeps the executable from loading packages at run time. Its addons come from its assets. */
const noPackages = (root: string): Plugin => ({
  name: 'no-packages',
  setup({ onResolve }) {
    for (const [original, replacement] of REPLACEMENTS) {
      const filter = new RegExp(`/${basename(original).replaceAll('.', '\\.')}$`)
      onResolve({ filter }, () => ({ path: join(root, replacement) }))
    }
  },
})

/** @throws Error if {@link noPackages} matched no import of a module, or missed one */
function checkReplacements(metafiles: readonly Metafile[]): void {
  const isBundled = (path: string) => metafiles.some(({ inputs }) => path in inputs)
  for (const [original, replacement] of REPLACEMENTS) {
    if (isBundled(replacement) && !isBundled(original)) continue
    throw new Error(
      `The plugin no-packages did not replace ${original}. Update REPLACEMENTS in scripts/release/bundle.ts.`,
    )
  }
}

/** Bundles the CLI into one script that evaluates to a function of `require`, with a source map beside it. */
export async function bundleCommand(
  root: string,
  outfile: string,
  noticesFile: string,
): Promise<void> {
  const { version } = readManifest(root)
  const [workers, page] = await Promise.all([
    bundleWorkers(root, [], [noPackages(root)]),
    bundlePage(root),
  ])
  const { metafile, outputFiles } = await build({
    absWorkingDir: root,
    entryPoints: ['src/tools/cli/main.ts'],
    // Never written there. The source map's paths are relative to this file.
    outfile: 'command.js',
    write: false,
    sourcemap: 'external',
    sourcesContent: false,
    bundle: true,
    platform: 'node',
    target: NODE_TARGET,
    format: 'cjs',
    // A script in a single executable cannot use import().
    supported: { 'dynamic-import': false },
    plugins: [noPackages(root)],
    define: {
      SAMSA_VERSION: JSON.stringify(version),
      ...workers.define,
      SAMSA_PAGE: JSON.stringify(JSON.stringify(page.files)),
    },
    minifyWhitespace: true,
    minifySyntax: true,
    // Node prints the line of an uncaught error.
    lineLimit: 160,
    banner: { js: '(function (require) {' },
    footer: { js: '})' },
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
  })
  checkReplacements([...workers.metafiles, metafile])
  for (const { path, contents } of outputFiles) {
    writeFileSync(path.endsWith('.map') ? `${outfile}.map` : outfile, contents)
  }
  const inputs = Object.fromEntries(Object.keys(ADDONS).map((name) => [`node_modules/${name}`, {}]))
  writeNotices(root, [...workers.metafiles, page.metafile, metafile, { inputs }], noticesFile)
}
