// Exceptions of the program that runs a broker change no response and no stored batch.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { type Test, t } from '#tap'
import { type Random, seededRandom } from '../../../../src/env/random.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { decode } from '../../../../src/protocol/codec/index.ts'
import { buildBatch } from '../../../../src/protocol/records/index.ts'
import { type Body, FixtureClient } from '../../../support/broker-fixture.ts'
import { requestFrame } from '../../../support/network/server-fixture.ts'
import { ciOrSoak } from '../../../support/soak.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'
import { WireClient } from '../../../support/wire-client.ts'

const HOST = fileURLToPath(new URL('throwing-host.ts', import.meta.url))
const PARTITIONS = [0, 1, 2, 3]
const ROUNDS = 6
/** The maximum sizes of a value: within one read of a socket, and across a few or many. */
const VALUE_BYTES = [100, 100, 100_000, 600_000]
const NOISE = seededRandom(1).bytes(1_200_000)
const [PRODUCE_VERSION, METADATA_VERSION] = [7, 4]

interface Exchange {
  readonly request: Buffer
  /** The result of {@link summarize} for the right response. */
  readonly expected: string
  readonly summarize: (response: Buffer) => string
}

/** One connection, which pipelines its requests and is the only writer of its partition. */
class PipeliningClient {
  readonly sentBatches: Buffer[] = []
  readonly #wire: WireClient
  #correlationId: number
  private readonly partition: number
  private readonly random: Random

  constructor(t: Test, address: string, partition: number, random: Random) {
    this.partition = partition
    this.random = random
    this.#wire = WireClient.to(address)
    this.#correlationId = 1000 * partition
    t.teardown(() => this.#wire.close())
  }

  /** Returns a description of the first wrong response, if any. */
  async run(): Promise<string | undefined> {
    for (let round = 0; round < ROUNDS; round++) {
      const exchanges = Array.from({ length: 1 + this.random.int(5) }, () =>
        this.random.int(4) === 0 ? this.#metadata() : this.#produce(),
      )
      await this.#wire.write(Buffer.concat(exchanges.map(({ request }) => request)))
      for (const { expected, summarize } of exchanges) {
        const response = await this.#wire.readFrame(15_000)
        const actual = Buffer.isBuffer(response) ? summarize(response) : response.kind
        if (actual !== expected) return `expected ${expected}, but received ${actual}`
      }
    }
    return undefined
  }

  #produce(): Exchange {
    const { random, partition } = this
    const start = random.int(NOISE.length / 2)
    const value = NOISE.subarray(start, start + random.int(VALUE_BYTES[random.int(4)]!))
    const offset = this.sentBatches.length
    const batch = { records: [{ value }], timestamp: Date.now(), partitionLeaderEpoch: 0 }
    this.sentBatches.push(buildBatch({ ...batch, baseOffset: offset }))
    const partitionData = [{ index: partition, records: buildBatch(batch) }]
    const body = { acks: -1, timeoutMs: 10_000, topicData: [{ name: 'events', partitionData }] }
    return this.#exchange(ApiKey.Produce, PRODUCE_VERSION, body, [partition, 0, offset], (body) => {
      const { index, errorCode, baseOffset } = body.responses[0].partitionResponses[0]
      return [index, errorCode, baseOffset]
    })
  }

  #metadata(): Exchange {
    const name = `missing-${this.#correlationId}`
    const body = { topics: [{ name }], allowAutoTopicCreation: false }
    return this.#exchange(ApiKey.Metadata, METADATA_VERSION, body, [name], ({ topics }) => [
      topics[0].name,
    ])
  }

  #exchange(
    apiKey: number,
    version: number,
    body: object,
    expectedFields: unknown[],
    fieldsOf: (body: Body) => unknown[],
  ): Exchange {
    const id = this.#correlationId++
    return {
      request: requestFrame(apiKey, version, id, body),
      expected: `response ${id}: ${expectedFields}`,
      summarize: (response) => {
        if (response.readInt32BE(0) !== id) return `response ${response.readInt32BE(0)}`
        const { value } = decode(apis.get(apiKey)!.response as never, version, response, 4)
        return `response ${id}: ${fieldsOf(value as Body)}`
      },
    }
  }
}

async function storedBatches(t: Test, address: string, partition: number): Promise<Buffer> {
  const wire = WireClient.to(address)
  t.teardown(() => wire.close())
  const partitions = [{ partition, fetchOffset: 0, partitionMaxBytes: 50_000_000 }]
  const { responses } = await new FixtureClient(wire, 'reader').request('Fetch', 12, {
    maxWaitMs: 0,
    minBytes: 1,
    topics: [{ topic: 'events', partitions }],
    forgottenTopicsData: [],
  })
  return responses[0].partitions[0].records
}

for (let seed = 1; seed <= ciOrSoak(2, 100); seed++) {
  const isOnDisk = seed % 2 === 1
  t.test(`seed ${seed}, ${isOnDisk ? 'on disk' : 'in memory'}`, async (t) => {
    const args = [HOST, `${seed}`, ...(isOnDisk ? [temporaryDirectory(t)] : [])]
    const host = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] })
    t.teardown(() => void host.kill('SIGKILL'))
    const exited = once(host, 'exit')
    const lines = createInterface(host.stdout)[Symbol.asyncIterator]()
    const address: string = (await lines.next()).value!

    const clients = PARTITIONS.map(
      (partition) =>
        new PipeliningClient(t, address, partition, seededRandom(10 * seed + partition)),
    )
    const wrongResponses = await Promise.all(clients.map((client) => client.run()))
    t.strictSame(wrongResponses.filter(Boolean), [])
    for (const [partition, { sentBatches }] of clients.entries()) {
      const stored = await storedBatches(t, address, partition)
      t.ok(stored.equals(Buffer.concat(sentBatches)), `the batches of partition ${partition}`)
    }

    host.stdin.end()
    t.ok(Number((await lines.next()).value) > 10, 'the host has thrown')
    t.strictSame(await exited, [0, null])
  })
}
