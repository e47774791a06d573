import type { FetchRequest } from './schema/fetch.ts'

/**
 * Returns the id of the fetching replica, which moved to `replicaState` in version 15. Negative for a
 * consumer.
 */
export function fetchingReplica({
  replicaId,
  replicaState,
}: Pick<FetchRequest, 'replicaId' | 'replicaState'>): number {
  return replicaState.replicaId >= 0 ? replicaState.replicaId : replicaId
}
