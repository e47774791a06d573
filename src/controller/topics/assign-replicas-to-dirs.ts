import { hasOnlineDirectory } from '../../metadata/partition-record.ts'
import type { NewRecord } from '../../metadata/record.ts'
import { recordVersions } from '../../metadata/record-versions.ts'
import type { TopicImage } from '../../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type {
  AssignReplicasToDirsRequest,
  AssignReplicasToDirsResponse,
} from '../../protocol/schema/assign-replicas-to-dirs.ts'
import { toApiError } from '../api-error.ts'
import { requireBroker } from '../brokers/broker-heartbeat.ts'
import type { Decision, DecisionContext } from '../decision.ts'
import { acceptableLeader, leadershipRules } from './leadership.ts'
import { partitionChange } from './partition-change.ts'

/**
 * Records the log directory of each of a broker's replicas (KIP-858, Kafka's
 * `ReplicationControlManager.handleAssignReplicasToDirs`).
 */
export function assignReplicasToDirs(
  context: DecisionContext,
  { brokerId, brokerEpoch, directories }: AssignReplicasToDirsRequest,
): Decision<AssignReplicasToDirsResponse> {
  const respond = (errorCode: number, assigned: AssignReplicasToDirsResponse['directories']) => ({
    errorCode,
    directories: assigned,
  })
  try {
    if (recordVersions(context.image.features).partition < 1) {
      throw new KafkaError(
        ErrorCode.UNSUPPORTED_VERSION,
        'Directory assignment is not supported yet.',
      )
    }
    requireBroker(context.image, brokerId, brokerEpoch)
  } catch (error) {
    return { records: [], response: respond(toApiError(error).errorCode, []) }
  }
  const records: NewRecord[] = []
  const assigned = directories.map(({ id, topics }) => ({
    id,
    topics: topics.map(({ topicId, partitions }) => {
      const topic = context.image.topicsById.get(topicId)
      return {
        topicId,
        partitions: partitions.map(({ partitionIndex }) => ({
          partitionIndex,
          errorCode: topic
            ? assign(context, brokerId, id, topic, partitionIndex, records)
            : ErrorCode.UNKNOWN_TOPIC_ID,
        })),
      }
    }),
  }))
  return { records, divisible: true, response: respond(ErrorCode.NONE, assigned) }
}

function assign(
  context: DecisionContext,
  brokerId: number,
  directoryId: string,
  topic: TopicImage,
  partitionId: number,
  records: NewRecord[],
): ErrorCode {
  const partition = topic.partitions.get(partitionId)
  if (partition === undefined) return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const at = partition.replicas.indexOf(brokerId)
  if (at === -1) return ErrorCode.NOT_LEADER_OR_FOLLOWER
  const directories = partition.directories.with(at, directoryId)
  // A replica in a directory that has since failed loses leadership and leaves the ISR.
  const broker = context.image.brokers.get(brokerId)!
  const isOnline = hasOnlineDirectory(broker, directoryId)
  const record = partitionChange({
    topicId: topic.id,
    partitionId,
    partition,
    assignment: { ...partition, directories },
    isr: isOnline ? partition.isr : partition.isr.filter((replica) => replica !== brokerId),
    isAcceptableLeader: acceptableLeader(context.image, { ...partition, directories }),
    ...leadershipRules(context, topic),
  })
  if (record) records.push(record)
  return ErrorCode.NONE
}
