import type { NodeClient } from '../../../client/node-client.ts'
import { sizePrefix } from '../../../client/socket-connection.ts'
import { expectsResponse } from '../../../client/socket-transport.ts'
import type { NetworkSocket } from '../../../env/net/network.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { newPeer } from '../../../network/peer.ts'
import { FrameReporter } from './frame-reporter.ts'

const RESPONSE_TIMEOUT_MS = 30_000
/** A response that pauses for this long is reported as incomplete. */
const STALL_MS = 2000

/**
 * Sends one frame on a new connection without negotiating versions, so it works with a server that implements
 * only part of the protocol.
 */
export const directClient = (
  socket: NetworkSocket,
  clock: Clock,
): Pick<NodeClient, 'sendFrame'> => ({
  async sendFrame(frame, listener, signal) {
    const peer = newPeer({ local: socket.remote, remote: socket.local, number: 'console' })
    let end = (): void => {}
    const ended = new Promise<void>((resolve) => {
      end = resolve
    })
    const reporter = new FrameReporter(peer, listener)
    let timer = clock.after(RESPONSE_TIMEOUT_MS, () => {
      listener.refused(peer, `the broker did not respond within ${RESPONSE_TIMEOUT_MS} ms`)
      end()
    })
    signal.addEventListener('abort', end)
    const onData = (bytes: Buffer): void => {
      reporter.responded([bytes])
      timer.cancel()
      timer = clock.after(reporter.isAwaitingResponse ? STALL_MS : 0, end)
    }
    socket.start({ onData, onDrain: () => {}, onEnd: end, onClose: end })
    const request = Buffer.concat([sizePrefix(frame), frame])
    const isOneWay = !expectsResponse(frame)
    reporter.requested(request)
    socket.write([request], isOneWay ? end : undefined)
    if (isOneWay) listener.responded(peer, [])
    await ended
    timer.cancel()
    socket.destroy()
    reporter.closed()
  },
})
