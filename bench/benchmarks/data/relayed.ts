// The rows of the benchmark `data` that need a relay: a write to a distant broker, and a count of requests.

import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { FrameReader } from '../../../src/network/frame-reader.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { freePort } from '../../../test/support/ports.ts'
import { type Build, starterOf } from '../../support/brokers.ts'
import { createTopic } from '../../support/load/requests.ts'
import { firstPartitions, trackEndOffsets } from '../../support/load/verify.ts'
import type { Figures } from '../../support/report.ts'
import { time } from '../../support/shell.ts'
import { type Events, KcatTasks, type Tool } from './kcat.ts'

const ROUND_TRIP_MS = 100
/** The share of the events that go to the distant broker. */
const DISTANT_SHARE = 0.2
const WIDE_PARTITIONS = 2000

/** Forwards connections to a broker, counts their Produce requests, and delays the responses. */
class Relay {
  delayMs = 0
  produceCount = 0
  readonly server = createServer({ noDelay: true }, (client) => this.#forward(client))
  private readonly brokerPort: number

  constructor(brokerPort: number) {
    this.brokerPort = brokerPort
  }

  #forward(client: Socket): void {
    const broker = connect({ host: '127.0.0.1', port: this.brokerPort, noDelay: true })
    const frames = new FrameReader(2 ** 30)
    client.pipe(broker)
    client.on('data', (bytes: Buffer) => {
      frames.push(bytes, (frame) => {
        if (frame.readInt16BE(0) === ApiKey.Produce) this.produceCount++
      })
    })
    broker.on('data', (bytes: Buffer) => setTimeout(() => client.write(bytes), this.delayMs))
    client.on('error', () => broker.destroy())
    broker.on('error', () => client.destroy())
  }
}

export async function measureRelayed(build: Build, events: Events, tool: Tool): Promise<Figures> {
  const port = await freePort()
  const relay = new Relay(port)
  await once(relay.server.listen(0, '127.0.0.1'), 'listening')
  const relayPort = (relay.server.address() as AddressInfo).port
  const settings = { 'advertised.listeners': `PLAINTEXT://127.0.0.1:${relayPort}` }
  const broker = await starterOf(build)(events.path(`relayed-${relayPort}`), settings, port)
  const tasks = new KcatTasks(build, relayPort, events)
  const write = async (topic: string, partitions: number, count: number): Promise<number> => {
    await createTopic(port, topic, partitions)
    const verifyStored = await trackEndOffsets(firstPartitions(port, topic, partitions))
    const produce = tool === 'samsa' ? 'samsa produce' : 'produce -t'
    relay.produceCount = 0
    const seconds = await time(() =>
      tasks.run(`head -n ${count} keyed.txt | ${produce} ${topic} -K '|'`),
    )
    await verifyStored(count)
    return seconds
  }
  try {
    relay.delayMs = ROUND_TRIP_MS
    const seconds = await write('distant', 6, Math.round(DISTANT_SHARE * events.count))
    relay.delayMs = 0
    await write('wide', WIDE_PARTITIONS, events.count)
    return {
      'produce 200,000 with a round trip of 100 ms (kcat), s': seconds,
      'produce to 2,000 partitions (kcat), requests': relay.produceCount,
    }
  } finally {
    await broker.stop()
    relay.server.close()
    rmSync(events.path(`relayed-${relayPort}`), { recursive: true })
  }
}
