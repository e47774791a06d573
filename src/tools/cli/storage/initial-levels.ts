import { KRAFT_VERSION, METADATA_VERSION, supportedFeatures } from '../../../metadata/features.ts'
import {
  defaultLevels,
  defaultVersion,
  latestProduction,
  type MetadataVersion,
  metadataVersions,
  requiredMetadataVersion,
  versionOfLevel,
  versionOfText,
} from '../../../metadata/metadata-versions.ts'

const MAX_SHORT = 0x7fff
const DYNAMIC =
  'controller.quorum.voters is empty and one of the flags --standalone, --initial-controllers, or ' +
  '--no-initial-controllers is used. For dynamic controllers support, try'

export interface InitialLevels {
  readonly metadataVersion: MetadataVersion
  /** The feature levels to write, in order. */
  readonly levels: ReadonlyMap<string, number>
}

/**
 * Computes a new cluster's feature levels like `kafka-storage format`.
 *
 * @param features requested levels by feature
 * @param release the requested release
 * @param isDynamic whether the voters are stored in the metadata log instead of the configuration
 * @throws Error with Kafka's message
 */
export function initialLevels(
  features: ReadonlyMap<string, number>,
  release: MetadataVersion | undefined,
  isDynamic: boolean,
): InitialLevels {
  const requested = new Map(features)
  const metadataVersion = resolveMetadataVersion(requested.get(METADATA_VERSION), release)
  requested.delete(METADATA_VERSION)
  const known = [...supportedFeatures.keys()].filter((name) => name !== METADATA_VERSION).sort()
  for (const name of requested.keys()) {
    if (known.includes(name)) continue
    throw new Error(`Unsupported feature: ${name}. Supported features are: ${known.join(', ')}`)
  }
  requireQuorumLevel(requested.get(KRAFT_VERSION), isDynamic)
  const all = new Map([...defaultLevels(metadataVersion), ...requested])
  for (const [name, level] of all) requireLevel(name, level, metadataVersion)
  // kraft.version is stored in Raft control records.
  all.delete(KRAFT_VERSION)
  const others = [...all].filter(([, level]) => level > 0).sort(([a], [b]) => (a < b ? -1 : 1))
  return {
    metadataVersion,
    levels: new Map([[METADATA_VERSION, metadataVersion.level], ...others]),
  }
}

/** Parses `group.version=1`. @throws Error with Kafka's message */
export function parseFeatureLevel(text: string): [name: string, level: number] {
  const at = text.indexOf('=')
  const reason = `Can't parse feature=level string ${text}: `
  if (at < 0) throw new Error(`${reason}equals sign not found.`)
  const level = text.slice(at + 1).trim()
  if (!isShort(level)) throw new Error(`${reason}unable to parse ${level} as a short.`)
  return [text.slice(0, at).trim(), Number(level)]
}

/** Tests whether Java's `Short.parseShort` accepts the text. */
export const isShort = (text: string): boolean =>
  /^[+-]?\d+$/.test(text) && Number(text) <= MAX_SHORT && Number(text) >= -MAX_SHORT - 1

/** Parses `--release-version`. @throws Error with Kafka's message */
export function parseReleaseVersion(text: string, supported = metadataVersions): MetadataVersion {
  const version = versionOfText(text)
  if (version !== undefined && supported.includes(version)) return version
  const names = supported.map(({ name }) => name).join(', ')
  throw new Error(`Unknown metadata.version '${text}'. Supported metadata.version are: ${names}`)
}

function resolveMetadataVersion(
  level: number | undefined,
  release: MetadataVersion | undefined,
): MetadataVersion {
  if (level === undefined) return release ?? defaultVersion
  if (release !== undefined) {
    throw new Error(
      'Use --release-version instead of --feature metadata.version=X to avoid ambiguity.',
    )
  }
  const version = versionOfLevel(level)
  if (version === undefined) {
    const [first, last] = [metadataVersions[0]!.level, metadataVersions.at(-1)!.level]
    throw new Error(
      `No MetadataVersion with feature level ${level}. Valid feature levels are from ${first} to ${last}.`,
    )
  }
  if (version.level <= latestProduction.level) return version
  throw new Error(`metadata.version ${version.name} is not yet stable.`)
}

function requireQuorumLevel(level: number | undefined, isDynamic: boolean): void {
  if (level === undefined || level > 0 === isDynamic) return
  throw new Error(
    isDynamic
      ? `Cannot set kraft.version to 0 if ${DYNAMIC} removing the --feature flag for kraft.version.`
      : `Cannot set kraft.version to ${level} unless ${DYNAMIC} using one of --standalone, ` +
          '--initial-controllers, or --no-initial-controllers and removing controller.quorum.voters.',
  )
}

function requireLevel(name: string, level: number, version: MetadataVersion): void {
  const range = supportedFeatures.get(name)!
  if (level < range.min || level > range.max) {
    throw new Error(`No feature:${name} with feature level ${level}`)
  }
  const needed = requiredMetadataVersion(name, level)
  if (needed === undefined || needed.level <= version.level) return
  throw new Error(
    `${name} could not be set to ${level} because it depends on metadata.version level ${needed.level}`,
  )
}
