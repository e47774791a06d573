import type { RequestClient } from '../../client/node-client.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { ErrorCode, KafkaError, requireNone } from '../../protocol/errors.ts'
import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from '../../protocol/schema/remove-raft-voter.ts'
import {
  UnregisterBrokerRequest,
  UnregisterBrokerResponse,
} from '../../protocol/schema/unregister-broker.ts'
import { NO_DIRECTORY_ID } from '../../raft/voter-set.ts'
import { type ClusterClient, UnreachableError } from '../cluster-client/cluster-client.ts'
import { withFailureNote } from './changes.ts'
import { describeConfigs } from './configs.ts'
import { describeQuorum } from './quorum.ts'

const ONLY_VERSION = 0
const AUTO_JOIN = 'controller.quorum.auto.join.enable'

/**
 * A node's quorum membership after its removal.
 *
 * - `configured`: still a voter, because `controller.quorum.voters` lists it
 * - `rejoining`: will become a voter again, because of `controller.quorum.auto.join.enable`
 */
export type VoterStatus = 'gone' | 'configured' | 'rejoining'

/**
 * Removes a decommissioned node from the quorum's voters and unregisters it as a broker.
 *
 * @throws KafkaError if the broker still has replicas or a request fails
 */
export async function removeBroker(brokers: ClusterClient, nodeId: number): Promise<VoterStatus> {
  const { client } = brokers
  const partitions = (await brokers.topics()).flatMap((topic) => topic.partitions)
  const left = partitions.filter(({ replicaNodes }) => replicaNodes.includes(nodeId)).length
  if (left > 0) {
    const message = `broker ${nodeId} has ${left} partitions; samsa brokers empty ${nodeId} moves them to others`
    throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
  }
  const isRejoining = await isAutoJoining(brokers, nodeId)
  // A new quorum leader returns REQUEST_TIMED_OUT immediately until earlier records are committed.
  const isRemoved = await brokers.withRetries(() => removeVoter(client, nodeId))
  const unregister = async (): Promise<void> => {
    const { errorCode, errorMessage } = await client.send(
      UnregisterBrokerRequest,
      UnregisterBrokerResponse,
      ONLY_VERSION,
      { brokerId: nodeId },
    )
    requireNone(errorCode, errorMessage)
  }
  if (!isRemoved) await unregister()
  else
    await withFailureNote(
      `node ${nodeId} is not a voter now, but its broker was not unregistered`,
      unregister,
    )
  if (!isRemoved) return 'configured'
  return isRejoining ? 'rejoining' : 'gone'
}

/** @returns false for a statically configured voter, which no request can remove */
async function removeVoter(client: RequestClient, voterId: number): Promise<boolean> {
  const { currentVoters } = (await describeQuorum(client)).quorum
  const voterDirectoryId = currentVoters.find(
    ({ replicaId }) => replicaId === voterId,
  )?.replicaDirectoryId
  if (voterDirectoryId === undefined) return true
  if (voterDirectoryId === NO_DIRECTORY_ID) return false
  const body = { clusterId: null, voterId, voterDirectoryId }
  const response = await client.send(
    RemoveRaftVoterRequest,
    RemoveRaftVoterResponse,
    ONLY_VERSION,
    body,
  )
  requireNone(response.errorCode, response.errorMessage)
  return true
}

/** Whether the node is running with auto-join enabled (KIP-1186). */
async function isAutoJoining(brokers: ClusterClient, nodeId: number): Promise<boolean> {
  const address = brokers.addresses.find((each) => each.nodeId === nodeId)
  if (address === undefined || (await brokers.probe(address)) !== undefined) return false
  try {
    const configs = await describeConfigs(
      brokers.broker(nodeId),
      ConfigResourceType.BROKER,
      `${nodeId}`,
    )
    return configs.some(({ name, value }) => name === AUTO_JOIN && value === 'true')
  } catch (error) {
    // The caller may lack permission to describe configs, or the node may be stopping.
    if (error instanceof KafkaError || error instanceof UnreachableError) return false
    throw error
  }
}
