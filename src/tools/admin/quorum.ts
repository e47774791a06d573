import type { RequestClient } from '../../client/node-client.ts'
import { type Clock, withTimeout } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError, requireNone } from '../../protocol/errors.ts'
import { METADATA_TOPIC } from '../../protocol/metadata-topic.ts'
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../../protocol/schema/describe-quorum.ts'
import { AclOperation } from '../../security/authorizer.ts'
import { describeCluster } from '../cluster-client/describe-cluster.ts'

/** The first version with replica directory ids and voter endpoints. */
const DESCRIBE_QUORUM_VERSION = 2
/** Longer than an election with Kafka's default timeouts. */
const QUORUM_TIMEOUT_MS = 5000

export type Quorum = DescribeQuorumResponse['topics'][number]['partitions'][number]

export interface DescribedQuorum {
  readonly quorum: Quorum
  /** The voters' endpoints. */
  readonly nodes: DescribeQuorumResponse['nodes']
}

/**
 * Returns the replicas of the metadata log and their progress.
 *
 * @throws KafkaError
 */
export async function describeQuorum(client: RequestClient): Promise<DescribedQuorum> {
  const response = await client.send(
    DescribeQuorumRequest,
    DescribeQuorumResponse,
    DESCRIBE_QUORUM_VERSION,
    { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] },
  )
  requireNone(response.errorCode, response.errorMessage)
  const quorum = response.topics[0]?.partitions[0]
  if (quorum === undefined) throw new KafkaError(ErrorCode.UNKNOWN_SERVER_ERROR)
  requireNone(quorum.errorCode, quorum.errorMessage)
  return { quorum, nodes: response.nodes }
}

/**
 * Returns whether no broker reaches an active controller. No error code says so: a broker holds a forwarded
 * request until there is one. The result is false if that is unknown.
 *
 * @param clients one per broker, whose connections stay blocked after a timeout
 */
export async function isQuorumLost(
  clients: readonly RequestClient[],
  clock: Clock,
): Promise<boolean> {
  let hasTimedOut = false
  const giveUp = (): never => {
    throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT)
  }
  /** Resolves if the controller responds. */
  const probe = async (client: RequestClient): Promise<void> => {
    // The broker responds to this itself, so a slow broker is not taken for a lost quorum.
    const local = describeCluster(client, { includeOperations: true })
    const cluster = await withTimeout(clock, QUORUM_TIMEOUT_MS, local, giveUp)
    // A denied request would appear as a missing ACL in a later diagnosis.
    if ((cluster.clusterAuthorizedOperations & (1 << AclOperation.DESCRIBE)) === 0) giveUp()
    await withTimeout(clock, QUORUM_TIMEOUT_MS, describeQuorum(client), () => {
      hasTimedOut = true
      return giveUp()
    })
  }
  return Promise.any(clients.map(probe)).then(
    () => false,
    () => hasTimedOut,
  )
}

export const LOST_QUORUM_TEXT = `no broker got a response from an active controller within ${QUORUM_TIMEOUT_MS / 1000} s`
