import { METADATA_VERSION } from '../../../metadata/features.ts'
import {
  defaultLevels,
  defaultVersion,
  requiredMetadataVersion,
  versionOfLevel,
} from '../../../metadata/metadata-versions.ts'
import { parseReleaseVersion } from '../storage/initial-levels.ts'

/**
 * Builds the output of `version-mapping`: the feature levels of a release.
 *
 * @throws Error with Kafka's message
 */
export function versionMapping(release: string = defaultVersion.name): readonly string[] {
  const version = parseReleaseVersion(release)
  return [
    `${METADATA_VERSION}=${version.level} (${release})`,
    ...[...defaultLevels(version)].map(([name, level]) => `${name}=${level}`),
  ]
}

/**
 * Builds the output of `feature-dependencies` for a supported level.
 *
 * @throws Error with Kafka's message for an unknown level of `metadata.version`
 */
export function dependencyLines(name: string, level: number): readonly string[] {
  if (name === METADATA_VERSION) {
    const version = versionOfLevel(level)
    if (version === undefined) throw new Error(`Unknown metadata.version ${level}`)
    return [`${name}=${level} (${version.name}) has no dependencies.`]
  }
  const needed = requiredMetadataVersion(name, level)
  if (needed === undefined) return [`${name}=${level} has no dependencies.`]
  return [`${name}=${level} requires:`, `    ${METADATA_VERSION}=${needed.level} (${needed.name})`]
}
