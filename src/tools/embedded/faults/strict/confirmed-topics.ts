import { PooledResponse } from '../../../../network/handler.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import { type StrictCall, topicNameOf } from './strict-call.ts'

const TOPIC_RESOURCE = 2
/** The APIs for which only a ready leader succeeds. */
export const LEADER_APIS: ReadonlySet<number> = new Set([
  ApiKey.DeleteRecords,
  ApiKey.DescribeProducers,
  ApiKey.Fetch,
  ApiKey.ListOffsets,
  ApiKey.OffsetForLeaderEpoch,
  ApiKey.Produce,
  ApiKey.ShareFetch,
])
const LOOKUP_APIS: ReadonlySet<number> = new Set([
  ApiKey.DescribeConfigs,
  ApiKey.DescribeTopicPartitions,
  ApiKey.Metadata,
  ApiKey.OffsetCommit,
])

/** A topic or a partition in the response of any of these APIs. */
interface Entry
  extends Partial<Record<'name' | 'topic' | 'topicId' | 'resourceName', string>>,
    Partial<
      Record<'errorCode' | 'resourceType' | 'partitionIndex' | 'index' | 'partition', number>
    > {
  readonly partitions?: readonly Entry[]
  readonly partitionResponses?: readonly Entry[]
}

/** Returns the topics that a response shows to exist, with the partitions that succeeded. */
export function confirmedTopics(
  call: StrictCall,
  response: unknown,
): readonly (readonly [topic: string, partitions: readonly number[]])[] {
  const { apiKey } = call.context
  if (!LEADER_APIS.has(apiKey) && !LOOKUP_APIS.has(apiKey)) return []
  const message = response instanceof PooledResponse ? response.message : response
  const { topics, responses, results } = message as Partial<Record<string, readonly Entry[]>>
  return (topics ?? responses ?? results ?? []).flatMap((entry) => {
    const {
      errorCode,
      resourceType = TOPIC_RESOURCE,
      partitions = entry.partitionResponses,
    } = entry
    const served = partitions
      ?.filter((each) => !each.errorCode)
      .map((each) => each.partitionIndex ?? each.index ?? each.partition!)
    if (errorCode || resourceType !== TOPIC_RESOURCE || served?.length === 0) return []
    return [[entry.topic || entry.resourceName || topicNameOf(call, entry), served ?? []] as const]
  })
}
