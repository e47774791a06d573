// Writes the playground's static site to build/playground, or to the given directory.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { bundlePlayground } from './build/playground-site.ts'

const root = join(import.meta.dirname, '..')
const folder = resolve(process.argv[2] ?? join(root, 'build/playground'))
mkdirSync(folder, { recursive: true })
for (const [name, text] of Object.entries(await bundlePlayground(root))) {
  writeFileSync(join(folder, name), text)
}
console.log(pathToFileURL(join(folder, 'index.html')).href)
