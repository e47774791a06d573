import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { NODE_TARGET } from '../build/node-version.mjs'
import { writeNotices } from '../build/notices.ts'
import { bundlePage } from '../build/page.ts'
import { bundleWorkers } from '../build/worker.ts'
import { ADDONS } from './binaries.ts'

/** Keeps the executable from loading packages at run time. Its addons come from its assets. */
const noPackages = {
  name: 'no-packages',
  setup({ onResolve }) {
    const path = join(import.meta.dirname, 'no-packages.ts')
    onResolve({ filter: /\/runtime-require\.ts$/ }, () => ({ path }))
    const embedded = join(import.meta.dirname, '../../src/env/process/embedded-addon.ts')
    onResolve({ filter: /\/native-addon\.ts$/ }, () => ({ path: embedded }))
  },
}

/** Bundles the CLI into one script that evaluates to a function of `require`, with a source map beside it. */
export async function bundleCommand(root, outfile, noticesFile) {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const [workers, page] = await Promise.all([
    bundleWorkers(root, [], [noPackages]),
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
    plugins: [noPackages],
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
  for (const { path, contents } of outputFiles) {
    writeFileSync(path.endsWith('.map') ? `${outfile}.map` : outfile, contents)
  }
  const inputs = Object.fromEntries(Object.keys(ADDONS).map((name) => [`node_modules/${name}`, {}]))
  writeNotices(root, [...workers.metafiles, page.metafile, metafile, { inputs }], noticesFile)
}
