import type { BrokerServices } from '../../../broker/services.ts'
import { AcknowledgeType } from '../../../broker/share/in-flight-records.ts'
import type { SharePartition } from '../../../broker/share/share-partition.ts'
import type { Labels, PrometheusText } from './prometheus-text.ts'

/** Kafka's label values. */
const ACK_TYPES = {
  Accept: AcknowledgeType.ACCEPT,
  Release: AcknowledgeType.RELEASE,
  Reject: AcknowledgeType.REJECT,
  Renew: AcknowledgeType.RENEW,
} as const

type Services = Pick<BrokerServices, 'shares' | 'shareSessions' | 'metadata'>

/** Adds share group metrics for the partitions that this broker leads. */
export function shareMetrics(
  text: PrometheusText,
  { shares, shareSessions, metadata }: Services,
): void {
  text.metric(
    'kafka_server_sharegroupmetrics_recordacknowledgements_total',
    'counter',
    'Records that members of share groups have acknowledged',
    Object.entries(ACK_TYPES).map(([ackType, type]) => [
      { ackType },
      shares.acknowledged.get(type) ?? 0,
    ]),
  )
  const sessions = 'kafka_server_sharesessioncache'
  text.gauge(`${sessions}_sharesessionscount`, 'Sessions of share consumers', shareSessions.size)
  const count = shareSessions.partitionCount
  text.gauge(`${sessions}_sharepartitionscount`, 'Partitions in share sessions', count)
  const each = (of: (partition: SharePartition) => number) =>
    [...shares].flatMap((shared): [Labels, number][] => {
      const { groupId: group, topicId, partition } = shared.id
      const topic = metadata.topicsById.get(topicId)?.name
      return topic === undefined ? [] : [[{ group, topic, partition }, of(shared)]]
    })
  const prefix = 'kafka_server_sharepartitionmetrics'
  text.metric(
    `${prefix}_inflightmessagecount`,
    'gauge',
    'In-flight records of a share partition',
    each(({ progress }) => [...progress].reduce((sum, { length }) => sum + length, 0)),
  )
  text.metric(
    `${prefix}_inflightbatchcount`,
    'gauge',
    'In-flight batches of a share partition',
    each(({ progress }) => new Set([...progress].map(({ batch }) => batch)).size),
  )
  text.metric(
    `${prefix}_acquisitionlocktimeout_total`,
    'counter',
    'Records whose acquisition lock expired',
    each(({ expiredCount }) => expiredCount),
  )
}
