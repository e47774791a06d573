// Replaces native-addon.ts in the single executable, whose assets contain the addons. The system can load a library
// only from a file, so each is extracted on first use.
import { createHash } from 'node:crypto'
import { tmpdir } from 'node:os'
import { join, toNamespacedPath } from 'node:path'
import { getRawAsset } from 'node:sea'
import { getEnvironmentData, isMainThread, setEnvironmentData } from 'node:worker_threads'
import { createPrivateDirectory, ensurePrivateFile } from '../disk/private-file.ts'
import { CACHE_DEPTH, cacheDirectory } from './cache-directory.ts'

const LOCATIONS_KEY = 'samsa.addonLocations'

interface Location {
  readonly directory: string | undefined
  /** Maximum number of directories to create. */
  readonly depth: number
}

/** Returns the extraction directories in order of preference. */
function locations(): Location[] {
  const user = process.geteuid?.()
  if (user === undefined) {
    // Node cannot read Windows ACLs, so only the user's profile is trusted.
    const { LOCALAPPDATA } = process.env
    return [{ directory: cacheDirectory({ LOCALAPPDATA }, 'addons'), depth: CACHE_DEPTH }]
  }
  return [
    { directory: cacheDirectory(process.env, 'addons'), depth: CACHE_DEPTH },
    { directory: join(tmpdir(), `samsa-addons-${user}`), depth: 1 },
  ]
}

// Worker threads have no environment variables.
if (isMainThread) setEnvironmentData(LOCATIONS_KEY, locations())

/** Loads the addon of a package, or returns undefined if it cannot be loaded from any location. */
export function loadAddon<Addon>(name: string): Addon | undefined {
  const binary = Buffer.from(getRawAsset(`${name}.node`) as ArrayBuffer)
  // Different releases must not replace each other's files.
  const hash = createHash('sha256').update(binary).digest('hex').slice(0, 16)
  const file = `${name.split('/').at(-1)}-${hash}.node`
  for (const { directory, depth } of getEnvironmentData(LOCATIONS_KEY) as Location[]) {
    if (directory === undefined) continue
    try {
      createPrivateDirectory(directory, depth)
      const addon = { exports: {} }
      process.dlopen(addon, toNamespacedPath(ensurePrivateFile(directory, file, binary)))
      return addon.exports as Addon
    } catch {
      // The directory is read-only, full, mounted with noexec, or writable by other users.
    }
  }
  return undefined
}
