// Reuses a build while its inputs are unchanged, and replaces it only with a complete one.
import { createHash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { constants } from 'node:os'
import { basename, join } from 'node:path'
import { readManifest } from './manifest.ts'

/** The file in a build that holds the digests of its inputs and of its other files. */
const DIGEST_FILE = '.digest'
const SIGNALS: readonly NodeJS.Signals[] = ['SIGINT', 'SIGTERM', 'SIGHUP']
const SOURCES = [
  'src',
  'scripts/build',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.types.json',
  'LICENSE',
]

/** Lists the files and folders from which the product is built. */
export function productInputs(root: string): string[] {
  const { dependencies, devDependencies } = readManifest(root)
  // The installed versions can differ from those in the lock file.
  const installed = Object.keys({ ...dependencies, ...devDependencies }).map(
    (name) => `node_modules/${name}/package.json`,
  )
  return [...SOURCES, ...installed].map((path) => join(root, path))
}

/** Hashes the names and contents of files and folders. Paths that do not exist are left out. */
function digestOf(paths: readonly string[]): string {
  const hash = createHash('sha256')
  for (const path of paths.filter(existsSync)) {
    const content = statSync(path).isDirectory() ? folderDigest(path) : readFileSync(path)
    hash.update(`${basename(path)} ${content.length}\n`).update(content)
  }
  return hash.digest('hex')
}

function folderDigest(folder: string): string {
  const names = readdirSync(folder).filter((name) => name !== DIGEST_FILE)
  return digestOf(names.sort().map((name) => join(folder, name)))
}

const describeBuild = (folder: string, inputDigest: string) =>
  `${inputDigest} ${folderDigest(folder)}\n`

function isCurrent(folder: string, inputDigest: string): boolean {
  const file = join(folder, DIGEST_FILE)
  if (!existsSync(file)) return false
  const recorded = readFileSync(file, 'utf8')
  // A concurrent build can replace an outdated folder, so its files are not read.
  return recorded.startsWith(inputDigest) && recorded === describeBuild(folder, inputDigest)
}

/**
 * Brings the folder `output` up to date. A failed or interrupted build leaves it as it was.
 *
 * @param inputs files and folders
 * @param build fills an empty folder beside `output`
 */
export async function buildIfChanged(
  output: string,
  inputs: readonly string[],
  build: (folder: string) => Promise<void>,
): Promise<void> {
  const inputDigest = digestOf(inputs)
  if (isCurrent(output, inputDigest)) return

  const staging = `${output}.new-${process.pid}`
  const replaced = `${output}.old-${process.pid}`
  const cleanUp = () => {
    for (const folder of [staging, replaced]) rmSync(folder, { recursive: true, force: true })
  }
  // With a handler, a signal also cannot stop the process between the two renames.
  const exit = (signal: NodeJS.Signals) => process.exit(128 + constants.signals[signal])
  for (const signal of SIGNALS) process.on(signal, exit)
  process.on('exit', cleanUp)
  try {
    cleanUp()
    mkdirSync(staging, { recursive: true })
    await build(staging)
    writeFileSync(join(staging, DIGEST_FILE), describeBuild(staging, inputDigest))
    // A concurrent build may have finished first, and be in use.
    if (isCurrent(output, inputDigest)) return
    if (existsSync(output)) renameSync(output, replaced)
    renameSync(staging, output)
  } finally {
    cleanUp()
    process.off('exit', cleanUp)
    for (const signal of SIGNALS) process.off(signal, exit)
  }
}
