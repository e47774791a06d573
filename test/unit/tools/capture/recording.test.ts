import { t } from '#tap'
import type { FrameListener } from '../../../../src/network/frame-listener.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { type CaptureSource, Recording } from '../../../../src/tools/capture/recording.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

function setUp() {
  const clock = new ManualClock()
  let listener: FrameListener | undefined
  const broker: CaptureSource = {
    nodeId: 1,
    setFrameListener: (create) => {
      listener = create?.()
    },
  }
  const recording = new Recording(() => [broker], clock)
  const frame = requestFrame(ApiKey.ApiVersions, 0, 1, {}).subarray(4)
  return {
    clock,
    recording,
    capture: recording.capture,
    send: () => listener?.requested(newPeer(), frame),
  }
}

t.test('a closed console leaves a gap, and diagnoses see only the traffic after it', async (t) => {
  const { clock, recording, capture, send } = setUp()
  recording.keepAlive()
  clock.advance(60_000)
  send()
  clock.advance(60_000)
  send()
  t.strictSame(
    capture.exchanges.map(({ outcome }) => outcome),
    ['unknown'],
  )
  t.strictSame(capture.window().exchanges, [])

  recording.keepAlive()
  clock.advance(120_000)
  recording.keepAlive()
  send()
  t.strictSame(
    capture.gaps.map(({ after }) => after),
    [1],
    'adjacent gaps are merged',
  )
  t.strictSame(
    capture.window().exchanges.map(({ number }) => number),
    [2],
  )
  capture.clear()
  t.strictSame(capture.gaps, [])
})

for (const calls of [
  ['begin', 'keepAlive'],
  ['keepAlive', 'begin'],
] as const) {
  t.test(`the console gives a permanent capture no timeout: ${calls.join(', ')}`, async (t) => {
    const { clock, recording, capture, send } = setUp()
    for (const call of calls) recording[call]()
    clock.advance(600_000)
    send()
    t.equal(capture.exchanges.length, 1)
  })
}
