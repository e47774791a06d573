import type { NewRecord } from '../metadata/record.ts'
import { NO_LEADER, type PartitionImage, type TopicImage } from '../metadata/topic.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import type { ElectLeadersRequest, ElectLeadersResponse } from '../protocol/schema/elect-leaders.ts'
import { errorOf } from './api-error.ts'
import {
  type Decision,
  type DecisionContext,
  type PeriodicDecision,
  requireBounded,
} from './decision.ts'
import { acceptableLeader, isLeaderless, leadershipRules } from './topics/leadership.ts'
import { partitionChange } from './topics/partition-change.ts'

/** `org.apache.kafka.common.ElectionType` */
export const ElectionType = {
  /** Elects the first replica if it has all committed records. */
  PREFERRED: 0,
  /** Elects any replica of a leaderless partition, losing the records that it lacks. */
  UNCLEAN: 1,
} as const
export type ElectionType = (typeof ElectionType)[keyof typeof ElectionType]

const hasPreferredLeader = ({ leader, replicas }: PartitionImage): boolean =>
  leader === (replicas[0] ?? NO_LEADER)

/** Returns the record for an election, or undefined if no replica can be elected. */
function leaderChange(
  context: DecisionContext,
  topic: TopicImage,
  partitionId: number,
  partition: PartitionImage,
  type: ElectionType,
): NewRecord | undefined {
  const isPreferred = type === ElectionType.PREFERRED
  return partitionChange({
    topicId: topic.id,
    partitionId,
    partition,
    isr: partition.isr,
    isAcceptableLeader: acceptableLeader(context.image, partition),
    ...leadershipRules(context, topic),
    preferredElection: isPreferred,
    uncleanElection: !isPreferred,
  })
}

type TopicResult = ElectLeadersResponse['replicaElectionResults'][number]

const TYPES: readonly number[] = Object.values(ElectionType)

/**
 * Elects leaders for the requested partitions, or for all partitions (Kafka's
 * `ReplicationControlManager.electLeaders`).
 *
 * @throws KafkaError INVALID_REQUEST for an unknown election type, POLICY_VIOLATION for too many
 *   elections
 */
export function electLeaders(
  context: DecisionContext,
  { electionType, topicPartitions }: ElectLeadersRequest,
): Decision<ElectLeadersResponse> {
  if (!TYPES.includes(electionType)) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, `Unknown election type ${electionType}`)
  }
  const type = electionType as ElectionType
  const records: NewRecord[] = []
  const elect = (topic: string, partitionId: number): TopicResult['partitionResult'][number] => {
    const error = errorOf(() => records.push(electLeader(context, topic, partitionId, type)))
    return { partitionId, ...error }
  }
  const requested = topicPartitions ?? allPartitions(context)
  const results = requested.map(({ topic, partitions }): TopicResult => {
    const partitionResult = partitions.map((partitionId) => elect(topic, partitionId))
    return { topic, partitionResult }
  })
  requireBounded(records)
  const replicaElectionResults = topicPartitions === null ? results.map(withoutUnneeded) : results
  return {
    records,
    divisible: true,
    response: { errorCode: ErrorCode.NONE, replicaElectionResults },
  }
}

/** @throws KafkaError if no election is needed or no suitable leader is available */
function electLeader(
  context: DecisionContext,
  name: string,
  partitionId: number,
  type: ElectionType,
): NewRecord {
  const topic = context.image.topicsByName.get(name)
  const partition = topic?.partitions.get(partitionId)
  if (!topic || !partition) {
    throw new KafkaError(
      ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      topic ? `No such partition as ${name}-${partitionId}` : `No such topic as ${name}`,
    )
  }
  const isPreferred = type === ElectionType.PREFERRED
  if (isPreferred ? hasPreferredLeader(partition) : !isLeaderless(partition)) {
    throw new KafkaError(
      ErrorCode.ELECTION_NOT_NEEDED,
      'Leader election not needed for topic partition.',
    )
  }
  const record = leaderChange(context, topic, partitionId, partition, type)
  if (record) return record
  throw isPreferred
    ? new KafkaError(
        ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE,
        'The preferred leader was not available.',
      )
    : new KafkaError(
        ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE,
        'Eligible topic partition leaders are not available.',
      )
}

const allPartitions = ({ image }: DecisionContext) =>
  [...image.topicsByName.values()].map(({ name, partitions }) => ({
    topic: name,
    partitions: [...partitions.keys()],
  }))

/** Omits partitions that needed no election, as required when all partitions were requested. */
const withoutUnneeded = ({ topic, partitionResult }: TopicResult): TopicResult => ({
  topic,
  partitionResult: partitionResult.filter(
    ({ errorCode }) => errorCode !== ErrorCode.ELECTION_NOT_NEEDED,
  ),
})

/** Maximum number of elections per decision (Kafka's `MAX_ELECTIONS_PER_IMBALANCE`). */
export const MAX_ELECTIONS = 1000

/** Moves leadership back to preferred replicas (Kafka's `maybeBalancePartitionLeaders`). */
export function balanceLeaders(context: DecisionContext): PeriodicDecision {
  return electWhere(
    context,
    ElectionType.PREFERRED,
    (_, partition) => !hasPreferredLeader(partition),
  )
}

/**
 * Holds unclean elections for leaderless partitions whose topic allows them (Kafka's
 * `maybeElectUncleanLeaders`). This can lose records.
 */
export function electUncleanLeaders(context: DecisionContext): PeriodicDecision {
  return electWhere(
    context,
    ElectionType.UNCLEAN,
    (topic, partition) =>
      isLeaderless(partition) && leadershipRules(context, topic).uncleanElection,
  )
}

/** Checks whether a record may enable unclean elections for more partitions. */
export const allowsUncleanElections = ({ type, data }: NewRecord): boolean =>
  type === 'ConfigRecord' &&
  data.name === 'unclean.leader.election.enable' &&
  data.value !== 'false'

function electWhere(
  context: DecisionContext,
  type: ElectionType,
  isDue: (topic: TopicImage, partition: PartitionImage) => boolean,
): PeriodicDecision {
  const records: NewRecord[] = []
  for (const topic of context.image.topicsById.values()) {
    for (const [id, partition] of topic.partitions) {
      if (!isDue(topic, partition)) continue
      const record = leaderChange(context, topic, id, partition, type)
      if (record) records.push(record)
      if (records.length === MAX_ELECTIONS) return { records, isIncomplete: true }
    }
  }
  return { records, isIncomplete: false }
}
