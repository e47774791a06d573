// @tools tshark

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { CaptureFile } from '../../../src/tools/capture/pcap/capture-file.ts'
import { type Endpoint, packetOf } from '../../../src/tools/capture/pcap/packet-builder.ts'
import { requestFrame } from '../../support/network/server-fixture.ts'
import { run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

/** The link-layer headers that precede IP are written in hexadecimal. */
const hex = (text: string) => Buffer.from(text.replaceAll(' ', ''), 'hex')
const MACS = '020000000001 020000000002'
const links = {
  Ethernet: { type: 1, v4: hex(`${MACS} 0800`), v6: hex(`${MACS} 86dd`) },
  VLAN: { type: 1, v4: hex(`${MACS} 8100 0005 0800`), v6: hex(`${MACS} 8100 0005 86dd`) },
  'VLAN in VLAN': {
    type: 1,
    v4: hex(`${MACS} 88a8 0007 8100 0005 0800`),
    v6: hex(`${MACS} 88a8 0007 8100 0005 86dd`),
  },
  'Linux cooked v1': {
    type: 113,
    v4: hex('0000 0304 0006 0000000000000000 0800'),
    v6: hex('0000 0304 0006 0000000000000000 86dd'),
  },
  'Linux cooked v2': {
    type: 276,
    v4: hex('0800 0000 00000001 0304 00 06 0000000000000000'),
    v6: hex('86dd 0000 00000001 0304 00 06 0000000000000000'),
  },
  'BSD loopback': { type: 0, v4: hex('02000000'), v6: hex('1e000000') },
  'OpenBSD loopback': { type: 108, v4: hex('00000002'), v6: hex('00000018') },
  'raw IP': { type: 101, v4: hex(''), v6: hex('') },
}
const ADDRESSES = { v4: Buffer.from([127, 0, 0, 1]), v6: hex(`${'00'.repeat(15)}01`) }
/** Ethernet pads shorter frames. */
const MIN_ETHERNET_BYTES = 60
const folder = temporaryDirectory(t)

/** Two requests with an empty packet between them. */
function packets(version: 'v4' | 'v6', port: number): readonly Buffer[] {
  const client: Endpoint = { address: ADDRESSES[version], port, sequence: 1 }
  const broker: Endpoint = { address: ADDRESSES[version], port: 9092, sequence: 1 }
  const request = requestFrame(ApiKey.Metadata, 8, 1, { topics: [{ name: 'orders' }] })
  const nothing = Buffer.alloc(0)
  return [
    packetOf(client, broker, request, request.length),
    packetOf(client, broker, nothing, 0),
    packetOf(client, broker, request, request.length),
  ]
}

function pcapOf(linkType: number, frames: readonly Buffer[]): Buffer {
  const header = Buffer.alloc(24)
  header.writeUInt32LE(0xa1b2c3d4, 0)
  header.writeUInt16LE(2, 4)
  header.writeUInt16LE(4, 6)
  header.writeUInt32LE(0xffff, 16)
  header.writeUInt32LE(linkType, 20)
  const records = frames.flatMap((frame) => {
    const record = Buffer.alloc(16)
    record.writeUInt32LE(frame.length, 8)
    record.writeUInt32LE(frame.length, 12)
    return [record, frame]
  })
  return Buffer.concat([header, ...records])
}

async function tool(command: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await run(command, args)
  if (code !== 0) throw new Error(`${command}: ${stderr}`)
  return stdout
}

/** Returns the requests that samsa finds in a file. */
function read(path: string) {
  const opened = new CaptureFile()
  opened.push(readFileSync(path))
  opened.end()
  return opened.capture.exchanges.map(({ api, topics }) => ({ api, topics }))
}

const EXPECTED_REQUEST = { api: 'Metadata', topics: ['orders'] }

t.test('parses every link type as Wireshark does', async (t) => {
  const paths = Object.entries(links).flatMap(([name, link], index) =>
    (['v4', 'v6'] as const).map((version) => {
      const path = join(folder, `${name} ${version}.pcap`)
      const frames = packets(version, 50_000 + index).map((packet) => {
        const frame = Buffer.concat([link[version], packet])
        const missing = link.type === 1 ? MIN_ETHERNET_BYTES - frame.length : 0
        return Buffer.concat([frame, Buffer.alloc(Math.max(0, missing))])
      })
      writeFileSync(path, pcapOf(link.type, frames))
      t.strictSame(read(path), [EXPECTED_REQUEST, EXPECTED_REQUEST], `${name} ${version}`)
      return path
    }),
  )
  const all = join(folder, 'all.pcapng')
  await tool('mergecap', '-a', '-w', all, ...paths)
  const seen = await tool('tshark', '-r', all, '-Y', 'kafka', '-T', 'fields', '-e', 'kafka.len')
  t.equal(seen.trim().split('\n').length, 2 * paths.length, 'Wireshark')
})

t.test('parses a capture created by text2pcap', async (t) => {
  const request = requestFrame(ApiKey.Metadata, 8, 1, { topics: [{ name: 'orders' }] })
  const dump = join(folder, 'dump.txt')
  const path = join(folder, 'dump.pcapng')
  writeFileSync(dump, `000000 ${request.toString('hex').match(/../g)!.join(' ')}\n`)
  for (const addresses of [[], ['-4', '127.0.0.1,127.0.0.2'], ['-6', '::1,::2']]) {
    await tool('text2pcap', '-q', '-T', '50000,9092', ...addresses, dump, path)
    t.strictSame(read(path), [EXPECTED_REQUEST], addresses.join(' '))
  }
})
