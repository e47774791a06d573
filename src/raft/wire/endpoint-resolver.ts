import type { NetworkAddress } from '../../env/net/network.ts'
import type { BootstrapServers } from '../bootstrap-servers.ts'
import { NO_DIRECTORY_ID, type VoterEndpoint, type VoterSet } from '../voter-set.ts'

export interface NodeEndpoint extends NetworkAddress {
  readonly nodeId: number
}

export interface EndpointResolverOptions {
  readonly nodeId: number
  /** This node's advertised endpoints. Empty for an observer. */
  readonly endpoints?: readonly VoterEndpoint[]
  /** Called on each lookup, because the voters and their endpoints can change. */
  readonly voters: () => VoterSet
  /** The listener between voters. Defaults to each voter's first endpoint. */
  readonly listenerName?: string
  /** The servers to contact while the voters are unknown. */
  readonly bootstrapServers?: BootstrapServers
}

/** Resolves the addresses of the metadata log's replicas. */
export class EndpointResolver {
  readonly #options: EndpointResolverOptions
  /** The last reported leader endpoint, and that node's voter endpoint at the time. */
  #leader:
    | { readonly endpoint: NodeEndpoint; readonly known: VoterEndpoint | undefined }
    | undefined

  constructor(options: EndpointResolverOptions) {
    this.#options = options
  }

  /** The endpoints that this node announces. */
  get own(): readonly VoterEndpoint[] {
    const { nodeId, endpoints, voters } = this.#options
    return endpoints ?? voters().get(nodeId)?.endpoints ?? []
  }

  /** Records a leader's announced endpoints, which may be in any order. */
  onLeaderEndpoints(nodeId: number, endpoints: readonly VoterEndpoint[]): void {
    const endpoint = this.#select(endpoints)
    if (endpoint !== undefined)
      this.setLeaderEndpoint({ nodeId, host: endpoint.host, port: endpoint.port })
  }

  /** Records the leader's address, since the leader may be missing from the local voter set. */
  setLeaderEndpoint(endpoint: NodeEndpoint): void {
    this.#leader = { endpoint, known: this.#known(endpoint.nodeId) }
  }

  /** @param id a node id or a bootstrap server's placeholder id */
  addressOf(id: number): NetworkAddress | undefined {
    const { nodeId, voters, bootstrapServers } = this.#options
    if (id === nodeId) return this.#select(this.own)
    const known = this.#known(id)
    // A statically configured voter is always reached at its configured address.
    const isConfigured = voters().get(id)?.directoryId === NO_DIRECTORY_ID
    if (isConfigured && known !== undefined) return known
    const leader = this.#leader?.endpoint.nodeId === id ? this.#leader : undefined
    // A later change in the log wins. A leader that removed itself keeps its reported address.
    if (known !== undefined && !isSame(leader?.known, known)) return known
    return leader?.endpoint ?? known ?? bootstrapServers?.get(id)
  }

  #known(id: number): VoterEndpoint | undefined {
    return this.#select(this.#options.voters().get(id)?.endpoints ?? [])
  }

  #select(endpoints: readonly VoterEndpoint[]): VoterEndpoint | undefined {
    return endpoints.find(({ name }) => name === this.#options.listenerName) ?? endpoints[0]
  }
}

const isSame = (a: VoterEndpoint | undefined, b: VoterEndpoint | undefined): boolean =>
  a?.host === b?.host && a?.port === b?.port
