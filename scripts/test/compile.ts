// Compiles the tests and the code that they import into build/, file by file, and copies the test data.
// Only files that changed since the last run are processed.
import { createHash } from 'node:crypto'
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { resolve } from 'node:path'
import { build } from 'esbuild'
import { buildCommand } from '../build/command.ts'
import { NODE_TARGET } from '../build/node-version.mjs'
import { bundlePage } from '../build/page.ts'
import { bundleWorkers } from '../build/worker.ts'

/** Records the inputs that the contents of build/ were produced from. */
const STATE = 'build/state.json'
const BUILD_SCRIPTS = [
  'scripts/test/compile.ts',
  'scripts/build/command.ts',
  'scripts/build/exit-on-old-node.mjs',
  'scripts/build/labs.ts',
  'scripts/build/node-version.mjs',
  'scripts/build/page.ts',
  'scripts/build/worker.ts',
]

/** Lists a folder recursively, except for node_modules. Paths use `/` on every platform. */
export const listFiles = (folder) =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : listFiles(path)
    return entry.isFile() ? [path] : []
  })

/** Returns the path in build/ of a source or data file. */
export const outputOf = (file) => `build/${file.replace(/\.ts$/, '.js')}`

function stampOf(file) {
  const { ctimeMs, mtimeMs, size } = statSync(file)
  return `${ctimeMs} ${mtimeMs} ${size}`
}

const digest = (value) => createHash('sha256').update(JSON.stringify(value)).digest('hex')

/** Reads the last run's state. Starts from an empty build/ if the scripts or packages changed. */
function readState() {
  const toolchain = digest(
    [...BUILD_SCRIPTS, 'package.json', 'package-lock.json', 'tsconfig.json'].map((file) =>
      readFileSync(file, 'utf8'),
    ),
  )
  const state = existsSync(STATE) ? JSON.parse(readFileSync(STATE, 'utf8')) : undefined
  if (state?.toolchain === toolchain) return state
  rmSync('build', { recursive: true, force: true })
  mkdirSync('build')
  return { toolchain, stamps: {} }
}

/** Builds the constants that esbuild substitutes into the sources. */
async function buildConstants() {
  const { dependencies, version } = JSON.parse(readFileSync('package.json', 'utf8'))
  const [workers, page] = await Promise.all([
    bundleWorkers('.', Object.keys(dependencies)),
    bundlePage('.'),
  ])
  return {
    SAMSA_VERSION: JSON.stringify(version),
    SAMSA_POISONS: 'true',
    ...workers.define,
    SAMSA_PAGE: JSON.stringify(JSON.stringify(page.files)),
  }
}

/** Brings build/ up to date. `withCommand` also bundles the CLI as it is shipped. */
export async function compile({ withCommand }) {
  const state = readState()
  // Tests pack and release the product into these folders once per run.
  for (const folder of ['build/package', 'build/release']) {
    rmSync(folder, { recursive: true, force: true })
  }
  const product = listFiles('src')
  const files = [
    ...product,
    ...listFiles('test'),
    ...listFiles('scripts/docs'),
    ...listFiles('bench/benchmarks/growth'),
    'bench/support/performance-page.ts',
    'bench/support/report.ts',
  ]
  const stamps = Object.fromEntries(files.map((file) => [file, stampOf(file)]))
  const productDigest = digest(product.map((file) => [file, stamps[file]]))
  const changed = new Set(files.filter((file) => stamps[file] !== state.stamps[file]))
  const removed = Object.keys(state.stamps).filter((file) => !(file in stamps))

  if (state.product !== productDigest) {
    state.define = await buildConstants()
    state.product = productDigest
    const usesConstant = new RegExp(Object.keys(state.define).join('|'))
    for (const file of product) {
      if (usesConstant.test(readFileSync(file, 'utf8'))) changed.add(file)
    }
  }
  /** @type {import('esbuild').BuildOptions} */
  const common = {
    platform: 'node',
    target: NODE_TARGET,
    define: state.define,
    logLevel: 'warning',
  }

  // A run that fails or is interrupted from here on leaves these outputs marked as out of date.
  for (const file of [...changed, ...removed]) state.stamps[file] = 'out of date'
  writeFileSync(STATE, JSON.stringify(state))
  for (const file of removed) rmSync(outputOf(file), { force: true })
  for (const file of changed) if (!file.endsWith('.ts')) cpSync(file, outputOf(file))
  await build({
    ...common,
    entryPoints: [...changed].filter((file) => file.endsWith('.ts')),
    outdir: 'build',
    outbase: '.',
    format: 'esm',
    sourcemap: 'inline',
    sourcesContent: false,
  })
  state.stamps = stamps

  if (withCommand && state.command !== productDigest) {
    rmSync('build/command', { recursive: true, force: true })
    await buildCommand(
      {
        ...common,
        absWorkingDir: resolve('.'),
        bundle: true,
        packages: 'external',
        metafile: true,
      },
      'build/command',
      { XDG_CACHE_HOME: resolve('build/cache') },
    )
    state.command = productDigest
  }
  writeFileSync(STATE, JSON.stringify(state))
}
