import type { Random } from '../random.ts'

/**
 * The part of an unsynced write that survives a crash: all, none, only the new file length, or a number of
 * bytes.
 */
export type SurvivingWrite = 'all' | 'none' | 'length' | number

/** Decides which unsynced changes survive a crash. */
export interface CrashModel {
  /** Called for each write, in order. */
  write(bytes: number): SurvivingWrite
  /** Returns whether a change of the file's length survives. */
  truncate(): boolean
  /** Returns whether a creation, rename or deletion survives. */
  entry(): boolean
  /** Whether losing one change of a directory loses all later ones, as in a journaling file system. */
  readonly keepsOrder: boolean
}

/** Returns a model in which any part of the unsynced changes may survive. */
export function randomCrashModel(random: Random): CrashModel {
  return {
    write: (bytes) => {
      const fate = random.int(4)
      if (fate === 1) return random.int(bytes + 1)
      if (fate === 0) return 'all'
      return fate === 2 ? 'length' : 'none'
    },
    truncate: () => random.int(4) < 2,
    entry: () => random.int(3) !== 0,
    keepsOrder: true,
  }
}
