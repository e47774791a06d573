import {
  array,
  type Infer,
  int16,
  int32,
  request,
  response,
  string,
  topicName,
} from '../codec/index.ts'

export const AlterReplicaLogDirsRequest = request('AlterReplicaLogDirs', '1-2', '2+', () => ({
  dirs: array({
    path: string,
    topics: array({
      name: topicName,
      partitions: array(int32),
    }),
  }),
}))
export type AlterReplicaLogDirsRequest = Infer<typeof AlterReplicaLogDirsRequest>

export const AlterReplicaLogDirsResponse = response('AlterReplicaLogDirs', '1-2', '2+', () => ({
  throttleTimeMs: int32.default(0),
  results: array({
    topicName: topicName,
    partitions: array({
      partitionIndex: int32,
      errorCode: int16,
    }),
  }),
}))
export type AlterReplicaLogDirsResponse = Infer<typeof AlterReplicaLogDirsResponse>
