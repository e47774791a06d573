import type { NetworkAddress } from '../env/net/network.ts'
import { ANONYMOUS, type Peer } from './handler.ts'

/** A connection's addresses and sequence number. An in-process connection has a name instead of a number. */
export interface PeerConnection {
  readonly local: NetworkAddress
  readonly remote: NetworkAddress
  readonly number: number | string
}

const UNKNOWN = 'unknown'

/** Creates the state of a client that has not sent anything yet. */
export function newPeer(
  { local, remote, number }: PeerConnection,
  listener = '',
  principal = ANONYMOUS,
): Peer {
  return {
    connectionId: `${local.host}:${local.port}-${remote.host}:${remote.port}-${number}`,
    listener,
    principal,
    tokenAuthenticated: false,
    clientAddress: remote.host,
    clientPort: remote.port,
    localAddress: local.host,
    localPort: local.port,
    clientSoftwareName: UNKNOWN,
    clientSoftwareVersion: UNKNOWN,
    isPipelining: false,
    acceptsRegions: false,
    hasEnded: false,
    clientClosedMs: undefined,
    abandonedHeartbeat: undefined,
    endListeners: new Set(),
    closeListeners: new Set(),
  }
}

export const isLibrdkafka = (peer: Pick<Peer, 'clientSoftwareName'>): boolean =>
  /rdkafka|^confluent-kafka/.test(peer.clientSoftwareName)

/** Marks a peer as ended and closed, and calls each of its listeners once. */
export function endPeer(peer: Peer): void {
  peer.hasEnded = true
  for (const listeners of [peer.endListeners, peer.closeListeners]) {
    for (const listener of [...listeners]) listener()
    listeners.clear()
  }
}
