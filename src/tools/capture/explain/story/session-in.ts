import type { BrokerServices } from '../../../../broker/services.ts'
import { ZERO_UUID } from '../../../../protocol/codec/index.ts'
import { KafkaError } from '../../../../protocol/errors.ts'
import type { KnownPartition } from './fetch-sessions.ts'

/** Returns the state of a fetch session in a local broker; undefined for an unknown session. */
export function sessionIn(
  { fetchSessions, replicas }: Pick<BrokerServices, 'fetchSessions' | 'replicas'>,
  id: number,
): readonly KnownPartition[] | undefined {
  const session = fetchSessions.get(id)
  if (session === undefined) return undefined
  return [...session.partitions].map(({ topic = '', topicId, partition, fetchOffset }) => ({
    // Identify the topic as the session's requests do.
    ...(session.usesTopicIds ? { topic: '', topicId } : { topic, topicId: ZERO_UUID }),
    partition,
    fetchOffset,
    ...offsetsOf(replicas, topic, partition),
  }))
}

function offsetsOf(
  replicas: BrokerServices['replicas'],
  topic: string,
  partition: number,
): Partial<KnownPartition> {
  try {
    const { highWatermark, lastStableOffset, logStartOffset } = replicas.partition(
      topic,
      partition,
    ).log
    return { highWatermark, lastStableOffset, logStartOffset }
  } catch (error) {
    // The broker no longer hosts the partition.
    if (error instanceof KafkaError) return {}
    throw error
  }
}
