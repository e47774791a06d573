import type { NodeClient } from '../../client/node-client.ts'
import { preciseNow, systemClock } from '../../env/time/clock.ts'
import type { FrameListener } from '../../network/frame-listener.ts'
import { Capture } from './capture.ts'
import type { Exchange } from './exchange.ts'

/** Maximum bytes shown of the request and of the response. */
const MAX_SHOWN_BYTES = 4 * 1024 * 1024

export interface SendOptions {
  /** The target broker id. Defaults to any broker. */
  readonly broker?: number | undefined
  /** Aborted when the caller no longer wants the response. */
  readonly signal: AbortSignal
}

/**
 * Returns the client of a broker that the console belongs to. The console can reach no other node.
 *
 * @param nodeId undefined selects any broker
 * @throws KafkaError BROKER_NOT_AVAILABLE
 */
export type BrokerFinder = (nodeId: number | undefined) => Promise<{
  readonly nodeId: number | undefined
  readonly client: Pick<NodeClient, 'sendFrame'>
}>

/**
 * Sends a request and returns the resulting exchange.
 * @param capture also records the exchange
 */
export async function sendAndCapture(
  findBroker: BrokerFinder,
  capture: Capture,
  frame: Buffer,
  options: SendOptions,
): Promise<Exchange> {
  const limits = { maxFrameBytes: MAX_SHOWN_BYTES }
  const own = new Capture({ clock: systemClock, nowMs: preciseNow(), limits })
  const { nodeId, client } = await findBroker(options.broker)
  const listener = both(own.listener(nodeId, true), capture.listener(nodeId, true))
  await client.sendFrame(frame, listener, options.signal)
  return own.exchanges[0]!
}

const both = (first: FrameListener, second: FrameListener): FrameListener => ({
  requested: (...what) => {
    first.requested(...what)
    second.requested(...what)
  },
  responded: (...what) => {
    first.responded(...what)
    second.responded(...what)
  },
  refused: (...what) => {
    first.refused(...what)
    second.refused(...what)
  },
  incomplete: (...what) => {
    first.incomplete?.(...what)
    second.incomplete?.(...what)
  },
  closed: (peer) => {
    first.closed(peer)
    second.closed(peer)
  },
})
