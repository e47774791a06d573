import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'

const LICENCE_FILES = ['LICENSE', 'LICENSE.md', 'LICENSE.txt', 'LICENCE', 'license']

/** Writes the licences of all bundled packages, as listed in esbuild's metafiles. */
export function writeNotices(root, metafiles, file) {
  writeFileSync(file, noticesOf(root, metafiles))
}

export function noticesOf(root, metafiles) {
  const directories = new Set()
  for (const input of metafiles.flatMap((metafile) => Object.keys(metafile.inputs))) {
    // A package may be nested in another package's node_modules.
    const match = /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(input)
    if (match) directories.add(resolve(root, match[0]))
  }
  const notices = [...new Set([...directories].map((each) => noticeOf(root, each)))].sort()
  return notices.join(`\n${'-'.repeat(72)}\n\n`)
}

function noticeOf(root, directory) {
  const manifest = readFileSync(join(directory, 'package.json'), 'utf8')
  const { name, version } = JSON.parse(manifest)
  // Some packages are published without a licence file.
  const copy = `scripts/build/licenses/${name.replace('@', '').replace('/', '-')}.txt`
  const candidates = [...LICENCE_FILES.map((file) => join(directory, file)), join(root, copy)]
  const file = candidates.find(existsSync)
  if (!file) throw new Error(`${name} has no licence file. Add its copyright notice to ${copy}`)
  return `${name} ${version}\n\n${readFileSync(file, 'utf8').trim()}\n`
}
