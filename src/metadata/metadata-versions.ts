import {
  KRAFT_VERSION,
  METADATA_VERSION,
  supportedFeatures,
  TRANSACTION_VERSION,
} from './features.ts'

/** The level of the first entry in `NAMES`, which lists the names of Kafka's `MetadataVersion` in order. */
const FIRST_LEVEL = 7
const NAMES = [
  '3.3-IV3',
  '3.4-IV0',
  '3.5-IV0',
  '3.5-IV1',
  '3.5-IV2',
  '3.6-IV0',
  '3.6-IV1',
  '3.6-IV2',
  '3.7-IV0',
  '3.7-IV1',
  '3.7-IV2',
  '3.7-IV3',
  '3.7-IV4',
  '3.8-IV0',
  '3.9-IV0',
  '4.0-IV0',
  '4.0-IV1',
  '4.0-IV2',
  '4.0-IV3',
  '4.1-IV0',
  '4.1-IV1',
  '4.2-IV0',
  '4.2-IV1',
  '4.3-IV0',
  '4.4-IV0',
  '4.4-IV1',
  '4.4-IV2',
  '4.5-IV0',
]

/** A level of `metadata.version`. */
export interface MetadataVersion {
  readonly level: number
  /** For example, `4.3-IV0`. */
  readonly name: string
}

/** All versions known to Apache Kafka 4.4, in ascending order. */
export const metadataVersions: readonly MetadataVersion[] = NAMES.map((name, i) => ({
  level: FIRST_LEVEL + i,
  name,
}))

/** The highest supported version. */
export const latestProduction = metadataVersions.find(
  ({ level }) => level === supportedFeatures.get(METADATA_VERSION)!.max,
)!

export const productionVersions = metadataVersions.filter(
  ({ level }) => level <= latestProduction.level,
)

export const versionOfLevel = (level: number): MetadataVersion | undefined =>
  metadataVersions[level - FIRST_LEVEL]

/**
 * Parses a version name (`4.0-IV1`), or a release (`4.0`, `4.0.2`), which selects its latest stable version.
 */
export function versionOfText(text: string): MetadataVersion | undefined {
  const key = text.split('.').slice(0, 2).join('.')
  return (
    metadataVersions.find(({ name }) => name === key) ??
    productionVersions.findLast(({ name }) => name.split('-')[0] === key)
  )
}

/** The `metadata.version` at which each feature level becomes the default, highest level first. */
const DEFAULTS: Readonly<Record<string, readonly (readonly [from: string, level: number])[]>> = {
  [KRAFT_VERSION]: [['3.9-IV0', 1]],
  [TRANSACTION_VERSION]: [['4.0-IV2', 2]],
  'group.version': [['4.0-IV0', 1]],
  'eligible.leader.replicas.version': [['4.1-IV0', 1]],
  'share.version': [
    ['4.4-IV0', 2],
    ['4.2-IV0', 1],
  ],
  'streams.version': [['4.2-IV1', 1]],
}

/** Returns the default feature levels for a `metadata.version`, in the order used by Kafka's tools. */
export const defaultLevels = ({ level }: MetadataVersion): ReadonlyMap<string, number> =>
  new Map(
    Object.entries(DEFAULTS).map(([feature, steps]) => {
      const step = steps.find(([from]) => versionOfText(from)!.level <= level)
      return [feature, step?.[1] ?? 0]
    }),
  )

/** The version of a new cluster. It is not the highest, so that Kafka 4.3 can read the data and join. */
export const defaultVersion = versionOfText('4.3')!

/** Returns the levels with which a cluster of this version starts, without `kraft.version`. */
export const bootstrapLevels = (version = defaultVersion): ReadonlyMap<string, number> => {
  const levels = defaultLevels(version)
  const others = [...levels].filter(([name, level]) => name !== KRAFT_VERSION && level > 0)
  return new Map([
    [METADATA_VERSION, version.level],
    ...others.sort(([a], [b]) => (a < b ? -1 : 1)),
  ])
}

const NEEDS: Readonly<Record<string, MetadataVersion>> = {
  'eligible.leader.replicas.version=1': versionOfText('4.0-IV1')!,
}

/** Returns the minimum `metadata.version` for a feature level, or undefined if there is none. */
export const requiredMetadataVersion = (
  feature: string,
  level: number,
): MetadataVersion | undefined => NEEDS[`${feature}=${level}`]
