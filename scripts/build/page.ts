import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { listLabs } from './labs.ts'

const SOURCES = 'src/tools/console/web'

/**
 * The esbuild options for code that runs in a browser.
 *
 * @type {import('esbuild').BuildOptions}
 */
export const BROWSER_OPTIONS = {
  outdir: 'page',
  bundle: true,
  write: false,
  minify: true,
  platform: 'browser',
  // esbuild adds no polyfills. docs/reference/platforms.md repeats these versions.
  target: ['chrome145', 'firefox144', 'safari26.2'],
  format: 'esm',
  jsx: 'automatic',
  jsxImportSource: 'preact',
  metafile: true,
  legalComments: 'none',
  logLevel: 'warning',
}

/**
 * Bundles the console's web page. The package embeds it as strings so that it survives a user's bundler.
 *
 * @returns `files`: the gzipped, base64-encoded content by file name
 */
export async function bundlePage(root) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: resolve(root),
    entryPoints: [`${SOURCES}/main.tsx`, `${SOURCES}/style.css`],
    ...BROWSER_OPTIONS,
    define: { SAMSA_LABS: await listLabs(root) },
  })
  const contents = [
    ...outputFiles.map(({ path, contents }) => [path.split(/[\\/]/).pop(), contents]),
    ...['index.html', 'icon.svg'].map((name) => [name, readFileSync(join(root, SOURCES, name))]),
  ]
  const files = contents.map(([name, bytes]) => [
    name,
    gzipSync(bytes, { level: 9 }).toString('base64'),
  ])
  return { files: Object.fromEntries(files), metafile }
}
