/** The node ids that a pending reassignment adds and removes. The partition's replicas include both. */
export interface ReplicaChanges {
  readonly addingReplicas: readonly number[]
  readonly removingReplicas: readonly number[]
}

export interface ReplicaSet extends ReplicaChanges {
  readonly replicas: readonly unknown[]
  readonly inSync: readonly number[]
}

export const replicaChanges = (source: ReplicaChanges | undefined): ReplicaChanges => ({
  addingReplicas: source?.addingReplicas ?? [],
  removingReplicas: source?.removingReplicas ?? [],
})

/** As in Kafka, an adding replica counts only when its reassignment has completed. */
export const replicationFactor = (set: Omit<ReplicaSet, 'inSync'>): number =>
  set.replicas.length - set.addingReplicas.length

export const isUnderReplicated = (set: ReplicaSet): boolean =>
  set.inSync.length < replicationFactor(set)

export const isBelowMinIsr = (set: ReplicaSet & { readonly minIsr: number | undefined }): boolean =>
  set.inSync.length < Math.min(set.minIsr ?? 0, set.replicas.length)
