import { TRANSACTION_VERSION } from '../../../metadata/features.ts'
import { CLOSE_CONNECTION, type HandlerResponse, NO_RESPONSE } from '../../../network/handler.ts'
import { ApiKey, type ApiName } from '../../../protocol/api-keys.ts'
import { NO_VERSIONS, type Versions } from '../../../protocol/codec/index.ts'
import type { ApiVersionsResponse } from '../../../protocol/schema/api-versions.ts'
import { selectedApis } from './check-spec.ts'
import type { FaultSpec } from './fault-spec.ts'
import { releaseVersions } from './release-versions.ts'

/** Restricts an API's version range. */
export type VersionCapping = (
  handler: { readonly request: { readonly key: number } },
  usual: Versions,
) => Versions

/**
 * Returns the version restriction of a fault, if it has one.
 * @throws TypeError for an unknown release
 */
export function cappingOf(spec: FaultSpec): VersionCapping | undefined {
  if (spec.kind === 'asVersion') {
    const ofRelease = releaseVersions(spec.release)
    return ({ request }, usual) => both(usual, ofRelease.get(request.key) ?? NO_VERSIONS)
  }
  if (spec.kind !== 'capVersions') return undefined
  const apis = selectedApis(spec.api)
  const cap = { min: spec.min ?? 0, max: spec.max }
  return ({ request }, usual) =>
    apis === undefined || apis.has(request.key) ? both(usual, cap) : usual
}

/** The API versions that clients use once a feature is advertised (KIP-584). */
const NEEDED_VERSIONS: Readonly<Record<string, Readonly<Partial<Record<ApiName, number>>>>> = {
  // KIP-890: producing to a partition adds it to the transaction.
  [TRANSACTION_VERSION]: { Produce: 12, EndTxn: 5, TxnOffsetCommit: 5 },
  'group.version': { ConsumerGroupHeartbeat: 0 },
}

/** Removes capped versions, and the features that need them, from an ApiVersions response. */
export function cappedVersions(
  response: HandlerResponse<unknown>,
  cappings: readonly VersionCapping[],
): HandlerResponse<unknown> {
  if (response === NO_RESPONSE || response === CLOSE_CONNECTION) return response
  const message = response as ApiVersionsResponse
  const apiKeys = message.apiKeys.flatMap((each) => {
    let versions: Versions = { min: each.minVersion, max: each.maxVersion }
    for (const capping of cappings) versions = capping({ request: { key: each.apiKey } }, versions)
    const { min, max } = versions
    return min > max ? [] : [{ ...each, minVersion: min, maxVersion: max }]
  })
  const lasts = new Map(apiKeys.map(({ apiKey, maxVersion }) => [apiKey, maxVersion]))
  const exists = ({ name }: { readonly name: string }): boolean =>
    Object.entries(NEEDED_VERSIONS[name] ?? {}).every(([api, version]) => {
      const last = lasts.get(ApiKey[api as ApiName])
      return last !== undefined && last >= version
    })
  const { supportedFeatures, finalizedFeatures } = message
  return {
    ...message,
    apiKeys,
    supportedFeatures: supportedFeatures?.filter(exists),
    finalizedFeatures: finalizedFeatures?.filter(exists),
  }
}

function both(a: Versions, b: Versions): Versions {
  return { min: Math.max(a.min, b.min), max: Math.min(a.max, b.max) }
}
