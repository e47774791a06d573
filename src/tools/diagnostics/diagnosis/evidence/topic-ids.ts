// Relates the ids of deleted topics to their names.

import { ZERO_UUID } from '../../../../protocol/codec/index.ts'
import type { MetadataResponse } from '../../../../protocol/schema/metadata.ts'
import type { ClientHistory } from '../../history/client-history.ts'
import type { ConnectionHistory } from '../../history/connection-history.ts'

/** Topic names by id. */
type Names = ReadonlyMap<string, string>

export const namesById = ({ topics }: MetadataResponse): Names =>
  new Map(topics.map(({ topicId, name }) => [topicId, name ?? topicId]))

/**
 * Returns the names of the topics that no longer exist. The broker has not seen the deletion if its data was replaced.
 * An unknown id then gets a name if only one of its client's topics can have had it.
 */
export function formerTopicNames(histories: readonly ClientHistory[], current: Names): Names {
  const deleted = new Map(histories.flatMap(({ deletedTopics }) => [...deletedTopics]))
  const connections = histories.flatMap((each) => each.connections)
  const unknown = histories
    .flatMap(({ failures }) => failures.all)
    .filter(
      ({ error, topic = '' }) =>
        error === 'UNKNOWN_TOPIC_ID' && topic !== ZERO_UUID && !deleted.has(topic),
    )
  for (const [clientId, failures] of Map.groupBy(
    unknown,
    ({ connection }) => connection.clientId,
  )) {
    const own = connections.filter((each) => each.clientId === clientId)
    const requested = requestedTopics(own)
    const names = requested.length > 1 ? unusedTopics(own, current) : requested
    const ids = [...new Set(failures.flatMap(({ topic }) => topic ?? []))]
    if (ids.length === 1 && names.length === 1) deleted.set(ids[0]!, names[0]!)
  }
  // A restored snapshot can have a deleted id, and a lagging broker rejects a new one.
  return new Map([...deleted].filter(([id]) => !current.has(id)))
}

/** Returns the names in the Metadata requests and subscriptions of a client. */
export function requestedTopics(connections: readonly ConnectionHistory[]): readonly string[] {
  const names = connections.flatMap(({ lookups: { topics, groups } }) => [
    ...topics,
    ...[...groups.values()].flatMap(({ join }) => join?.topics ?? []),
  ])
  return [...new Set(names)]
}

/** Returns the requested topics that a client has used neither by name nor by their current ids. */
export function unusedTopics(connections: readonly ConnectionHistory[], current: Names): string[] {
  const used = connections
    .flatMap(({ reads, writes }) => [...reads.map(({ topic }) => topic), ...writes.keys()])
    .map((topic) => current.get(topic) ?? topic)
  return requestedTopics(connections).filter((name) => !used.includes(name))
}
