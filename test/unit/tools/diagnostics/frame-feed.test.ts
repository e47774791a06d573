import { t } from '#tap'
import type { FrameListener } from '../../../../src/network/frame-listener.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { FrameFeed } from '../../../../src/tools/diagnostics/history/frame-feed.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

t.test(
  'an invalid frame marks the history as incomplete, and still reaches the capture',
  async (t) => {
    const feed = new FrameFeed(new ManualClock())
    const events: string[] = []
    const next: FrameListener = {
      requested: () => void events.push('requested'),
      responded: () => void events.push('responded'),
      refused: () => {},
      closed: () => void events.push('closed'),
    }
    const listener = feed.listener(1, next)
    const peer = newPeer()
    const frame = requestFrame(ApiKey.Metadata, 4, 1, { topics: [{ name: 'a' }] }).subarray(4)
    listener.requested(peer, frame)
    const [connection] = feed.histories[0]!.connections
    t.strictSame([[...connection!.lookups.topics], connection!.isIncomplete], [['a'], false])
    // The header's client id is longer than the frame.
    listener.requested(peer, Buffer.from('0003000400000002000a61', 'hex'))
    listener.responded(peer, [Buffer.from('0000000500000001ff', 'hex')])
    listener.closed(peer)
    t.strictSame(events, ['requested', 'requested', 'responded', 'closed'])
    t.ok(connection!.isIncomplete)
    t.type(connection!.closedMs, 'number')
  },
)
