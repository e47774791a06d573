import { t } from '#tap'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { encodeResponseFrame } from '../../../../src/protocol/codec/headers.ts'
import { MetadataResponse } from '../../../../src/protocol/schema/metadata.ts'
import { Capture } from '../../../../src/tools/capture/capture.ts'
import type { Exchange } from '../../../../src/tools/capture/exchange.ts'
import { CaptureFile, CaptureFileError } from '../../../../src/tools/capture/pcap/capture-file.ts'
import { pcapngOf } from '../../../../src/tools/capture/pcap/write.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'

const TOPICS = 3000

/** Two concurrent connections, one with responses that span many packets. */
function sampleExchanges(): readonly Exchange[] {
  const clock = new ManualClock()
  const capture = new Capture({ clock, nowMs: () => clock.now() })
  const listener = capture.listener(1)
  const peers = [newPeer(), { ...newPeer(), connectionId: 'other', clientPort: 50_001 }]
  const topics = Array.from({ length: TOPICS }, (_, i) => ({
    errorCode: 0,
    name: `a-topic-with-a-long-name-${i}`,
    partitions: [],
  }))
  for (let id = 1; id <= 6; id++) {
    const peer = peers[id % 2]!
    const request = requestFrame(ApiKey.Metadata, 12, id, { topics: [{ name: `t${id}` }] })
    listener.requested(peer, request.subarray(4))
    clock.advance(3)
    const responseTopics = id % 2 === 0 ? topics : []
    listener.responded(
      peer,
      encodeResponseFrame(MetadataResponse, 12, id, { brokers: [], topics: responseTopics }),
    )
    clock.advance(1000)
  }
  return capture.exchanges
}

function read(bytes: Buffer, pieceBytes = bytes.length) {
  const file = new CaptureFile()
  for (let at = 0; at < bytes.length; at += pieceBytes)
    file.push(bytes.subarray(at, at + pieceBytes))
  file.end()
  return file
}

const summarize = (exchanges: readonly Exchange[]) =>
  exchanges.map(({ api, correlationId, request, response, durationMs, outcome }) => ({
    api,
    correlationId,
    request,
    response,
    outcome,
    durationMs: Math.round(durationMs ?? -1),
  }))

t.test('round-trips exchanges through pcapng', async (t) => {
  const exchanges = sampleExchanges()
  const bytes = pcapngOf(exchanges)
  for (const pieceBytes of [bytes.length, 1000]) {
    const file = read(bytes, pieceBytes)
    t.strictSame(summarize(file.capture.exchanges), summarize(exchanges))
    t.strictSame(file.notes, [])
  }
  const { connection, atMs } = read(bytes).capture.exchanges[0]!
  t.match(connection, { brokerPort: 9092, listener: '' })
  t.equal(Math.round(atMs), exchanges[0]!.atMs)
})

t.test('parses or cleanly rejects arbitrary bytes', async (t) => {
  t.throws(() => read(Buffer.from('no capture, but quite a long text')), CaptureFileError)
  t.strictSame(read(Buffer.from('short')).notes, [
    'The file is truncated.',
    'The file contains no TCP packets.',
  ])
  const bytes = pcapngOf(sampleExchanges())
  t.strictSame(read(bytes.subarray(0, -7)).notes, ['The file is truncated.'])
  let seed = 7
  const random = (below: number) => {
    seed = (seed * 48_271) % 0x7fffffff
    return seed % below
  }
  for (let round = 0; round < 60; round++) {
    const damaged = Buffer.from(bytes.subarray(0, 20_000))
    for (let i = 0; i < 20; i++) damaged[48 + random(damaged.length - 48)] = random(256)
    try {
      read(damaged, 1 + random(5000))
    } catch (error) {
      if (!(error instanceof CaptureFileError)) throw error
    }
  }
  t.pass('nothing else is thrown')
})
