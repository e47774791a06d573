// Builds the release artifacts: `npm run release -- --help`.
import './build/exit-on-old-node.mjs'

// Old Node cannot load TypeScript, so a static import would fail before the check runs.
await import('./release/build-release.ts')
