// Installs the packages that a build needs.
import './build/exit-on-old-node.mjs'

// Old Node cannot load TypeScript, so a static import would fail before the check runs.
await import('./build/install-packages.ts')
