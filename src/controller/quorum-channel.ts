import { sendEnveloped } from '../client/envelope.ts'
import { LATEST_VERSION } from '../client/node-client.ts'
import { NodeClients } from '../client/node-clients.ts'
import type { SocketTransport, SocketTransportOptions } from '../client/socket-transport.ts'
import { type NetworkAddress, NetworkError } from '../env/net/network.ts'
import type { MetadataPublisher } from '../metadata/loader.ts'
import type { MetadataProgress } from '../metadata/metadata-progress.ts'
import { ApiKey } from '../protocol/api-keys.ts'
import { apis } from '../protocol/apis.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { METADATA_TOPIC } from '../protocol/metadata-topic.ts'
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../protocol/schema/describe-quorum.ts'
import { type LeaderAndEpoch, NO_LEADER } from '../raft/client.ts'
import { Mutex } from '../util/mutex.ts'
import type {
  ControllerApi,
  ControllerChannel,
  ControllerRequest,
  ControllerRequestContext,
  ControllerResponse,
} from './channel.ts'
import { throttleAtLeast } from './quotas/client-mutations.ts'

export interface QuorumChannelOptions extends SocketTransportOptions {
  /** This node's replica of the metadata log, which knows the current leader. */
  readonly raft: {
    readonly nodeId: number
    readonly leaderAndEpoch: LeaderAndEpoch
    addressOf(nodeId: number): NetworkAddress | undefined
  }
  /** This node's progress in replaying the metadata log. */
  readonly progress: MetadataProgress
  /** This node's controller, if it has one. */
  readonly local?: ControllerChannel
}

const METADATA_LOG = { topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }
/** Maximum time that a response waits for this node's metadata to catch up with it. */
const CATCH_UP_MS = 1000

type Channel = 'heartbeat' | 'alter-partition' | 'directory-assignments' | 'forwarding'

/** Other requests use `forwarding`. The controller responds in order, so each channel has its own connection. */
const CHANNELS: Partial<Record<ControllerApi, Channel>> = {
  BrokerRegistration: 'heartbeat',
  BrokerHeartbeat: 'heartbeat',
  AlterPartition: 'alter-partition',
  AssignReplicasToDirs: 'directory-assignments',
}

/**
 * Routes requests to the active controller (Kafka's `NodeToControllerChannelManager`). Each channel has one request in
 * flight, so a timeout covers no time in the queue, and leaves the outcome of only that request unknown.
 */
export class QuorumChannel implements ControllerChannel, MetadataPublisher {
  isClosed = false
  readonly #options: QuorumChannelOptions
  readonly #clients: NodeClients
  /** A client connection waits for one request at a time, so the connection limits bound these queues. */
  readonly #queues: Record<Channel, Mutex> = {
    heartbeat: new Mutex(),
    'alter-partition': new Mutex(),
    'directory-assignments': new Mutex(),
    forwarding: new Mutex(),
  }

  constructor(options: QuorumChannelOptions) {
    this.#options = options
    this.#clients = new NodeClients(options)
  }

  async request<A extends ControllerApi>(
    api: A,
    version: number,
    request: ControllerRequest<A>,
    context: ControllerRequestContext,
  ): Promise<ControllerResponse<A>> {
    const { raft, local } = this.#options
    const isLocal = raft.leaderAndEpoch.leaderId === raft.nodeId
    if (isLocal && local) return local.request(api, version, request, context)
    const channel = CHANNELS[api] ?? 'forwarding'
    const response = await this.#queues[channel].run(() =>
      this.#toLeader(channel, (node) => send(node, api, version, request, context)),
    )
    // A client is also waiting for a topic that the broker creates.
    if (context.clientAddress !== undefined || api === 'CreateTopics') await this.#catchUp()
    return response
  }

  onMetadataUpdate(): void {}

  /**
   * Abandons requests to a former leader. It may be partitioned away, and the new leader would
   * fence a broker whose heartbeat is stuck there.
   */
  onControllerChange({ leaderId }: LeaderAndEpoch): void {
    if (leaderId !== NO_LEADER) this.#clients.retainOnly(leaderId)
  }

  close(): void {
    this.isClosed = true
    this.#clients.close()
  }

  /** @throws KafkaError NOT_CONTROLLER if the active controller is unknown or unreachable */
  async #toLeader<T>(channel: string, exchange: (node: SocketTransport) => Promise<T>): Promise<T> {
    const { raft } = this.#options
    const { leaderId } = raft.leaderAndEpoch
    const address = raft.addressOf(leaderId)
    if (address === undefined) throw notController('No active controller is known.')
    const node = this.#clients.to(leaderId, address, channel)
    // Another controller may become leader long before this one is reachable again. The requests that have waited
    // behind a failed one end here too, without having been sent.
    if (node.isBackingOff) throw notController(`Controller ${leaderId} closed the connection.`)
    try {
      return await exchange(node)
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error
      throw notController(`Controller ${leaderId} is unreachable: ${error.message}.`)
    }
  }

  /** Provides read-your-writes: clients usually query the same broker right after a change. */
  async #catchUp(): Promise<void> {
    const request = { topics: [METADATA_LOG] }
    // The decision is committed even if this second request fails.
    const quorum = await this.#toLeader('catch-up', (node) =>
      node.send(DescribeQuorumRequest, DescribeQuorumResponse, LATEST_VERSION, request),
    ).catch(() => undefined)
    const highWatermark = quorum?.topics[0]?.partitions[0]?.highWatermark ?? 0
    await this.#options.progress.reached(highWatermark, CATCH_UP_MS)
  }
}

/** Sends a request of this node, or that of a client in an Envelope. @throws KafkaError, NetworkError */
async function send<A extends ControllerApi>(
  node: SocketTransport,
  api: A,
  version: number,
  request: ControllerRequest<A>,
  context: ControllerRequestContext,
): Promise<ControllerResponse<A>> {
  const { request: requestSchema, response: responseSchema } = apis.get(ApiKey[api])!
  const { clientAddress } = context
  if (clientAddress === undefined) {
    const response = await node.send(requestSchema, responseSchema, LATEST_VERSION, request)
    return throwIfNotController(response as ControllerResponse<A>)
  }
  const client = { ...context, clientAddress }
  const response = await sendEnveloped(
    node,
    requestSchema,
    responseSchema,
    version,
    request,
    client,
  )
  throwIfNotController(response)
  throttleAtLeast(context, (response as { throttleTimeMs?: number }).throttleTimeMs ?? 0)
  return response as ControllerResponse<A>
}

/** @throws KafkaError */
function throwIfNotController<A extends object>(response: A & { errorCode?: number }): A {
  if (response.errorCode === ErrorCode.NOT_CONTROLLER) throw notController()
  return response
}

const notController = (message?: string): KafkaError =>
  new KafkaError(ErrorCode.NOT_CONTROLLER, message)
