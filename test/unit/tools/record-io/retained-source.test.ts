import assert from 'node:assert/strict'
import { setImmediate } from 'node:timers/promises'
import * as fc from 'fast-check'
import { t } from '#tap'
import type {
  RecordSource,
  SourceRecord,
} from '../../../../src/tools/record-io/read/record-source.ts'
import { RecordSpool } from '../../../../src/tools/record-io/write/record-spool.ts'
import { RetainedSource } from '../../../../src/tools/record-io/write/retained-source.ts'

const bytes = fc.option(fc.uint8Array().map((array) => Buffer.from(array)))
const number = fc.option(fc.integer({ min: -1, max: 2 ** 42 }), { nil: undefined })
const headers = fc.array(fc.tuple(fc.string(), bytes).map(([key, value]) => ({ key, value })))
const rows = fc.tuple(fc.string(), bytes, bytes, number, number, headers, fc.boolean()).map(
  ([at, key, value, partition, timestamp, headers, isCompressed]): SourceRecord => ({
    at,
    topic: 't',
    record: { key, value, partition, timestamp, headers, ...(isCompressed && { isCompressed }) },
  }),
)

async function readAll(source: RecordSource): Promise<SourceRecord[]> {
  const all: SourceRecord[] = []
  for await (const chunk of source()) all.push(...chunk)
  return all
}

/** Checks three passes, after one that ends early. Returns the number of passes over the chunks. */
async function countPasses(
  chunks: SourceRecord[][],
  maxBytes?: number,
  spool = new RecordSpool(100),
): Promise<number> {
  let passes = 0
  const input = () => {
    passes++
    return chunks
  }
  const { source } = new RetainedSource(input, spool, maxBytes)
  for await (const _ of source()) break
  for (let i = 0; i < 3; i++) assert.deepEqual(await readAll(source), chunks.flat())
  await spool.close()
  return passes
}

t.test('every pass has the same records, and a complete one is the last to read', async (t) => {
  const property = fc.property(fc.array(fc.array(rows), { minLength: 1 }), async (chunks) => {
    assert.equal(await countPasses(chunks), 2)
    await countPasses(chunks, 200)
  })
  await t.resolves(fc.assert(property, { seed: 1, numRuns: 30 }))
})

t.test(
  'records are read again if they are too large, have schemas, or cannot be stored',
  async (t) => {
    const [row] = await fc.sample(rows, { seed: 1, numRuns: 1 })
    t.equal(await countPasses([[row!]], 1), 4)
    t.equal(await countPasses([[row!], [{ ...row!, avroSchema: '"int"' }]]), 4)
    const full = Object.assign(new RecordSpool(), {
      addPacked: () => Promise.reject(new Error('ENOSPC')),
    })
    t.equal(await countPasses([[row!]], undefined, full), 4)
  },
)

t.test(
  'records stay intact while a slow spool stores them and the next ones are read',
  async (t) => {
    // Each topic starts a new block.
    const chunks = ['a', 'b', 'c', 'd'].map((topic) => {
      const content = { key: null, value: Buffer.from(topic), headers: [] }
      return [
        { at: topic, topic, record: { ...content, partition: undefined, timestamp: undefined } },
      ]
    })
    const spool = new RecordSpool()
    const addPacked = spool.addPacked.bind(spool)
    spool.addPacked = async (records, details) => {
      await setImmediate()
      return addPacked(records, details)
    }
    t.equal(await countPasses(chunks, undefined, spool), 2)
  },
)
