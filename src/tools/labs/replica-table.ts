import { type Finding, table } from './finding.ts'
import type { Stage } from './stage.ts'

/** Compares the replicas of a topic's partition 0. */
export function replicaTable({ cluster }: Stage, topic: string): Finding {
  const { replicas, leader, isr, highWatermark } = cluster.topic(topic).partitions()[0]!
  return table(
    ['BROKER', 'ROLE', 'LOG END OFFSET', 'HIGH WATERMARK'],
    replicas
      .toSorted((a, b) => a - b)
      .map((id) => {
        const log = cluster.logOf(id, topic)
        if (log === undefined) return [id, 'stopped', null, null]
        if (id === leader) return [id, 'leader', log.logEndOffset, highWatermark]
        return [id, isr.includes(id) ? 'in ISR' : 'out of ISR', log.logEndOffset, null]
      }),
  )
}
