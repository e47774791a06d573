import type { Finding } from './format.ts'
import type { CompatibilityLevel } from './model.ts'

/** The result for the consumers of one direction. */
export interface Reading {
  /** Whether they can read every record, and get its values. */
  readonly canRead: boolean
  /** Whether a registry accepts the change at a level that checks this direction. */
  readonly isAccepted: boolean
  readonly findings: readonly Finding[]
  /** The registry's reasons, if it rejects the change. */
  readonly violations: readonly string[]
}

export interface Comparison {
  /** The name of the old schema. */
  readonly old: string
  readonly version?: number | undefined
  /** New consumers read old records. */
  readonly backward: Reading
  /** Running consumers read new records. */
  readonly forward: Reading
}

export interface Review {
  /** The name of the new schema. */
  readonly new: string
  readonly level: CompatibilityLevel
  /** Whether the consumers that the level protects can read every record. */
  readonly isSafe: boolean
  /** Whether a registry accepts the change at that level. */
  readonly isCompatible: boolean
  /** The latest version comes first. */
  readonly comparisons: readonly Comparison[]
  /** Present if another registry has decided against these comparisons. It has the registry's reasons. */
  readonly registryMessages?: readonly string[]
}

/** Returns the directions that a level checks. */
export function directionsOf(level: CompatibilityLevel): readonly ('backward' | 'forward')[] {
  if (level.startsWith('FULL')) return ['backward', 'forward']
  if (level === 'NONE') return []
  return level.startsWith('BACKWARD') ? ['backward'] : ['forward']
}

export const isSafeAt = (comparison: Comparison, level: CompatibilityLevel): boolean =>
  directionsOf(level).every((direction) => comparison[direction].canRead)

export const passes = (comparison: Comparison, level: CompatibilityLevel): boolean =>
  directionsOf(level).every((direction) => comparison[direction].isAccepted)
