// Installs the packages that a build needs, at their locked versions, unless the checkout has them.
// Only Node's own modules may be imported here.
import { spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { type Manifest, readManifest } from './manifest.ts'

/** The development dependencies that no build uses. kafkajs fills the code cache of the executable. */
const TEST_TOOLS = [
  '@biomejs/biome',
  'axe-core',
  'c8',
  'fast-check',
  'playwright-core',
  'tap',
  'tap-parser',
  'tcompare',
]
const INSTALL = 'npm ci --include=dev --ignore-scripts --no-audit --no-fund'

const root = join(import.meta.dirname, '../..')
const modules = join(root, 'node_modules')

/** Installs from a copy of the manifest, so that an interruption leaves no incomplete node_modules. */
function install(manifest: Manifest): void {
  mkdirSync(join(root, 'build'), { recursive: true })
  using staging = mkdtempDisposableSync(join(root, 'build/install-'))
  writeFileSync(join(staging.path, 'package.json'), JSON.stringify(manifest))
  for (const name of ['package-lock.json', '.npmrc']) {
    if (existsSync(join(root, name))) cpSync(join(root, name), join(staging.path, name))
  }
  // On Windows, npm is a batch file, which needs the shell.
  const { status } = spawnSync(INSTALL, { cwd: staging.path, shell: true, stdio: 'inherit' })
  if (status !== 0) {
    console.error(`Cannot install the packages that build samsa: "${INSTALL}" failed`)
    process.exitCode = 1
    return
  }
  rmSync(modules, { recursive: true, force: true })
  renameSync(join(staging.path, 'node_modules'), modules)
}

const manifest = readManifest(root)
// A contributor's checkout keeps the tools that it has.
for (const name of TEST_TOOLS) {
  if (!existsSync(join(modules, name))) delete manifest.devDependencies?.[name]
}
const needed = Object.keys({ ...manifest.dependencies, ...manifest.devDependencies })
if (!needed.every((name) => existsSync(join(modules, name)))) install(manifest)
