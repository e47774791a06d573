import { readDescription } from '../../../embedded/seed/clone/clone-seed.ts'
import { hasClonedSchemas, type LoadedSeed } from '../../../embedded/seed/loaded-seed.ts'
import { diskStorage } from '../../../embedded/seed/seed-storage.ts'

/** Tests whether a seed, or the path of one, is a clone with schemas. @throws TypeError for an invalid clone */
export function needsRegistry(seed: LoadedSeed | string): boolean {
  if (typeof seed !== 'string') return hasClonedSchemas(seed)
  return diskStorage.isDirectory(seed) && readDescription(seed, diskStorage).subjects.length > 0
}
