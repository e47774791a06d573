// Builds dist/, unless it is current. npm also runs this for `npm ci`, `npm pack` and `npx samsa`.
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildIfChanged, productInputs } from './build/if-changed.mjs'
import { buildPackage } from './build/package.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))

await buildIfChanged(join(root, 'dist'), productInputs(root), (folder) =>
  buildPackage(root, folder),
)
