import * as fc from 'fast-check'
import { CompressionTypes, type Producer, type Transaction } from 'kafkajs'
import { clientOf, producerOf } from './clients/kafkajs.ts'

export const HISTORY_PARTITIONS = 2
const TRANSACTIONAL_PRODUCERS = 3
const FIRST_TIMESTAMP_MS = Date.parse('2020-01-01T00:00:00Z')

const step = fc.record({
  action: fc.constantFrom('write', 'write', 'write', 'write', 'commit', 'abort'),
  /** Beyond the transactional producers, it selects the idempotent one. */
  producer: fc.nat(TRANSACTIONAL_PRODUCERS),
  partition: fc.nat(HISTORY_PARTITIONS - 1),
  keys: fc.array(fc.nat(5), { minLength: 1, maxLength: 4 }),
  isCompressed: fc.boolean(),
})

/** Returns an Avro schema whose version `n` has `n` fields. */
export const evolvedSchema = (version: number): string =>
  JSON.stringify({
    type: 'record',
    name: 'Event',
    fields: Array.from({ length: version }, (_, i) => ({ name: `f${i}`, type: 'int', default: 0 })),
  })

export interface HistoryOptions {
  readonly bootstrap: string
  readonly topics: readonly string[]
  readonly seed: number
  readonly steps: number
  /** Registers a version of {@link evolvedSchema}, and returns its id. */
  readonly register: (version: number) => Promise<number>
}

/**
 * Writes generated records from several producers, with interleaved transactions, tombstones and an
 * evolving schema. The timestamps are years old.
 *
 * @returns a function that disconnects the producers, whose last transactions stay open until then
 */
export async function writeHistory(options: HistoryOptions): Promise<() => Promise<void>> {
  const { bootstrap, topics, seed, steps, register } = options
  const kafka = clientOf(bootstrap, 20)
  const producers: Producer[] = Array.from({ length: TRANSACTIONAL_PRODUCERS + 1 }, (_, i) =>
    producerOf(kafka, {
      idempotent: true,
      maxInFlightRequests: 1,
      retry: { retries: 100, initialRetryTime: 5, maxRetryTime: 500 },
      ...(i < TRANSACTIONAL_PRODUCERS && {
        transactionalId: `${topics[0]}-${i}`,
        transactionTimeout: 600_000,
      }),
    }),
  )
  for (const producer of producers) await producer.connect()
  const open = new Map<number, Transaction>()
  let [version, id] = [0, 0]
  const history = await fc.sample(step, {
    seed,
    numRuns: steps,
    plugins: [fc.unbiased()] as never[],
  })
  for (const [i, each] of history.entries()) {
    if (i >= (version * steps) / 3) id = await register(++version)
    if (each.action !== 'write') {
      await open.get(each.producer)?.[each.action]()
      open.delete(each.producer)
      continue
    }
    const producer = producers[each.producer]!
    if (each.producer < TRANSACTIONAL_PRODUCERS && !open.has(each.producer))
      open.set(each.producer, await producer.transaction())
    const value = Buffer.alloc(5 + version, 2 * (i % 60))
    value[0] = 0
    value.writeInt32BE(id, 1)
    const messages = each.keys.map((key, index) => ({
      partition: each.partition,
      key: `k${key}`,
      value: (i + index) % 7 === 0 ? null : value,
      timestamp: `${FIRST_TIMESTAMP_MS + 1000 * i + index}`,
      headers: { step: `${i}` },
    }))
    await (open.get(each.producer) ?? producer).sendBatch({
      compression: each.isCompressed ? CompressionTypes.GZIP : CompressionTypes.None,
      topicMessages: topics.map((topic) => ({ topic, messages })),
    })
  }
  return async () => {
    for (const producer of producers) await producer.disconnect()
  }
}
