import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { readManifest } from './manifest.ts'

const LICENCE_FILES = ['LICENSE', 'LICENSE.md', 'LICENSE.txt', 'LICENCE', 'license']

/** The part of esbuild's `Metafile` that lists the bundled files, by their path relative to the root. */
export interface BundledFiles {
  readonly inputs: Readonly<Record<string, unknown>>
}

/** Writes the licences of all bundled packages, as listed in esbuild's metafiles. */
export function writeNotices(root: string, metafiles: readonly BundledFiles[], file: string): void {
  writeFileSync(file, noticesOf(root, metafiles))
}

export function noticesOf(root: string, metafiles: readonly BundledFiles[]): string {
  const directories = new Set<string>()
  for (const input of metafiles.flatMap((metafile) => Object.keys(metafile.inputs))) {
    // A package may be nested in another package's node_modules.
    const match = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)
    if (match) directories.add(resolve(root, match[0]))
  }
  const notices = [...new Set([...directories].map((each) => noticeOf(root, each)))].sort()
  return notices.join(`\n${'-'.repeat(72)}\n\n`)
}

function noticeOf(root: string, directory: string): string {
  const { name, version } = readManifest(directory)
  // Some packages are published without a licence file.
  const copy = `scripts/build/licenses/${name.replace('@', '').replace('/', '-')}.txt`
  const candidates = [...LICENCE_FILES.map((file) => join(directory, file)), join(root, copy)]
  const file = candidates.find(existsSync)
  if (!file) throw new Error(`${name} has no licence file. Add its copyright notice to ${copy}`)
  return `${name} ${version}\n\n${readFileSync(file, 'utf8').trim()}\n`
}
