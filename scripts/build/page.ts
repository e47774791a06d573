import { readFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { gzipSync } from 'node:zlib'
import { type BuildOptions, build, type Metafile } from 'esbuild'
import { listLabs } from './labs.ts'

const SOURCES = 'src/tools/console/web'

/** The esbuild options for code that runs in a browser. */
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
} satisfies BuildOptions

export interface BundledPage {
  /** The gzipped, base64-encoded content by file name. */
  readonly files: Record<string, string>
  readonly metafile: Metafile
}

/** Bundles the console's web page. The package embeds it as strings so that it survives a user's bundler. */
export async function bundlePage(root: string): Promise<BundledPage> {
  const { outputFiles, metafile } = await build({
    absWorkingDir: resolve(root),
    entryPoints: [`${SOURCES}/main.tsx`, `${SOURCES}/style.css`],
    ...BROWSER_OPTIONS,
    define: { SAMSA_LABS: await listLabs(root) },
  })
  const encode = (bytes: Uint8Array) => gzipSync(bytes, { level: 9 }).toString('base64')
  const files: Record<string, string> = {}
  for (const { path, contents } of outputFiles) files[basename(path)] = encode(contents)
  for (const name of ['index.html', 'icon.svg']) {
    files[name] = encode(readFileSync(join(root, SOURCES, name)))
  }
  return { files, metafile }
}
