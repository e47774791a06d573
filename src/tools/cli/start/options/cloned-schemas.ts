import { readDescription } from '../../../embedded/seed/clone/clone-seed.js'
import { hasClonedSchemas, type LoadedSeed } from '../../../embedded/seed/loaded-seed.js'
import { diskStorage } from '../../../embedded/seed/seed-storage.js'

/** Tests whether a seed, or the path of one, is a clone with schemas. @throws TypeError for an invalid clone */
export function needsRegistry(seed: LoadedSeed | string): boolean {
  if (typeof seed !== 'string') return hasClonedSchemas(seed)
  return diskStorage.isDirectory(seed) && readDescription(seed, diskStorage).subjects.length > 0
}
