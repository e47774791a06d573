import { SocketTransport } from '../../../src/client/socket-transport.ts'
import type { Network, NetworkAddress } from '../../../src/env/net/network.ts'
import { seededRandom } from '../../../src/env/random.ts'
import type { Clock } from '../../../src/env/time/clock.ts'
import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.ts'
import { apis } from '../../../src/protocol/apis.ts'
import type { Body } from '../../support/requests/session.ts'
import { STREAMS_IMMEDIATE_ASSIGNMENT } from '../../support/requests/streams-requests.ts'

/** Node 1 leads every partition, node 2 follows it, and node 3 is the active controller. */
export const NODES = [1, 2, 3]
export const ACTIVE_CONTROLLER = 3
/** Longer than any run, in ms. */
export const FOREVER_MS = 900_000
/** Longer than Kafka's retries of a request to the share coordinator, which can take over a minute. */
const SILENCE_MS = 240_000

export type Listener = 'PLAINTEXT' | 'CONTROLLER'
export type Settings = Readonly<Record<string, string | number>>

/** Three combined nodes of samsa or Apache Kafka. */
export interface Cluster {
  readonly network: Network
  readonly clock: Clock
  /** Returns an address that a client reaches without latency. */
  address(node: number, listener: Listener): NetworkAddress
  /** Makes a node unresponsive without closing its connections. */
  pause(node: number): void
  kill(node: number): void
  /** Sets the one-way latency between the nodes. */
  setLatency(ms: number): void
}

/** Returns the properties of a node, except its directory. */
export function propertiesOf(
  node: number,
  bound: (listener: Listener) => string,
  advertised: (node: number, listener: Listener) => string,
): Settings {
  const sessions = ['consumer', 'share', 'streams'].flatMap((type) => [
    [`group.${type}.session.timeout.ms`, FOREVER_MS],
    [`group.${type}.max.session.timeout.ms`, FOREVER_MS],
  ])
  return {
    'node.id': node,
    'process.roles': 'broker,controller',
    listeners: `PLAINTEXT://${bound('PLAINTEXT')},CONTROLLER://${bound('CONTROLLER')}`,
    'advertised.listeners': `PLAINTEXT://${advertised(node, 'PLAINTEXT')}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': NODES.map((id) => `${id}@${advertised(id, 'CONTROLLER')}`).join(),
    // Only one node starts the first election.
    'controller.quorum.election.timeout.ms': node === ACTIVE_CONTROLLER ? 1000 : FOREVER_MS,
    'controller.quorum.fetch.timeout.ms': 5000,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'log.retention.ms': -1,
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
    'share.coordinator.state.topic.num.partitions': 1,
    'group.initial.rebalance.delay.ms': 0,
    ...STREAMS_IMMEDIATE_ASSIGNMENT,
    ...Object.fromEntries(sessions),
  }
}

/** One connection to a node. */
export class Connection {
  readonly #transport: SocketTransport

  constructor(cluster: Cluster, node = 1, listener: Listener = 'PLAINTEXT') {
    const { network, clock } = cluster
    this.#transport = new SocketTransport(
      { network, clock, random: seededRandom(1), clientId: 'oracle', requestTimeoutMs: SILENCE_MS },
      cluster.address(node, listener),
    )
  }

  send(api: ApiName, version: number, body: object): Promise<Body> {
    const { request, response } = apis.get(ApiKey[api])!
    return this.#transport.send(request as never, response as never, version, body)
  }

  close(): void {
    this.#transport.close()
  }
}
