import type { MutationQuota, Mutations } from '../../security/quota/mutation-quota.ts'
import type { ControllerApi, ControllerRequestContext } from '../channel.ts'

/** The first API versions in which a request may be rejected for exceeding the quota (KIP-599). */
const STRICT_SINCE: { readonly [A in ControllerApi]?: number } = {
  CreateTopics: 6,
  CreatePartitions: 3,
  DeleteTopics: 5,
}

/**
 * Returns the partition mutation quota for a request.
 *
 * @param version the request's API version
 * @returns undefined if no quota applies
 */
export function mutationsOf(
  quota: MutationQuota | undefined,
  client: ControllerRequestContext,
  api: ControllerApi,
  version: number,
): Mutations | undefined {
  const since = STRICT_SINCE[api]
  if (quota === undefined || since === undefined) return undefined
  return quota.of(client, version >= since)
}

/** Raises the client's throttle time to at least `ms`. */
export function throttleAtLeast(client: ControllerRequestContext, ms: number): void {
  if (ms > (client.throttleTimeMs ?? 0)) client.throttleTimeMs = ms
}
