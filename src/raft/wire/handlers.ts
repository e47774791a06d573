import type { NetworkAddress } from '../../env/net/network.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import type { RaftRequest, RaftResponse } from '../core/messages.ts'
import type { VoterEndpoint } from '../voter-set.ts'
import type { QuorumApi } from './apis.ts'
import { quorumApis } from './apis.ts'

export interface QuorumHandlerOptions {
  readonly clusterId: string
  /** This node's replica. */
  readonly raft: {
    addressOf(nodeId: number): NetworkAddress | undefined
    handleRequest(request: RaftRequest, reply: (response: RaftResponse) => void): boolean
  }
  /** Receives the endpoints that a leader announces. */
  readonly onLeaderEndpoints?: (nodeId: number, endpoints: readonly VoterEndpoint[]) => void
}

interface RequestBody {
  readonly clusterId: string | null
  /** The sender's endpoints, if it is the leader. */
  readonly leaderEndpoints?: readonly VoterEndpoint[]
}

/** Creates the handlers for requests from other replicas of the metadata log. */
export function quorumHandlers(options: QuorumHandlerOptions): Handler[] {
  return Object.values(quorumApis).map((api) => createHandler(api, options))
}

function createHandler(api: QuorumApi, options: QuorumHandlerOptions): Handler {
  const { clusterId, raft, onLeaderEndpoints } = options
  return handler(api.request, api.response, {
    handle: async ({ apiVersion }, body: RequestBody) => {
      if (body.clusterId !== null && body.clusterId !== clusterId) {
        throw new KafkaError(ErrorCode.INCONSISTENT_CLUSTER_ID)
      }
      const request = api.decodeRequest(body)
      if (request === undefined) throw new KafkaError(ErrorCode.INVALID_REQUEST)
      if (request.type === 'BeginQuorumEpoch') {
        onLeaderEndpoints?.(request.leaderId, body.leaderEndpoints ?? [])
      }
      const response = await new Promise<RaftResponse>((resolve, reject) => {
        const isAccepted = raft.handleRequest(request, resolve)
        if (!isAccepted) reject(new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE))
      })
      const nodeEndpoints =
        apiVersion < api.leaderEndpointSince ? [] : leaderEndpoint(raft, response)
      return { ...api.encodeResponse(response), nodeEndpoints }
    },
    // Each response type uses one of `topics` and `responses`.
    refuse: (_, { code }) => ({ errorCode: code, topics: [], responses: [] }),
  })
}

function leaderEndpoint(raft: QuorumHandlerOptions['raft'], { leaderId }: RaftResponse) {
  const address = raft.addressOf(leaderId)
  return address ? [{ nodeId: leaderId, host: address.host, port: address.port }] : []
}
