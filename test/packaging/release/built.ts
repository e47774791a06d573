import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { mustRun } from '../examples/package.ts'

const BUILDING_MS = 600_000
/** A persistent directory, or by default one per compilation of the tests. */
const FOLDER = resolve(process.env.SAMSA_TEST_RELEASE ?? 'build/release')
const HERE = `${process.platform}-${process.arch}`
const FILE_NAMES = { executable: /^samsa-\d/, python: /\.whl$/, java: /\.jar$/ }
type Product = keyof typeof FILE_NAMES

async function build(
  products: readonly Product[],
  platforms: readonly string[],
  folder: string,
): Promise<void> {
  const options = platforms.map((platform) => `--platform=${platform}`)
  const args = ['scripts/release.mjs', ...options, '--out', folder, ...products]
  try {
    await mustRun(process.execPath, args, { timeoutMs: BUILDING_MS })
  } catch (error) {
    // Remove the directory so that other callers stop waiting.
    rmSync(folder, { recursive: true })
    throw error
  }
}

/** Returns the paths of release artifacts. The first caller builds them. */
export async function releasedFiles(
  products: readonly Product[],
  platforms: readonly string[],
): Promise<string[]> {
  const folder = join(FOLDER, [...platforms, ...products].join('_'))
  const done = join(folder, 'done')
  if (mkdirSync(folder, { recursive: true }) === undefined) {
    await until(() => existsSync(done) || !existsSync(folder), folder, BUILDING_MS)
  } else {
    await build(products, platforms, folder)
    writeFileSync(done, '')
  }
  return readdirSync(folder).map((file) => join(folder, file))
}

/** Returns the path of a release artifact for this platform. */
export async function released(product: Product): Promise<string> {
  // Concurrent builds of the kits would each build the executable, instead of reusing it.
  await releasedFiles(['executable'], [HERE])
  const files = await releasedFiles([product], [HERE])
  return files.find((file) => FILE_NAMES[product].test(basename(file)))!
}

/** Returns a PATH on which the executable is `samsa`. */
export async function pathWithSamsa(t: Teardown): Promise<string> {
  const folder = temporaryDirectory(t)
  symlinkSync(await released('executable'), join(folder, 'samsa'))
  return `${folder}:${process.env.PATH}`
}
