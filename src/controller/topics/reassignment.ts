import type { PartitionImage } from '../../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'

/** A partition's replicas, their directories and the ISR. */
export type Assignment = Pick<
  PartitionImage,
  'replicas' | 'directories' | 'removingReplicas' | 'addingReplicas' | 'isr'
>

const without = (some: readonly number[], others: readonly number[]): number[] =>
  some.filter((replica) => !others.includes(replica))

/** Checks whether a reassignment is in progress. */
export function isReassigning({
  removingReplicas,
  addingReplicas,
}: Pick<PartitionImage, 'removingReplicas' | 'addingReplicas'>): boolean {
  return removingReplicas.length > 0 || addingReplicas.length > 0
}

/**
 * Returns the initial assignment of a reassignment: the target replicas, then those to remove. If
 * it adds or removes nothing, that list carries over from an earlier reassignment.
 */
export function beginReassignment(partition: PartitionImage, target: readonly number[]) {
  const removing = without(partition.replicas, target).sort((a, b) => a - b)
  const adding = without(target, partition.replicas).sort((a, b) => a - b)
  return {
    replicas: [...target, ...removing],
    removingReplicas: removing.length > 0 ? removing : partition.removingReplicas,
    addingReplicas: adding.length > 0 ? adding : partition.addingReplicas,
  }
}

/**
 * Completes a reassignment once all added replicas are in sync, and otherwise returns it unchanged.
 * If the replication factor decreases, all remaining replicas must be in sync (Kafka's
 * `PartitionReassignmentReplicas`).
 */
export function completeReassignment(assignment: Assignment): Assignment {
  const { removingReplicas, addingReplicas } = assignment
  if (!isReassigning(assignment)) return assignment
  const stays = (replica: number): boolean => !removingReplicas.includes(replica)
  const replicas = assignment.replicas.filter(stays)
  const directories = assignment.directories.filter((_, at) => stays(assignment.replicas[at]!))
  const isr = assignment.isr.filter(stays)
  const isSmaller = addingReplicas.length < removingReplicas.length
  const needed = isSmaller ? [...addingReplicas, ...replicas] : addingReplicas
  const isComplete = isr.length > 0 && needed.every((replica) => isr.includes(replica))
  if (!isComplete) return assignment
  return { replicas, directories, isr, removingReplicas: [], addingReplicas: [] }
}

/**
 * Returns the assignment after cancelling a reassignment (Kafka's `PartitionReassignmentRevert`).
 * If only added replicas are in sync, an original replica must join the ISR, which amounts to an
 * unclean election.
 */
export function revertReassignment(partition: PartitionImage) {
  const { addingReplicas } = partition
  const replicas = without(partition.replicas, addingReplicas)
  const isr = without(partition.isr, addingReplicas)
  if (isr.length > 0) return { replicas, isr, isUnclean: false }
  const [first] = replicas
  if (first === undefined) {
    throw new KafkaError(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      'Invalid replica assignment: addingReplicas contains all replicas.',
    )
  }
  return { replicas, isr: [first], isUnclean: true }
}
