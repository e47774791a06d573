import {
  OffsetFetchRequest,
  OffsetFetchResponse,
} from '../../../../src/protocol/schema/offset-fetch.ts'
import type { Client } from '../../../support/cluster/client.ts'
import { Coordinator, KeyType } from '../../../support/cluster/coordinator.ts'

/** Returns an action that fetches all offsets of a group. `OffsetModel` checks the response. */
export function offsetFetcher(client: Client, groupId: string): () => Promise<unknown> {
  const coordinator = new Coordinator(client, KeyType.GROUP, groupId)
  let topics: OffsetFetchRequest['groups'][number]['topics'] = null
  return async () => {
    const groups = [{ groupId, topics: client.pick([null, topics]) }]
    const response = await coordinator.request(
      OffsetFetchRequest,
      OffsetFetchResponse,
      { groups, requireStable: client.random.int(4) > 0 },
      (each) => each.groups[0]?.errorCode,
    )
    const topic = response?.groups[0]?.topics[0]
    if (topic === undefined) return
    const partitionIndexes = topic.partitions.map(({ partitionIndex }) => partitionIndex)
    topics = [{ name: topic.name, topicId: topic.topicId, partitionIndexes }]
  }
}
