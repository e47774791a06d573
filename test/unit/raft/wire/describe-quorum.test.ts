import { t } from '#tap'
import type { RequestContext } from '../../../../src/network/handler.ts'
import { encodeToBuffer } from '../../../../src/protocol/codec/index.ts'
import { DescribeQuorumResponse } from '../../../../src/protocol/schema/describe-quorum.ts'
import { describeQuorum } from '../../../../src/raft/wire/describe-quorum.ts'

const replica = { replicaId: 1, replicaDirectoryId: 'directory-of-000000001', logEndOffset: 5 }
const partition = {
  partitionIndex: 0,
  errorCode: 0,
  errorMessage: '',
  leaderId: 1,
  leaderEpoch: 1,
  highWatermark: 5,
  currentVoters: [replica],
  observers: [{ ...replica, replicaId: 2 }],
}
const complete = {
  errorCode: 0,
  errorMessage: '',
  nodes: [{ nodeId: 1, listeners: [] }],
  topics: [{ topicName: '__cluster_metadata', partitions: [partition] }],
} as unknown as DescribeQuorumResponse

t.test('DescribeQuorum works in every version', async (t) => {
  const handler = describeQuorum(() => complete)
  for (const apiVersion of [0, 1, 2]) {
    const response = await handler.handle({ apiVersion } as RequestContext, { topics: [] })
    t.ok(encodeToBuffer(DescribeQuorumResponse, apiVersion, response as never), `${apiVersion}`)
  }
})
