import assert from 'node:assert/strict'
import fc from 'fast-check'
import t from 'tap'
import type { RecordSource, SourceRecord } from '../../../src/record-io/read/record-source.js'
import { retained } from '../../../src/record-io/read/retained-source.js'

const bytes = fc.option(fc.uint8Array().map((array) => Buffer.from(array)))
const number = fc.option(fc.integer({ min: -1, max: 2 ** 42 }), { nil: undefined })
const rows = fc.tuple(fc.string(), bytes, bytes, number, number).map(
  ([at, key, value, partition, timestamp]): SourceRecord => ({
    at,
    topic: 't',
    record: { key, value, partition, timestamp, headers: [] },
  }),
)

async function readAll(source: RecordSource): Promise<SourceRecord[]> {
  const all: SourceRecord[] = []
  for await (const chunk of source()) all.push(...chunk)
  return all
}

/** Checks three passes, after one that ends early. Returns the number of passes over the chunks. */
async function countPasses(chunks: SourceRecord[][], maxBytes?: number): Promise<number> {
  let passes = 0
  const source = retained(() => {
    passes++
    return chunks
  }, maxBytes)
  for await (const _ of source()) break
  for (let i = 0; i < 3; i++) assert.deepEqual(await readAll(source), chunks.flat())
  return passes
}

t.test('every pass has the same records, and a complete one is the last to read', async (t) => {
  const property = fc.asyncProperty(fc.array(fc.array(rows), { minLength: 1 }), async (chunks) => {
    assert.equal(await countPasses(chunks), 2)
    await countPasses(chunks, 200)
  })
  await t.resolves(fc.assert(property, { seed: 1, numRuns: 30 }))
})

t.test('records are read again if they are too large, or have headers', async (t) => {
  const [row] = fc.sample(rows, { seed: 1, numRuns: 1 })
  const record = { ...row!.record, headers: [{ key: 'a', value: null }] }
  t.equal(await countPasses([[row!]], 10), 4)
  t.equal(await countPasses([[row!], [{ ...row!, record }]]), 4)
})
