import { type Random, seededRandom } from '../../../src/env/random.ts'
import { type Api, apis } from '../../../src/protocol/apis.ts'
import { encodeRequestFrame, encodeResponseFrame } from '../../../src/protocol/codec/headers.ts'
import { encodeToBuffer } from '../../../src/protocol/codec/index.ts'
import { buildBatch } from '../../../src/protocol/records/index.ts'
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
} from '../../../src/protocol/schema/consumer-protocol.ts'
import { randomMessage } from '../protocol/random-message.ts'

/** A request and its response, both size-prefixed. */
export interface Pair {
  readonly api: Api
  readonly version: number
  readonly request: Buffer
  readonly response: Buffer
}

const timestamp = Date.UTC(2026, 0, 1)

/** Generates random messages for every Kafka 4.4 API version, with valid contents in their bytes fields. */
export function* pairs(rounds: number): Generator<Pair> {
  let seed = 0
  for (const api of apis.values()) {
    const { min, max } = api.request.versions
    for (let n = 0; n < rounds * (max - min + 1); n++) {
      const version = min + (n % (max - min + 1))
      const random = seededRandom(++seed)
      const header = { correlationId: seed, clientId: 'tea' }
      const request = sanitize(randomMessage(api.request, version, random), random)
      const response = sanitize(randomMessage(api.response, version, random), random)
      yield {
        api,
        version,
        request: Buffer.concat(encodeRequestFrame(api.request, version, header, request)),
        response: Buffer.concat(encodeResponseFrame(api.response, version, seed, response)),
      }
    }
  }
}

const versioned = (version: number, body: Buffer) =>
  Buffer.concat([Buffer.from([0, version]), body])

const contents: Readonly<Record<string, (random: Random) => unknown>> = {
  protocolType: () => 'consumer',
  // With 0, there would be no response.
  acks: () => 1,
  records: (random) =>
    buildBatch({
      records: Array.from({ length: 1 + random.int(3) }, () => ({
        key: random.int(3) === 0 ? null : Buffer.from('key'),
        value: random.bytes(random.int(20)),
        headers: [{ key: 'trace', value: random.bytes(4) }],
      })),
      timestamp,
    }),
  subscription: () =>
    versioned(
      1,
      encodeToBuffer(ConsumerProtocolSubscription, 1, {
        topics: ['tea'],
        userData: Buffer.from('u'),
        ownedPartitions: [],
      }),
    ),
  assignment: () =>
    versioned(
      1,
      encodeToBuffer(ConsumerProtocolAssignment, 1, {
        assignedPartitions: [{ topic: 'tea', partitions: [0, 1] }],
        userData: Buffer.from('u'),
      }),
    ),
}
const ALWAYS = ['protocolType', 'records', 'acks']
const contentOf: Readonly<Record<string, string>> = {
  metadata: 'subscription',
  memberMetadata: 'subscription',
  memberAssignment: 'assignment',
}

/** Replaces bytes fields with valid contents and removes unusual characters from strings. */
function sanitize<T>(value: T, random: Random, name = ''): T {
  const content = contents[contentOf[name] ?? name]
  if (content !== undefined && (Buffer.isBuffer(value) || ALWAYS.includes(name))) {
    return content(random) as T
  }
  if (typeof value === 'string' && !/^[\w-]{22}$/.test(value)) {
    return value.replace(/[^\w.-]/g, 'x') as T
  }
  if (Array.isArray(value)) return value.map((each) => sanitize(each, random, name)) as T
  if (value === null || typeof value !== 'object' || Buffer.isBuffer(value)) return value
  const entries = Object.entries(value).map(([key, each]) => [key, sanitize(each, random, key)])
  return Object.fromEntries(entries) as T
}
