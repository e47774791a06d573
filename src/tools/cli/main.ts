// The entry point of the single executable, and of a run from source. The npm package starts at `launcher.ts`.
import { createRequire } from 'node:module'
import { brotliDecompressSync } from 'node:zlib'
import { mapStackTraces } from '../../env/process/stack-traces.ts'
import { runCommand } from './command.ts'

// `scripts/release/launcher.cjs` names the script, and `executable.ts` embeds its source map.
mapStackTraces('samsa.js', () => {
  const sea = createRequire(process.execPath)('node:sea') as typeof import('node:sea')
  return brotliDecompressSync(sea.getAsset('command.js.map.br')).toString()
})
runCommand(process.argv.slice(2))
