// Locates the prebuilt binaries of the executable: Node and the native addons.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readManifest } from '../build/manifest.ts'
import { nodePackage } from './node-binary.mjs'
import { packageOf } from './pinned-package.mjs'
import { platformOf } from './platforms.ts'

export { copyNode, nodeBinary } from './node-binary.mjs'

/** For each addon's package, the name of its platform packages without the platform. */
export const ADDONS = {
  'lz4-napi': '@antoniomuso/lz4-napi',
  snappy: '@napi-rs/snappy',
}

interface LockFile {
  readonly packages: Record<string, { readonly version: string; readonly integrity: string }>
}

/** Returns the paths of a platform's addons by asset name. Versions and checksums come from the lock file. */
export function addonAssets(platform: string): Record<string, string> {
  const lockFile = join(import.meta.dirname, '../../package-lock.json')
  const { packages }: LockFile = JSON.parse(readFileSync(lockFile, 'utf8'))
  const assets: Record<string, string> = {}
  for (const [addon, prefix] of Object.entries(ADDONS)) {
    const name = `${prefix}-${platformOf(platform).addon}`
    const locked = packages[`node_modules/${name}`]
    if (locked === undefined) throw new Error(`package-lock.json has no entry for ${name}`)
    const folder = packageOf({ ...locked, name })
    const { main } = readManifest(folder)
    if (main === undefined) throw new Error(`The package ${name} has no main file`)
    assets[`${addon}.node`] = join(folder, main)
  }
  return assets
}

/** Returns the path of Node's licence. It is the same for all platforms, but the package for Windows has none. */
export function nodeLicence(platform: string): string {
  return join(nodePackage(platform.startsWith('win32-') ? 'linux-x64' : platform), 'LICENSE')
}
