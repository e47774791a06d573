import {
  array,
  brokerId,
  type Infer,
  int16,
  int32,
  request,
  response,
  string,
  topicName,
  uint16,
  uuid,
} from '../codec/index.ts'

export const EndQuorumEpochRequest = request('EndQuorumEpoch', '0-1', '1+', () => ({
  clusterId: string.nullable.default(null),
  topics: array({
    topicName: topicName,
    partitions: array({
      partitionIndex: int32,
      leaderId: brokerId,
      leaderEpoch: int32,
      preferredSuccessors: array(int32).in('0').ignorable,
      preferredCandidates: array({
        candidateId: brokerId,
        candidateDirectoryId: uuid,
      }).in('1+').ignorable,
    }),
  }),
  leaderEndpoints: array({
    name: string,
    host: string,
    port: uint16,
  }).in('1+').ignorable,
}))
export type EndQuorumEpochRequest = Infer<typeof EndQuorumEpochRequest>

export const EndQuorumEpochResponse = response('EndQuorumEpoch', '0-1', '1+', () => ({
  errorCode: int16,
  topics: array({
    topicName: topicName,
    partitions: array({
      partitionIndex: int32,
      errorCode: int16,
      leaderId: brokerId,
      leaderEpoch: int32,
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
export type EndQuorumEpochResponse = Infer<typeof EndQuorumEpochResponse>
