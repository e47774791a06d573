// Builds the package: the library, the command, their source maps and the type declarations.
import { spawnSync } from 'node:child_process'
import { chmodSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buildCommand } from './command.ts'
import type { CommonOptions } from './common-options.ts'
import { buildLibrary } from './library.ts'
import { readManifest } from './manifest.ts'
import { NODE_TARGET } from './node-version.mjs'
import { writeNotices } from './notices.ts'
import { bundlePage } from './page.ts'
import { writePlaygroundAsset } from './playground-site.ts'
import { bundleWorkers } from './worker.ts'

const RELATIVE_IMPORT = /((?:from|import\()\s*['"])(\.[^'"]+)\.ts(?=['"])/g

/** Emits the declarations that are reachable from the public API. They describe `index.cjs`. */
function buildTypes(root: string, dist: string): void {
  const emitted = join(dist, '.types')
  const { status } = spawnSync(
    process.execPath,
    [
      join(root, 'node_modules/typescript/bin/tsc'),
      '-p',
      'tsconfig.types.json',
      // `npm run typecheck` does the checking.
      '--noCheck',
      '--singleThreaded',
      '--outDir',
      emitted,
    ],
    { cwd: root, stdio: 'inherit' },
  )
  if (status !== 0) process.exit(status ?? 1)
  const reached = new Set<string>()
  const visit = (file: string): void => {
    if (reached.has(file)) return
    reached.add(file)
    const text = readFileSync(join(emitted, file), 'utf8')
    for (const [, , specifier] of text.matchAll(RELATIVE_IMPORT)) {
      visit(join(dirname(file), `${specifier}.d.ts`))
    }
    mkdirSync(dirname(join(dist, 'types', file)), { recursive: true })
    // Every compiler resolves the extension .js to a declaration file.
    writeFileSync(join(dist, 'types', file), text.replace(RELATIVE_IMPORT, '$1$2.js'))
  }
  visit('index.d.ts')
  visit('tools/library/runners/use-broker.d.ts')
  writeFileSync(join(dist, 'types/package.json'), '{ "type": "commonjs" }\n')
  rmSync(emitted, { recursive: true })
}

/** @param dist an empty folder in `root`, to which the paths in the source maps are relative */
export async function buildPackage(root: string, dist: string): Promise<void> {
  const { dependencies = {}, version } = readManifest(root)

  const [workers, page] = await Promise.all([
    bundleWorkers(root, Object.keys(dependencies)),
    bundlePage(root),
  ])

  const common: CommonOptions = {
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    target: NODE_TARGET,
    // Packages in `dependencies` are resolved at run time. All others are bundled.
    external: Object.keys(dependencies),
    define: {
      SAMSA_VERSION: JSON.stringify(version),
      ...workers.define,
      SAMSA_PAGE: JSON.stringify(JSON.stringify(page.files)),
    },
    legalComments: 'none',
    metafile: true,
    logLevel: 'warning',
  }

  const results = await Promise.all([buildLibrary(common, dist), buildCommand(common, dist)])
  // Existing links to the command must still work after a rebuild.
  chmodSync(join(dist, 'cli.cjs'), 0o755)
  const metafiles = [
    ...workers.metafiles,
    ...[page, ...results.flat()].map(({ metafile }) => metafile),
  ]
  writeNotices(root, metafiles, join(dist, 'THIRD-PARTY-LICENSES.txt'))
  await writePlaygroundAsset(root, dist)
  buildTypes(root, dist)
}
