import { isBelowMinIsr, isUnderReplicated, type ReplicaSet } from '../../replication.ts'
import { Tag } from './display.tsx'

interface ReplicationTagProps extends ReplicaSet {
  /** -1 if there is none. */
  readonly leader: number
  /** `min.insync.replicas`, if it is known. */
  readonly minIsr: number | undefined
}

/** Names a partition's most severe replication problem, or else a pending reassignment. */
export function ReplicationTag(partition: ReplicationTagProps) {
  const { leader, addingReplicas, removingReplicas } = partition
  if (leader < 0) return <Tag tone="bad">no leader</Tag>
  if (isBelowMinIsr(partition)) return <Tag tone="bad">below minimum ISR</Tag>
  if (isUnderReplicated(partition)) return <Tag tone="warn">under-replicated</Tag>
  return addingReplicas.length + removingReplicas.length > 0 ? <Tag>reassigning</Tag> : null
}
