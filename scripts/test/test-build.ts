// The build for the tests that run the command in a child process. All other tests run the sources.
import { readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { buildIfChanged, productInputs } from '../build/if-changed.ts'

const ROOT = resolve(import.meta.dirname, '../..')
export const COMMAND_FOLDER = join(ROOT, 'build/command')
/** The console's page, as `SAMSA_PAGE` has it. */
export const PAGE_FILE = join(COMMAND_FOLDER, 'page.json')

/** Bundles the command as it is shipped, but with poisoned buffers and a compile cache in build/. */
async function bundle(folder: string): Promise<void> {
  // A test process that finds the build current does not load esbuild.
  const { buildCommand } = await import('../build/command.ts')
  const { NODE_TARGET } = await import('../build/node-version.mjs')
  const { bundlePage } = await import('../build/page.ts')
  const { bundleWorkers } = await import('../build/worker.ts')
  const { dependencies, version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'))
  const [workers, page] = await Promise.all([
    bundleWorkers(ROOT, Object.keys(dependencies)),
    bundlePage(ROOT),
  ])
  writeFileSync(join(folder, 'page.json'), JSON.stringify(page.files))
  await buildCommand(
    {
      absWorkingDir: ROOT,
      bundle: true,
      platform: 'node',
      target: NODE_TARGET,
      packages: 'external',
      define: {
        SAMSA_VERSION: JSON.stringify(version),
        SAMSA_POISONS: 'true',
        ...workers.define,
        SAMSA_PAGE: JSON.stringify(JSON.stringify(page.files)),
      },
      metafile: true,
      logLevel: 'warning',
    },
    folder,
    { XDG_CACHE_HOME: join(ROOT, 'build/cache') },
  )
}

/** Brings the build up to date. Child processes then use it as it is, even if the sources change. */
export async function buildForTests(): Promise<void> {
  if (process.env.SAMSA_TEST_BUILT === '1') return
  await buildIfChanged(COMMAND_FOLDER, [...productInputs(ROOT), import.meta.filename], bundle)
  process.env.SAMSA_TEST_BUILT = '1'
}
