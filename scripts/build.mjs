// Builds dist/, unless it is current. npm also runs this for `npm ci`, `npm pack` and `npx samsa`.
import './build/exit-on-old-node.mjs'
import { join } from 'node:path'

// Old Node cannot load TypeScript, so a static import would fail before the check runs.
const { buildIfChanged, productInputs } = await import('./build/if-changed.ts')
const { buildPackage } = await import('./build/package.ts')

const root = join(import.meta.dirname, '..')

await buildIfChanged(join(root, 'dist'), productInputs(root), (folder) =>
  buildPackage(root, folder),
)
