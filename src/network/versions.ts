import { NO_VERSIONS, type Versions } from '../protocol/codec/index.ts'
import type { Handler, ListedApi } from './handler.ts'

/**
 * Returns the versions of an API that are served. The schema may define more than Kafka 4.4 advertises.
 *
 * @param legacyVersions also serve the older versions that Kafka 3.9 supports
 */
export function servedVersions(
  { request }: Pick<Handler, 'request'>,
  legacyVersions = false,
): Versions {
  const { versions, advertised, legacy } = request
  return {
    min:
      legacyVersions && legacy !== NO_VERSIONS
        ? legacy.min
        : Math.max(versions.min, advertised.min),
    max: Math.min(versions.max, advertised.max),
  }
}

/**
 * Returns the ApiVersions entries of the handlers, sorted by key, with the ranges that Kafka advertises. With
 * `legacyVersions`, the ranges include the older versions that Kafka 3.9 supports.
 */
export function listedApis(handlers: readonly Handler[], legacyVersions = false): ListedApi[] {
  return handlers
    .map((each) => ({
      apiKey: each.request.key,
      minVersion: legacyVersions ? servedVersions(each, true).min : each.request.advertised.min,
      maxVersion: each.request.advertised.max,
    }))
    .sort((a, b) => a.apiKey - b.apiKey)
}
