/** The direction of traffic to block: inbound, outbound or both. */
export type Isolation = 'both' | 'in' | 'out'

/** Options of `degrade`. Omit `from` and `to` to affect all links. */
export interface LinkOptions {
  /** Node id of the sender (default: any). */
  readonly from?: number
  /** Node id of the receiver (default: any). */
  readonly to?: number
  /** Added latency in ms. */
  readonly delayMs?: number
  /** Probability of packet loss, from 0 to 1. TCP retransmits a lost packet after 200 ms or more. */
  readonly loss?: number
}
