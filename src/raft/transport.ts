import type { NetworkAddress } from '../env/net/network.ts'
import type { RaftRequest, RaftResponse } from './core/messages.ts'

/** Sends a replica's requests to its peers. */
export interface RaftTransport {
  /**
   * Sends a request to a voter. `done` is called at most once, with the response or with undefined
   * on failure. The sender applies its own timeout.
   */
  send(to: number, request: RaftRequest, done: (response: RaftResponse | undefined) => void): void
  /** Returns the address of a quorum node, if known. */
  addressOf(nodeId: number): NetworkAddress | undefined
  close(): void
}

/** The transport of a single-voter quorum, which has no peers. */
export const noTransport: RaftTransport = {
  send: (_to, _request, done) => done(undefined),
  addressOf: () => undefined,
  close: () => {},
}
