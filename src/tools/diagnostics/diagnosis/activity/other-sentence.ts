// Describes a client that has neither produced, fetched nor joined a group.

import { ApiKey, apiName } from '../../../../protocol/api-keys.ts'
import { counted, listed } from '../../../../util/format.ts'
import { isAdminApi } from '../checks/error-rules.ts'
import type { ClientRun } from './client-run.ts'
import { type ActivityContext, topicsText } from './context.ts'

/** Returns the names of its successful requests, and of each connection's last one. */
export function apisOf({ connections }: ClientRun): readonly string[] {
  const keys = [...connections].flatMap((each) => [...each.succeededApiKeys, each.lastApiKey])
  return [...new Set(keys)].flatMap((key) => apiName(key) ?? [])
}

export const adminApisOf = (run: ClientRun): readonly string[] =>
  apisOf(run).filter((api) => isAdminApi(api) || api === 'OffsetCommit')

export function otherSentence(run: ClientRun, context: ActivityContext): string {
  const adminApis = adminApisOf(run)
  if (adminApis.length > 0) return `sent ${listed(adminApis)}, and neither produced nor fetched`
  const connections = [...run.connections]
  const has = (apiKey: ApiKey): boolean =>
    connections.some(({ succeededMs }) => succeededMs[apiKey] !== undefined)
  const groups = [...new Set(connections.flatMap(({ lookups }) => [...lookups.groups.keys()]))]
  const partitions = [...new Set(connections.flatMap(({ lookups }) => [...lookups.listed.keys()]))]
  const groupOffsets = connections
    .flatMap(({ lookups }) => [...lookups.groups.values()])
    .flatMap(({ offsets }) =>
      [...offsets.values()].map((each) => context.evidence.history.nameOf(each)),
    )
  const subject =
    groupOffsets.length > 0 ? `offsets for ${listed([...new Set(groupOffsets)])}` : 'coordinator'
  const requested = [
    metadataText(run, context) ?? (has(ApiKey.Metadata) && 'metadata without naming a topic'),
    has(ApiKey.InitProducerId) && 'a producer id',
    groups.length > 0 && `the ${subject} of group ${listed(groups)}`,
    partitions.length > 0 && `the offsets of ${listed(partitions)}`,
  ].filter((each) => each !== false)
  if (requested.length === 0) {
    const apis = apisOf(run)
    if (apis.length === 0) return 'connected, but completed no request'
    return `sent only ${listed(apis)}${run.isConnected ? '' : ', and disconnected'}`
  }
  const omission = omissionText(run, groups.length > 0, has(ApiKey.InitProducerId))
  return `requested ${listed(requested, requested.length)}, and ${omission}`
}

function metadataText({ connections }: ClientRun, context: ActivityContext): string | undefined {
  const all = [...connections].map(({ lookups }) => lookups)
  const topics = [...new Set(all.flatMap((each) => [...each.topics]))]
  if (topics.length === 0)
    return all.some((each) => each.hasListedAllTopics) ? 'the list of all topics' : undefined
  // A client rejects a partition that does not exist without sending a request.
  const count = topics.length === 1 ? context.evidence.topics.get(topics[0]!)?.length : undefined
  return `metadata for ${topicsText(topics, context)}${count ? ` (${counted(count, 'partition')})` : ''}`
}

function omissionText({ isConnected }: ClientRun, hasGroup: boolean, isProducer: boolean): string {
  if (hasGroup)
    return isConnected
      ? 'has neither joined nor fetched'
      : 'disconnected without joining or fetching'
  if (isProducer) return isConnected ? 'has not produced' : 'disconnected without producing'
  return isConnected
    ? 'has neither produced nor fetched'
    : 'disconnected without producing or fetching'
}
