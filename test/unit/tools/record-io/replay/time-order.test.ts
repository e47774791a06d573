import * as fc from 'fast-check'
import { t } from '#tap'
import type { SourceRecord } from '../../../../../src/tools/record-io/read/record-source.ts'
import { mergedByTime, sortedByTime } from '../../../../../src/tools/record-io/replay/time-order.ts'
import { RecordSpool } from '../../../../../src/tools/record-io/write/record-spool.ts'

const rowOf = (partition: number | undefined, timestamp: number, id: number): SourceRecord => ({
  at: String(id),
  topic: 't',
  record: { partition, timestamp, key: null, value: Buffer.alloc(3000, id), headers: [] },
})

async function merged(rows: readonly SourceRecord[], memoryBytes: number): Promise<SourceRecord[]> {
  const spool = new RecordSpool(memoryBytes)
  const result: SourceRecord[] = []
  for await (const chunk of mergedByTime(() => [rows], spool)()) result.push(...chunk)
  await spool.close()
  return result
}

t.test('each record is the oldest among the next ones of all partitions', async (t) => {
  const inputs = fc.array(fc.tuple(fc.nat(3), fc.nat(50)), { maxLength: 120, size: 'max' })
  const property = fc.property(inputs, fc.constantFrom(0, 50_000), async (pairs, bytes) => {
    const remaining = pairs.map(([partition, timestamp], id) => rowOf(partition, timestamp, id))
    for (const { at, record } of await merged([...remaining], bytes)) {
      const heads = [0, 1, 2, 3].map((n) => remaining.find((each) => each.record.partition === n))
      const head = heads[record.partition!]!
      if (head.at !== at || !head.record.value!.equals(record.value!)) return false
      if (heads.some((each) => each && each.record.timestamp! < record.timestamp!)) return false
      remaining.splice(remaining.indexOf(head), 1)
    }
    return remaining.length === 0
  })
  await t.resolves(fc.assert(property, { seed: 1, numRuns: 15 }))
})

t.test('a sort of several runs is stable, and reads its source once', async (t) => {
  const rows = Array.from({ length: 3000 }, (_, id) => rowOf(undefined, (id * 7919) % 101, id))
  const expected = rows.toSorted((a, b) => a.record.timestamp! - b.record.timestamp!)
  const spool = new RecordSpool(50_000)
  const source = sortedByTime(() => [rows.splice(0)], spool)
  for (let pass = 0; pass < 2; pass++) {
    const places: string[] = []
    for await (const chunk of source()) places.push(...chunk.map(({ at }) => at))
    t.equal(places.join(), expected.map(({ at }) => at).join())
  }
  await spool.close()
})

t.test('records without partitions keep their order', async (t) => {
  const rows = [9, 3, 5].map((timestamp, id) => rowOf(undefined, timestamp, id))
  t.strictSame(await merged(rows, 0), rows)
})

t.test('only the first record decides whether the partitions are merged', async (t) => {
  const idsOf = async (...rows: SourceRecord[]) => (await merged(rows, 0)).map(({ at }) => at)
  t.strictSame(await idsOf(rowOf(0, 9, 0), rowOf(undefined, 3, 1), rowOf(1, 5, 2)), ['1', '2', '0'])
  t.strictSame(await idsOf(rowOf(undefined, 9, 0), rowOf(0, 3, 1), rowOf(1, 1, 2)), ['0', '1', '2'])
})

t.test("the first merged record has the file's facts, also if several chunks follow", async (t) => {
  const rows = Array.from({ length: 400 }, (_, id) => rowOf(id % 2, id, id))
  rows[5] = { ...rows[5]!, partitionCount: 7, warnings: ['odd'] }
  rows[6] = { ...rows[6]!, partitionCount: 3, warnings: ['odd'] }
  const result = await merged(rows, 50_000)
  t.strictSame([result[0]!.partitionCount, result[0]!.warnings], [7, ['odd']])
  t.strictSame(
    result.map(({ at }) => at),
    rows.map(({ at }) => at),
  )
})
