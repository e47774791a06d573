import { partitionName } from '../../../../protocol/topic-partition.ts'
import { listText } from '../../../../util/format.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { clientName, isOpen } from '../evidence/history-view.ts'
import { isMisspelling } from '../evidence/spelling.ts'
import {
  about,
  clientSubject,
  finding,
  type Subject,
  type SubjectFinding,
} from '../rules/finding.ts'

/** The number of connections from one client id to one broker that is worth a note. */
const MANY_CONNECTIONS = 50

export function* offlinePartitions({ metadata, groups }: Evidence): Iterable<SubjectFinding> {
  const offline = new Map<string, string>()
  const affected = groups.filter(({ partitions }) => partitions.some(({ leader }) => leader < 0))
  // The metadata can still name a leader that does not respond.
  for (const each of affected.flatMap(({ partitions }) => partitions)) {
    if (each.leader < 0) offline.set(partitionName(each), partitionName(each))
  }
  for (const { name, partitions } of metadata.topics.toSorted(
    (a, b) => Number(a.isInternal) - Number(b.isInternal),
  )) {
    for (const { partitionIndex, replicaNodes } of partitions.filter(
      ({ leaderId }) => leaderId < 0,
    )) {
      const place = partitionName({ topic: name!, partition: partitionIndex })
      offline.set(place, `${place} (replicas: ${replicaNodes.join(', ')})`)
    }
  }
  if (offline.size === 0) return
  const subject: Subject = {
    kind: 'Cluster',
    name: '',
    groups: affected.map(({ groupId }) => groupId),
  }
  const text = `No leader is available for ${listText([...offline.values()])}.`
  yield about(subject, finding('no-leader', text, { see: ['cluster', 'partitions'] }))
}

/** Finds misspelled names that cause no error, because the broker has created the topic. */
export function* misspelledTopics({ topics, groups, history }: Evidence): Iterable<SubjectFinding> {
  const running = groups.filter(({ members }) => members.length > 0)
  const consumed = new Set(
    running.flatMap(({ partitions }) => partitions.map(({ topic }) => topic)),
  )
  const hasRecords = (topic: string): boolean =>
    topics.get(topic)!.some(({ highWatermark }) => highWatermark > 0)
  const isRead = (topic: string): boolean =>
    consumed.has(topic) ||
    topics
      .get(topic)!
      .some((place) => history.readersOf(place).some(({ connection }) => isOpen(connection)))
  const unread = [...topics.keys()].filter((topic) => hasRecords(topic) && !isRead(topic))
  for (const { groupId, members } of groups) {
    for (const topic of new Set(members.flatMap(({ subscription }) => subscription))) {
      if (!topics.get(topic)?.length || hasRecords(topic)) continue
      const similar = unread.find((other) => isMisspelling(topic, other))
      if (similar === undefined) continue
      const text = `Group ${groupId} subscribes to \`${topic}\`, which has never had a record. \`${similar}\` has records and no consumer.`
      yield about(
        { kind: 'Topic', name: topic, groups: [groupId] },
        finding('misspelled-topic', text, { see: ['topics', similar] }),
      )
    }
  }
}

export function* manyConnections({ history }: Evidence): Iterable<SubjectFinding> {
  const open = history.connections.filter(isOpen)
  for (const same of Map.groupBy(open, (each) => `${each.broker} ${clientName(each)}`).values()) {
    if (same.length < MANY_CONNECTIONS) continue
    const name = clientName(same[0]!)
    const text = `Client ${name} has ${same.length} open connections to broker ${same[0]!.broker}.`
    yield about(clientSubject(name), finding('many-connections', text))
  }
}
