// @tools tshark

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { encodeResponseFrame } from '../../../src/protocol/codec/headers.ts'
import { MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import { Capture } from '../../../src/tools/capture/capture.ts'
import type { Exchange } from '../../../src/tools/capture/exchange.ts'
import { CaptureFile } from '../../../src/tools/capture/pcap/capture-file.ts'
import { pcapngOf } from '../../../src/tools/capture/pcap/write.ts'
import { newPeer } from '../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../support/network/server-fixture.ts'
import { run } from '../../support/run.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

/** A version that Debian's tshark knows. */
const VERSION = 8
const folder = temporaryDirectory(t)
const file = (name: string): string => join(folder, name)

async function tool(command: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(command, args)
  if (code !== 0) throw new Error(`${command}: ${stderr}`)
  return stdout
}

/** Exchanges on two connections, some spanning several packets. */
function createExchanges(address: string): readonly Exchange[] {
  const clock = new ManualClock()
  const capture = new Capture({ clock, nowMs: () => clock.now() })
  const listener = capture.listener()
  const ends = { clientAddress: address, localAddress: address }
  const peers = [50_000, 50_001].map((clientPort) => {
    return { ...newPeer(), ...ends, clientPort, connectionId: `${clientPort}`, localPort: 21_300 }
  })
  const topics = Array.from({ length: 4000 }, (_, i) => ({
    errorCode: 0,
    name: `a-topic-with-a-long-name-${i}`,
    partitions: [],
  }))
  for (let id = 1; id <= 8; id++) {
    const peer = peers[id % 2]!
    const request = requestFrame(ApiKey.Metadata, VERSION, id, { topics: [{ name: `t${id}` }] })
    listener.requested(peer, request.subarray(4))
    clock.advance(3)
    const body = { brokers: [], topics: id % 3 === 0 ? topics : [] }
    listener.responded(peer, encodeResponseFrame(MetadataResponse, VERSION, id, body))
    clock.advance(1000)
  }
  return capture.exchanges
}

function read(name: string) {
  const opened = new CaptureFile()
  opened.push(readFileSync(file(name)))
  opened.end()
  return opened
}

const summarize = (exchanges: readonly Exchange[]) =>
  exchanges.map(({ api, correlationId, request, response, durationMs }) => ({
    api,
    correlationId,
    request,
    response,
    durationMs: Math.round(durationMs ?? -1),
  }))

for (const address of ['127.0.0.1', '::1']) {
  t.test(`Wireshark decodes written captures as Kafka (${address})`, async (t) => {
    const exchanges = createExchanges(address)
    writeFileSync(file('written.pcapng'), pcapngOf(exchanges))
    const fields = ['-T', 'fields', '-e', 'kafka.correlation_id', '-e', 'kafka.api_key']
    const seen = await tool('tshark', '-r', file('written.pcapng'), '-Y', 'kafka', ...fields)
    const lines = seen.trim().split('\n')
    t.equal(lines.length, 2 * exchanges.length)
    t.strictSame([...new Set(lines.map((line) => line.split('\t')[1]))], ['3'])
    const wrong = ['-Y', '_ws.malformed or tcp.analysis.lost_segment or ip.checksum.status == 0']
    t.equal(
      await tool('tshark', '-o', 'tcp.check_checksum:TRUE', '-r', file('written.pcapng'), ...wrong),
      '',
    )
    t.match(
      await tool('tshark', '-r', file('written.pcapng'), '-T', 'fields', '-e', 'frame.comment'),
      /21300/,
    )
  })
}

t.test('parses captures written by other tools', async (t) => {
  const exchanges = createExchanges('127.0.0.1')
  writeFileSync(file('written.pcapng'), pcapngOf(exchanges))
  const written = file('written.pcapng')
  for (const format of ['pcap', 'nsecpcap', 'pcapng']) {
    await tool('editcap', '-F', format, written, file(format))
    t.strictSame(summarize(read(format).capture.exchanges), summarize(exchanges), format)
  }
  // Duplicate every packet, as a capture on two interfaces does.
  await tool('mergecap', '-w', file('twice'), written, written)
  t.strictSame(summarize(read('twice').capture.exchanges), summarize(exchanges), 'twice')
  await tool('editcap', '-s', '100', written, file('short'))
  const short = read('short').capture.exchanges
  t.equal(short.length, exchanges.length)
  t.ok(short.every(({ request, response }) => request.length > 0 && response !== undefined))
})

t.test('a missing packet affects only its own exchange', async (t) => {
  const exchanges = createExchanges('127.0.0.1')
  writeFileSync(file('written.pcapng'), pcapngOf(exchanges))
  const packets = (await tool('tshark', '-r', file('written.pcapng'))).trim().split('\n').length
  for (let lost = 1; lost <= packets; lost++) {
    await tool('editcap', file('written.pcapng'), file('lossy'), String(lost))
    const ids = read('lossy').capture.exchanges.map(({ correlationId }) => correlationId)
    t.ok(ids.length >= exchanges.length - 1, `packet ${lost}: ${ids}`)
  }
  await tool('editcap', '-r', file('written.pcapng'), file('middle'), `5-${packets}`)
  const middle = read('middle').capture.exchanges
  t.ok(middle.length >= exchanges.length - 3, 'it begins in the middle')
  t.ok(middle.every(({ response }) => response !== undefined))
})
