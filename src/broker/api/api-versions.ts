import { KRAFT_VERSION, METADATA_VERSION, supportedFeatures } from '../../metadata/features.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import type { ListedApi } from '../../network/handler.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ApiKey } from '../../protocol/api-keys.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import { inHashOrder, javaHashCode } from '../../protocol/java/hash.ts'
import { explained, invalidField } from '../../protocol/rejection.ts'
import { ApiVersionsRequest, ApiVersionsResponse } from '../../protocol/schema/api-versions.ts'
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts'

/** Valid client software names and versions (KIP-511). */
const SOFTWARE = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/

/** First version that may list features whose minimum level is 0 (KIP-584). */
const VERSION_WITH_LEVEL_0 = 4

const NO_NODE = -1

/** Load factor of a Java `HashMap`. */
const MAX_LOAD = 0.75

/** Lists the listener's APIs and versions, and the cluster's features. */
export const apiVersions = ({
  metadata,
  quorum,
  featuresEpoch = () => metadata.provenance.offset,
  telemetry,
  clusterId,
  nodeId,
}: {
  readonly metadata: MetadataImage
  /** Provides `kraft.version`, which is not in the metadata image. */
  readonly quorum: { readonly kraftVersion: number }
  /** Returns the epoch of the finalized features. */
  readonly featuresEpoch?: () => number
  readonly telemetry?: Pick<ClientTelemetry, 'hasSubscriptions'>
  /** The identity that clients may check (KIP-1242). As in Kafka, a controller listener has none. */
  readonly clusterId?: string
  readonly nodeId?: number
}): Handler =>
  handler(ApiVersionsRequest, ApiVersionsResponse, {
    handle: ({ apiVersion, peer, apis }, request) => {
      const { clientSoftwareName, clientSoftwareVersion } = request
      if ((request.clusterId === null) !== (request.nodeId === NO_NODE)) {
        throw explained(
          ErrorCode.INVALID_REQUEST,
          'clusterId and nodeId must both be set, or neither',
        )
      }
      if (apiVersion >= 3) {
        for (const field of ['clientSoftwareName', 'clientSoftwareVersion'] as const) {
          if (SOFTWARE.test(request[field])) continue
          const expected = 'letters and digits, with dots or hyphens between them'
          throw invalidField(ErrorCode.INVALID_REQUEST, field, expected, request[field])
        }
        peer.clientSoftwareName = clientSoftwareName
        peer.clientSoftwareVersion = clientSoftwareVersion
      }
      const isChecked = clusterId !== undefined && request.clusterId !== null
      if (isChecked && (request.clusterId !== clusterId || request.nodeId !== nodeId)) {
        throw explained(
          ErrorCode.REBOOTSTRAP_REQUIRED,
          `this is node ${nodeId} of cluster ${clusterId}, but the request is for node ${request.nodeId} of ${request.clusterId}`,
        )
      }
      return {
        errorCode: ErrorCode.NONE,
        // Without subscriptions, hide the telemetry APIs so that clients do not keep polling them.
        apiKeys: telemetry?.hasSubscriptions === false ? apis.filter(isNotTelemetry) : apis,
        supportedFeatures: inTableOrder(supportedFeatures)
          .filter(([, { min }]) => min > 0 || apiVersion >= VERSION_WITH_LEVEL_0)
          .map(([name, { min, max }]) => ({ name, minVersion: min, maxVersion: max })),
        finalizedFeaturesEpoch: featuresEpoch(),
        finalizedFeatures: inTableOrder(
          finalizedLevels(metadata.features, quorum.kraftVersion),
        ).map(([name, level]) => ({
          name,
          maxVersionLevel: level,
          minVersionLevel: level,
        })),
      }
    },
    // A client that sent an unsupported version receives the supported range (KIP-511).
    refuse: (_, { code }) => ({
      errorCode: code,
      apiKeys:
        code === ErrorCode.UNSUPPORTED_VERSION
          ? [
              {
                apiKey: ApiKey.ApiVersions,
                minVersion: ApiVersionsRequest.versions.min,
                maxVersion: ApiVersionsRequest.versions.max,
              },
            ]
          : [],
    }),
  })

const isNotTelemetry = ({ apiKey }: ListedApi): boolean =>
  apiKey !== ApiKey.GetTelemetrySubscriptions && apiKey !== ApiKey.PushTelemetry

/**
 * Kafka adds `metadata.version` to a copy of the other features, then `kraft.version` unless it is
 * 0 (`KRaftMetadataCache.features`).
 */
function finalizedLevels(
  features: ReadonlyMap<string, number>,
  kraftVersion: number,
): Map<string, number> {
  const levels = new Map(
    [...features].sort(
      ([a], [b]) => Number(a === METADATA_VERSION) - Number(b === METADATA_VERSION),
    ),
  )
  if (kraftVersion > 0) levels.set(KRAFT_VERSION, kraftVersion)
  return levels
}

/** Kafka returns features in the iteration order of its hash table. */
function inTableOrder<V>(features: ReadonlyMap<string, V>): [string, V][] {
  let buckets = 1
  while (buckets * MAX_LOAD < features.size) buckets *= 2
  return inHashOrder(features, ([name]) => javaHashCode(name), buckets)
}
