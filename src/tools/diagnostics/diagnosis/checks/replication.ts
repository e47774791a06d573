// Finds brokers and replicas that are missing, with admin requests only.

import { addressText } from '../../../../env/net/address-text.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, listText } from '../../../../util/format.ts'
import { ifSupported } from '../../../admin/if-supported.ts'
import { minIsrOf } from '../../../admin/inspect/min-isr.ts'
import { describeAllBrokers } from '../../../cluster-client/describe-cluster.ts'
import type { Evidence } from '../evidence/evidence.ts'
import { INJECTED_OUTAGE } from '../rules/cluster.ts'
import { about, CLUSTER, finding, type SubjectFinding } from '../rules/finding.ts'

/** One missing broker can affect every topic. The others are only counted. */
const MAX_LISTED_TOPICS = 3

export async function* downBrokers({
  brokers,
  metadata,
  outages = [],
}: Evidence): AsyncIterable<SubjectFinding> {
  for (const { text } of outages)
    yield {
      ...about(CLUSTER, finding('broker-down', text, { see: ['faults'] })),
      advice: INJECTED_OUTAGE,
    }
  const cluster = await ifSupported(describeAllBrokers(brokers.client))
  const fenced = new Map(
    cluster?.brokers.filter(({ isFenced }) => isFenced).map((each) => [each.brokerId, each]),
  )
  // Apache Kafka reports fenced brokers only since 4.0, but their replicas remain in the metadata.
  const running = new Set(metadata.brokers.map(({ nodeId }) => nodeId))
  const offline = metadata.topics
    .flatMap(({ partitions }) => partitions.flatMap(({ replicaNodes }) => replicaNodes))
    .filter((nodeId) => !running.has(nodeId))
  for (const nodeId of new Set([...fenced.keys(), ...offline])) {
    const broker = fenced.get(nodeId)
    const replicas = counted(offline.filter((each) => each === nodeId).length, 'replica')
    const text = `Broker ${nodeId}${broker ? ` at ${addressText(broker)}` : ''} is down, and has ${replicas}.`
    const found = about(CLUSTER, finding('broker-down', text, { see: ['cluster', 'partitions'] }))
    if (outages.some((each) => each.nodeId === nodeId)) yield { ...found, advice: INJECTED_OUTAGE }
    // A broker that was drained and removed stays registered.
    else yield offline.includes(nodeId) ? found : { ...found, tone: 'info' }
  }
}

export async function* partitionsBelowMinIsr({
  brokers,
  metadata,
}: Evidence): AsyncIterable<SubjectFinding> {
  const minimums = await ifSupported(minIsrOf(brokers, metadata.topics))
  const affected = metadata.topics
    .toSorted((a, b) => Number(a.isInternal) - Number(b.isInternal))
    .flatMap(({ name, partitions }) => {
      const minimum = minimums?.get(name!) ?? 0
      // The effective minimum is at most the replication factor.
      const below = partitions.filter(
        ({ leaderId, isrNodes, replicaNodes }) =>
          leaderId >= 0 && isrNodes.length < Math.min(minimum, replicaNodes.length),
      )
      return below.length === 0 ? [] : { topic: name!, minimum, below }
    })
  const total =
    affected.length > MAX_LISTED_TOPICS ? ` ${affected.length} topics are below their minimum.` : ''
  for (const { topic, minimum, below } of affected.slice(0, MAX_LISTED_TOPICS)) {
    const places = below.map(
      ({ partitionIndex: partition, isrNodes }) =>
        `${isrNodes.length} in ${partitionName({ topic, partition })}`,
    )
    const text = `\`min.insync.replicas\` is ${minimum}, but the number of in-sync replicas is ${listText(places)}.${total}`
    const configValue = String(Math.min(...below.map(({ isrNodes }) => isrNodes.length)))
    yield about(
      { kind: 'Topic', name: topic, groups: [] },
      finding('not-enough-replicas', text, { see: ['topics', topic], facts: { configValue } }),
    )
  }
}
