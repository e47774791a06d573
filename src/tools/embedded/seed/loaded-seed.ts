import type { Locate, Problem } from '../../../util/key-path.ts'
import type { RecordSource } from '../../record-io/read/record-source.ts'
import type { CopiedSubject } from '../../record-io/schemas/schema-copy.ts'
import type { RecordImport } from '../../record-io/write/record-import.ts'
import type { Image } from '../image/image.ts'
import type { Seed } from './seed.ts'
import type { SeedVersions } from './subject-updates.ts'

/** A validated seed. */
export interface LoadedSeed extends Seed {
  /** The records of a data file, which are parsed again when they are written. */
  readonly records?: RecordImport
  /** Reads that data file, whose topics may have schemas. */
  readonly dataFile?: RecordSource
  /** The records, committed offsets and schemas of a clone, whose topics and groups the seed lists. */
  readonly clone?: { readonly image: Image; readonly subjects: readonly CopiedSubject[] }
  /** The content of each topic's `file`. */
  readonly files?: ReadonlyMap<string, RecordSource>
  /** The text of each topic's template. */
  readonly templates?: ReadonlyMap<string, string>
  /** Functions that return the digest of each topic's data file, or of its generator's options. */
  readonly fileDigests?: ReadonlyMap<string, () => string>
  /** Whether a start records its effects, so that later differences can be reported. */
  readonly isTracked?: boolean
  /** The versions that serialize the records, if the seed's subjects are already registered. */
  readonly schemaVersions?: SeedVersions
  /** Whether existing topics are left unchanged when this is a startup seed. */
  readonly skipsExistingTopics?: boolean
  /** Warnings from parsing the file. */
  readonly warnings?: readonly string[]
  readonly locate?: Locate
}

export type ClonedSeed = LoadedSeed & Required<Pick<LoadedSeed, 'clone'>>

export const isClone = (seed: LoadedSeed): seed is ClonedSeed => seed.clone !== undefined

/** Returns a problem's message, with the seed's file and line if it has a file. */
export const locateIn = ({ locate }: LoadedSeed, problem: Problem): string =>
  locate?.(problem) ?? problem.message

/** Tests whether a seed is a clone whose records need a schema registry. */
export const hasClonedSchemas = ({ clone }: LoadedSeed): boolean =>
  clone !== undefined && clone.subjects.length > 0

/** Enables the schema registry for a clone with schemas, unless the options decide it. */
export function withCloneRegistry<Options extends { readonly schemaRegistry?: unknown }>(
  options: Options,
  seeds: readonly LoadedSeed[],
): Options {
  const isNeeded = options.schemaRegistry === undefined && seeds.some(hasClonedSchemas)
  return isNeeded ? { ...options, schemaRegistry: true } : options
}
