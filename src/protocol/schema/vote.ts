import {
  array,
  bool,
  brokerId,
  type Infer,
  int16,
  int32,
  int64,
  request,
  response,
  string,
  topicName,
  uint16,
  uuid,
} from '../codec/index.ts'

export const VoteRequest = request('Vote', '0-2', '0+', () => ({
  clusterId: string.nullable.default(null),
  voterId: brokerId.in('1+').ignorable.default(-1),
  topics: array({
    topicName: topicName,
    partitions: array({
      partitionIndex: int32,
      replicaEpoch: int32,
      replicaId: brokerId,
      replicaDirectoryId: uuid.in('1+').ignorable,
      voterDirectoryId: uuid.in('1+').ignorable,
      lastOffsetEpoch: int32,
      lastOffset: int64,
      preVote: bool.in('2+'),
    }),
  }),
}))
export type VoteRequest = Infer<typeof VoteRequest>

export const VoteResponse = response('Vote', '0-2', '0+', () => ({
  errorCode: int16,
  topics: array({
    topicName: topicName,
    partitions: array({
      partitionIndex: int32,
      errorCode: int16,
      leaderId: brokerId,
      leaderEpoch: int32,
      voteGranted: bool,
    }),
  }),
  nodeEndpoints: array({
    nodeId: brokerId,
    host: string,
    port: uint16,
  })
    .in('1+')
    .tagged(0),
}))
export type VoteResponse = Infer<typeof VoteResponse>
