import { LATEST_VERSION } from '../../client/node-client.ts'
import type { NodeClients } from '../../client/node-clients.ts'
import { NetworkError } from '../../env/net/network.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import type { AddRaftVoterRequest } from '../../protocol/schema/add-raft-voter.ts'
import { ApiVersionsRequest, ApiVersionsResponse } from '../../protocol/schema/api-versions.ts'
import type { RemoveRaftVoterRequest } from '../../protocol/schema/remove-raft-voter.ts'
import {
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse,
} from '../../protocol/schema/update-raft-voter.ts'
import type { RaftDriver } from '../driver.ts'
import { NO_DIRECTORY_ID, type ReplicaKey, type Voter, type VoterEndpoint } from '../voter-set.ts'

const KRAFT_VERSION = 'kraft.version'
const SOFTWARE = { clientSoftwareName: 'samsa', clientSoftwareVersion: '1' }

export interface VoterChangesOptions {
  readonly clusterId: string
  readonly raft: RaftDriver
  /** The listener between voters: the first of `controller.listener.names`. */
  readonly listenerName: string
  /** Clients for reaching nodes that are not yet voters. */
  readonly clients: NodeClients
}

/** Handles the requests that add, remove and update voters on the leader (KIP-853). */
export class VoterChanges {
  readonly #options: VoterChangesOptions
  /** Whether an ApiVersions request to a new voter is in flight. */
  #isQuerying = false

  constructor(options: VoterChangesOptions) {
    this.#options = options
  }

  /**
   * Adds a caught-up replica as a voter, after querying its endpoint for its supported versions.
   *
   * @throws KafkaError with Kafka's code and message
   */
  async add({
    clusterId,
    voterId,
    voterDirectoryId,
    ...request
  }: AddRaftVoterRequest): Promise<void> {
    const { raft } = this.#options
    const key = { id: voterId, directoryId: voterDirectoryId }
    const endpoints = request.listeners
    this.#requireClusterId(clusterId)
    requireLeader(raft)
    requireKey(key, 'Add')
    const endpoint = this.#endpointOf(endpoints)
    this.#requireIdle()
    const voter = { ...key, endpoints, kraftVersionMin: 0, kraftVersionMax: 0 }
    raft.checkVoterChange({ type: 'add', voter })
    const versions = await this.#kraftVersionsOf(voter, endpoint)
    const { committed } = raft.changeVoters({ type: 'add', voter: { ...voter, ...versions } })
    if (request.ackWhenCommitted) await committed
  }

  /** @throws KafkaError with Kafka's code and message */
  async remove({ clusterId, voterId, voterDirectoryId }: RemoveRaftVoterRequest): Promise<void> {
    const { raft } = this.#options
    const key = { id: voterId, directoryId: voterDirectoryId }
    this.#requireClusterId(clusterId)
    requireLeader(raft)
    requireKey(key, 'Remove')
    this.#requireIdle()
    await raft.changeVoters({ type: 'remove', key }).committed
  }

  /**
   * Updates a voter's endpoints and supported versions, without waiting for the commit.
   *
   * @throws KafkaError with Kafka's code
   */
  update({ clusterId, currentLeaderEpoch, ...request }: UpdateRaftVoterRequest): void {
    const { raft, listenerName } = this.#options
    const { voterId: id, voterDirectoryId: directoryId, listeners: endpoints } = request
    const { minSupportedVersion: min, maxSupportedVersion: max } = request.kRaftVersionFeature
    this.#requireClusterId(clusterId)
    const { epoch } = raft.leaderAndEpoch
    if (currentLeaderEpoch < epoch) throw new KafkaError(ErrorCode.FENCED_LEADER_EPOCH)
    if (currentLeaderEpoch > epoch) throw new KafkaError(ErrorCode.UNKNOWN_LEADER_EPOCH)
    requireLeader(raft)
    const hasValidKey = id >= 0 && directoryId !== NO_DIRECTORY_ID
    const isReachable = endpoints.some(({ name }) => name === listenerName)
    if (!hasValidKey || !isReachable || min < 0 || max < min) {
      throw new KafkaError(ErrorCode.INVALID_REQUEST)
    }
    this.#requireIdle()
    const voter = { id, directoryId, endpoints, kraftVersionMin: min, kraftVersionMax: max }
    raft.changeVoters({ type: 'update', voter })
  }

  #requireClusterId(clusterId: string | null): void {
    if (clusterId === null || clusterId === this.#options.clusterId) return
    throw new KafkaError(
      ErrorCode.INCONSISTENT_CLUSTER_ID,
      `The given id "${clusterId}" doesn't match the cluster id "${this.#options.clusterId}"`,
    )
  }

  #endpointOf(endpoints: readonly VoterEndpoint[]): VoterEndpoint {
    const { listenerName } = this.#options
    const endpoint = endpoints.find(({ name }) => name === listenerName)
    if (endpoint !== undefined) return endpoint
    // Format the endpoints as Java does.
    const texts = endpoints.map(
      ({ name, host, port }) => `ListenerName(${name})=${host}/<unresolved>:${port}`,
    )
    throw new KafkaError(
      ErrorCode.INVALID_REQUEST,
      `Add voter request didn't include the endpoint (Endpoints(endpoints={${texts.join(', ')}})) ` +
        `for the default listener ListenerName(${listenerName})`,
    )
  }

  #requireIdle(): void {
    if (!this.#isQuerying) return
    throw new KafkaError(
      ErrorCode.REQUEST_TIMED_OUT,
      'Request timed out waiting for leader to handle previous voter change request',
    )
  }

  async #kraftVersionsOf(
    { id }: ReplicaKey,
    endpoint: VoterEndpoint,
  ): Promise<Pick<Voter, 'kraftVersionMin' | 'kraftVersionMax'>> {
    const { clients } = this.#options
    const client = clients.to(id, endpoint)
    this.#isQuerying = true
    try {
      const response = await client.send(
        ApiVersionsRequest,
        ApiVersionsResponse,
        LATEST_VERSION,
        SOFTWARE,
      )
      if (response.errorCode !== ErrorCode.NONE) throw apiVersionsError(response.errorCode)
      const range = response.supportedFeatures.find(({ name }) => name === KRAFT_VERSION)
      return { kraftVersionMin: range?.minVersion ?? 0, kraftVersionMax: range?.maxVersion ?? 0 }
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error
      if (error.code === 'ETIMEDOUT') throw timedOut()
      throw apiVersionsError(ErrorCode.BROKER_NOT_AVAILABLE)
    } finally {
      // Drop the client, because the request may have named any address.
      clients.remove(client)
      this.#isQuerying = false
    }
  }
}

function requireLeader({ core }: RaftDriver): void {
  // Kafka sends no message with this error.
  if (core.state.name !== 'leader') throw new KafkaError(ErrorCode.NOT_LEADER_OR_FOLLOWER, '')
}

function requireKey({ id, directoryId }: ReplicaKey, action: 'Add' | 'Remove'): void {
  if (id >= 0 && directoryId !== NO_DIRECTORY_ID) return
  const message = `${action} voter request didn't include a valid voter`
  throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
}

const timedOut = (): KafkaError =>
  new KafkaError(ErrorCode.REQUEST_TIMED_OUT, 'The request timed out.')

const apiVersionsError = (code: number): KafkaError =>
  new KafkaError(
    ErrorCode.REQUEST_TIMED_OUT,
    `Aborted add voter operation for since API_VERSIONS returned an error ${errorName(code)}`,
  )

/** Creates the UpdateRaftVoter handler. Its response names the current leader. */
export const updateRaftVoter = (raft: RaftDriver, changes: VoterChanges): Handler =>
  handler(UpdateRaftVoterRequest, UpdateRaftVoterResponse, {
    handle: (_, request) => {
      const errorCode = codeOf(() => changes.update(request))
      const { leaderId, epoch: leaderEpoch } = raft.leaderAndEpoch
      const { host, port } = raft.addressOf(leaderId) ?? { host: '', port: 0 }
      return { errorCode, currentLeader: { leaderId, leaderEpoch, host, port } }
    },
    // Do not reveal the leader to an unauthorized client.
    refuse: (_, { code }) => ({ errorCode: code, currentLeader: { host: '', port: 0 } }),
  })

function codeOf(action: () => void): ErrorCode {
  try {
    action()
    return ErrorCode.NONE
  } catch (error) {
    if (error instanceof KafkaError) return error.code
    throw error
  }
}
