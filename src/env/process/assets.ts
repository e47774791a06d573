import fs from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { moduleBase } from './runtime-require.ts'

/**
 * Reads a text file that the build put in `dist` or in the single executable.
 *
 * @returns undefined if it is missing, as in a user's bundle
 */
export function readAsset(name: string): string | undefined {
  if (moduleBase === process.execPath) {
    const sea = createRequire(moduleBase)('node:sea') as typeof import('node:sea')
    return sea.getAsset(name, 'utf8')
  }
  const folder = dirname(moduleBase.startsWith('file:') ? fileURLToPath(moduleBase) : moduleBase)
  // The code is in `dist` or in one of its subfolders.
  const path = [join(folder, name), join(folder, '..', name)].find(fs.existsSync)
  return path && fs.readFileSync(path, 'utf8')
}
