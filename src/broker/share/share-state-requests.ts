import type { ShareCoordinator } from '../../coordinator/share/share-coordinator.ts'
import { errorText, type KafkaError } from '../../protocol/errors.ts'
import type { Authorizer } from '../../security/authorizer.ts'

/** The dependencies of the share group state APIs. */
export interface ShareStateServices {
  readonly shareStates: ShareCoordinator
  readonly authorizer: Authorizer
}

interface ShareStateRequest {
  readonly topics: readonly {
    readonly topicId: string
    readonly partitions: readonly { readonly partition: number }[]
  }[]
}

/**
 * Builds a response with the same error for every partition.
 *
 * @param defaults the other fields of each partition result
 */
export function errorForEachPartition<R extends object>(
  { topics }: ShareStateRequest,
  { code }: KafkaError,
  defaults: R,
) {
  const refused = { errorCode: code, errorMessage: errorText(code), ...defaults }
  return {
    results: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => ({ partition, ...refused })),
    })),
  }
}
