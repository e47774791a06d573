// Builds dist/, unless it is current. npm also runs this for `npm ci`, `npm pack` and `npx samsa`.
import './build/exit-on-old-node.mjs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

// With static imports, old Node could fail to link these modules before the check runs.
const { buildIfChanged, productInputs } = await import('./build/if-changed.ts')
const { buildPackage } = await import('./build/package.ts')

const root = fileURLToPath(new URL('..', import.meta.url))

await buildIfChanged(join(root, 'dist'), productInputs(root), (folder) =>
  buildPackage(root, folder),
)
