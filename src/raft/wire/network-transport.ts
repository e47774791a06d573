import { LATEST_VERSION } from '../../client/node-client.ts'
import { NodeClients } from '../../client/node-clients.ts'
import type { SocketTransportOptions } from '../../client/socket-transport.ts'
import type { Logger } from '../../env/logger.ts'
import { addressText } from '../../env/net/address-text.ts'
import { type NetworkAddress, NetworkError } from '../../env/net/network.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'
import { NO_LEADER } from '../client.ts'
import type { RaftRequest, RaftResponse } from '../core/messages.ts'
import type { RaftTransport } from '../transport.ts'
import type { VoterEndpoint } from '../voter-set.ts'
import { quorumApis } from './apis.ts'
import {
  EndpointResolver,
  type EndpointResolverOptions,
  type NodeEndpoint,
} from './endpoint-resolver.ts'

/** Short, as in Kafka's `KafkaRaftManager`, so that a restarted voter is reconnected quickly. */
const RECONNECT_BACKOFF_MAX_MS = 500
/** Delay before warning about an unreachable peer, since nodes rarely start simultaneously. */
const UNREACHABLE_WARNING_MS = 5000
/** Hints for the errors whose names do not suggest a fix. */
const REMEDIES: Readonly<Record<number, string>> = {
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED]: ': add this node to super.users on that voter',
  [ErrorCode.UNKNOWN_SERVER_ERROR]: ': see the log of that voter for the cause',
  [ErrorCode.INCONSISTENT_CLUSTER_ID]:
    ": this node's directory was formatted with a different --cluster-id than that voter's",
}

export interface NetworkTransportOptions extends SocketTransportOptions, EndpointResolverOptions {
  readonly clusterId: string
  readonly logger: Logger
}

interface ResponseBody {
  readonly errorCode: number
  readonly nodeEndpoints?: readonly NodeEndpoint[]
}

const isUnsupported = (error: unknown): boolean =>
  error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION

/** Synthesizes the Vote response that makes the core fall back from a pre-vote to a vote. */
const unsupported = (request: RaftRequest): RaftResponse | undefined =>
  request.type === 'Vote'
    ? {
        type: 'Vote',
        error: ErrorCode.UNSUPPORTED_VERSION,
        leaderId: NO_LEADER,
        epoch: request.epoch,
        granted: false,
      }
    : undefined

/** Sends Raft requests to the controller listeners of the other voters. */
export class NetworkTransport implements RaftTransport {
  readonly #options: NetworkTransportOptions
  readonly #clients: NodeClients
  readonly #endpoints: EndpointResolver
  /** The last top-level error code from each voter, by node id. */
  readonly #lastErrors = new Map<number, number>()
  #isReportedAsLeader = false
  /** The time of each voter's first unanswered request, by node id. Infinity once logged. */
  readonly #unreachableSinceMs = new Map<number, number>()

  constructor(options: NetworkTransportOptions) {
    this.#options = options
    this.#endpoints = new EndpointResolver(options)
    this.#clients = new NodeClients({ reconnectBackoffMaxMs: RECONNECT_BACKOFF_MAX_MS, ...options })
  }

  send(to: number, request: RaftRequest, done: (response: RaftResponse | undefined) => void): void {
    void this.#request(to, request)
      .catch((error: unknown) => {
        this.#options.logger.debug(
          { err: error, to, api: request.type },
          'request to a voter failed',
        )
        if (error instanceof NetworkError) this.#warnIfUnreachable(to, error)
        return isUnsupported(error) ? unsupported(request) : undefined
      })
      .then(done)
  }

  addressOf(id: number): NetworkAddress | undefined {
    return this.#endpoints.addressOf(id)
  }

  /** Records the endpoints that a leader has announced. */
  onLeaderEndpoints(nodeId: number, endpoints: readonly VoterEndpoint[]): void {
    this.#endpoints.onLeaderEndpoints(nodeId, endpoints)
  }

  /** Whether the last response to this node's fetches named this node itself as the leader. */
  get isReportedAsLeader(): boolean {
    return this.#isReportedAsLeader
  }

  close(): void {
    this.#clients.close()
  }

  async #request(to: number, request: RaftRequest): Promise<RaftResponse | undefined> {
    const address = this.addressOf(to)
    if (address === undefined) return undefined
    const api = quorumApis[request.type]
    const message = api.messageFor?.(request) ?? api.request
    const { clusterId } = this.#options
    const body = { clusterId, ...api.encodeRequest(request, this.#endpoints.own) }
    const client = this.#clients.to(to, address)
    // Fail fast, so that the core can try another peer.
    if (request.type === 'Fetch' && client.isBackingOff) return undefined
    const reply: ResponseBody = await client.send(message, api.response, LATEST_VERSION, body)
    this.#unreachableSinceMs.delete(to)
    this.#warnIfRejected(to, reply.errorCode)
    const [leader] = reply.nodeEndpoints ?? []
    if (leader !== undefined) this.#endpoints.setLeaderEndpoint(leader)
    if (reply.errorCode !== ErrorCode.NONE) return undefined
    const response = api.decodeResponse(reply)
    if (response?.type === 'Fetch') {
      this.#isReportedAsLeader = response.leaderId === this.#options.nodeId
    }
    return response
  }

  /** Returns the log fields for a peer, omitting a bootstrap server's placeholder id. */
  #logFields(to: number): { readonly to?: number; readonly address?: string } {
    const address = this.addressOf(to)
    return { ...(to >= 0 && { to }), ...(address && { address: addressText(address) }) }
  }

  /** Warns only once, because the request is retried continuously. */
  #warnIfUnreachable(to: number, error: NetworkError): void {
    const { clock, logger } = this.#options
    const sinceMs = this.#unreachableSinceMs.get(to) ?? clock.monotonicMs()
    const isOverdue = clock.monotonicMs() - sinceMs >= UNREACHABLE_WARNING_MS
    this.#unreachableSinceMs.set(to, isOverdue ? Number.POSITIVE_INFINITY : sinceMs)
    if (!isOverdue) return
    logger.warn({ ...this.#logFields(to), reason: error.message }, 'controller is unreachable')
  }

  /** Warns once per error, because even a voter of another cluster is retried continuously. */
  #warnIfRejected(to: number, code: number): void {
    if (code === (this.#lastErrors.get(to) ?? ErrorCode.NONE)) return
    this.#lastErrors.set(to, code)
    if (code === ErrorCode.NONE || code === ErrorCode.BROKER_NOT_AVAILABLE) return
    this.#options.logger.warn(
      { ...this.#logFields(to), reason: `${errorName(code)}${REMEDIES[code] ?? ''}` },
      'a metadata quorum voter rejected a request from this node',
    )
  }
}
