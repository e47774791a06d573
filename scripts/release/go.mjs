import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { zip } from './zip.mjs'

/** Builds the archive of the Go module and returns its path. */
export function makeGoArchive({ root, version, out }) {
  const folder = join(root, 'kits/go')
  // The tests need files outside of the module.
  const names = readdirSync(folder).filter((name) => !name.endsWith('_test.go'))
  const files = names.map((name) => ({
    name,
    content: readFileSync(join(folder, name)),
  }))
  const path = join(out, `samsa-go-${version}.zip`)
  writeFileSync(
    path,
    zip([...files, { name: 'LICENSE', content: readFileSync(join(root, 'LICENSE')) }]),
  )
  return path
}
