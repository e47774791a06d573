import type { Input } from '../../../src/protocol/codec/index.ts'
import { IncrementalAlterConfigsRequest } from '../../../src/protocol/schema/incremental-alter-configs.ts'
import { MetadataRequest } from '../../../src/protocol/schema/metadata.ts'
import { ShareFetchRequest } from '../../../src/protocol/schema/share-fetch.ts'
import { ShareGroupHeartbeatRequest } from '../../../src/protocol/schema/share-group-heartbeat.ts'
import { Connection } from './connection.ts'
import { waitForCoordinator } from './group-load.ts'
import type { Throughput } from './loads.ts'

const MEMBERS = 4
const GROUP_RESOURCE = 32
const ACCEPT = 1
/** The Java client's defaults (`max.poll.records`, `fetch.max.bytes`). */
const LIMITS = {
  maxWaitMs: 500,
  minBytes: 1,
  maxBytes: 50 * 1024 * 1024,
  maxRecords: 500,
  batchSize: 500,
}

type Fetched = Input<typeof ShareFetchRequest>['topics']

/** Members of one share group together acquire and accept all records of partition 0. */
export async function shareLoad(port: number, topic: string, records: number): Promise<Throughput> {
  await waitForCoordinator(port, [topic])
  const connections = await Promise.all(
    Array.from({ length: MEMBERS }, () => Connection.open(port)),
  )
  const [first] = connections
  const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }]
  await first!.call(IncrementalAlterConfigsRequest, 1, {
    resources: [{ resourceType: GROUP_RESOURCE, resourceName: topic, configs }],
    validateOnly: false,
  })
  const query = { topics: [{ name: topic }], allowAutoTopicCreation: false }
  const { topics } = await first!.call(MetadataRequest, 12, query)
  const { topicId } = topics[0]
  for (const [index, connection] of connections.entries()) {
    await join(connection, topic, `member-${index}`)
  }
  let accepted = 0
  let requests = 0
  const startedNs = process.hrtime.bigint()
  const read = async (connection: Connection, index: number): Promise<void> => {
    const member = { groupId: topic, memberId: `member-${index}`, ...LIMITS }
    let partitions: Fetched[number]['partitions'] = [
      { partitionIndex: 0, acknowledgementBatches: [] },
    ]
    for (let shareSessionEpoch = 0; accepted < records; shareSessionEpoch++) {
      const body = { ...member, shareSessionEpoch, forgottenTopicsData: [] }
      const wanted = partitions.length === 0 ? [] : [{ topicId, partitions }]
      const response = await connection.call(ShareFetchRequest, 2, { ...body, topics: wanted })
      if (response.errorCode !== 0) throw new Error(`ShareFetch: ${response.errorCode}`)
      const rejection = response.responses[0]?.partitions[0].acknowledgeErrorCode
      if (rejection) throw new Error(`The acknowledgement failed with error code ${rejection}`)
      requests++
      const acquired: { firstOffset: number; lastOffset: number }[] =
        response.responses[0]?.partitions[0].acquiredRecords ?? []
      const acknowledgementBatches = acquired.map(({ firstOffset, lastOffset }) => {
        accepted += lastOffset - firstOffset + 1
        return { firstOffset, lastOffset, acknowledgeTypes: [ACCEPT] }
      })
      partitions = acquired.length === 0 ? [] : [{ partitionIndex: 0, acknowledgementBatches }]
    }
  }
  await Promise.all(connections.map(read))
  const seconds = Number(process.hrtime.bigint() - startedNs) / 1e9
  for (const connection of connections) connection.close()
  return { requests, bytes: accepted, seconds }
}

async function join(connection: Connection, topic: string, memberId: string): Promise<void> {
  const member = { groupId: topic, memberId, rackId: null, subscribedTopicNames: [topic] }
  for (let memberEpoch = 0; ;) {
    const response = await connection.call(ShareGroupHeartbeatRequest, 1, {
      ...member,
      memberEpoch,
    })
    if (response.assignment?.topicPartitions.length > 0) return
    if (response.errorCode === 0) memberEpoch = response.memberEpoch
    await new Promise((resolve) => setTimeout(resolve, 50))
  }
}
