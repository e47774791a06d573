// Compiles sources and tests, file by file, to build/, and puts the tests' data beside them.
import { cpSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { build } from 'esbuild'
import { buildCommand } from './command.mjs'
import { bundlePage } from './page.mjs'
import { bundleWorkers } from './worker.mjs'

/** Files in a folder, without the packages that a client under test brings. */
const filesOf = (folder) =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name)
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : filesOf(path)
    return entry.isFile() ? [path] : []
  })

/** @returns the compiled test files, relative to the project */
export async function compile() {
  const files = [...filesOf('src'), ...filesOf('test')]
  const sources = files.filter((file) => file.endsWith('.ts'))
  const { dependencies, version } = JSON.parse(readFileSync('package.json', 'utf8'))
  const [workers, page] = await Promise.all([
    bundleWorkers('.', Object.keys(dependencies)),
    bundlePage('.'),
  ])
  rmSync('build', { recursive: true, force: true })
  const common = {
    platform: 'node',
    target: 'node20',
    format: 'esm',
    define: {
      SAMSA_VERSION: JSON.stringify(version),
      SAMSA_POISONS: 'true',
      ...workers.define,
      SAMSA_PAGE: JSON.stringify(JSON.stringify(page.files)),
    },
    sourcemap: 'inline',
    sourcesContent: false,
    logLevel: 'warning',
  }
  const { platform, target, define, logLevel } = common
  await Promise.all([
    build({ ...common, entryPoints: sources, outdir: 'build', outbase: '.' }),
    // Tests run the command as it is shipped. What it has compiled stays beside it.
    buildCommand(
      {
        ...{ absWorkingDir: resolve('.'), platform, target, define, logLevel },
        ...{ bundle: true, packages: 'external', metafile: true },
      },
      'build/command',
      { XDG_CACHE_HOME: resolve('build/cache') },
    ),
  ])
  for (const file of files) if (!file.endsWith('.ts')) cpSync(file, join('build', file))
  return sources
    .filter((file) => file.endsWith('.test.ts'))
    .map((file) => join('build', file.replace(/\.ts$/, '.js')))
    .sort()
}
