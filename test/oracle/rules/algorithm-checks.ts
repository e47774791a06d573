// Applies the formulas and procedures of the rules to Apache Kafka's results.
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import type { Test } from '#tap'
import * as batch from '../../../src/protocol/records/batch.ts'
import { shownRecords } from '../../../src/protocol/records/record.ts'
import { murmur2 } from '../../../src/tools/cluster-client/partitioner.ts'
import { RECORD_TIMESTAMP_MS } from '../../support/requests/fixtures.ts'
import type { Body } from '../../support/requests/session.ts'
import { responsesOf } from './responses.ts'

export const ALGORITHM_CHECKS: Readonly<Record<string, (t: Test) => void | Promise<void>>> = {
  'The partition of a key': keyPartitions,
  'Fields that the broker changes': changedFields,
  'The next fetch offset': nextOffset,
  'Empty batches and gaps after compaction': compaction,
  'Size limits and partial batches': sizeLimits,
  'Control batches': controlBatches,
  'Filtering aborted records': abortedRecords,
  'Offsets in old message formats': legacyOffsets,
  'The choice of a coordinator': coordinators,
  'Subscription and assignment bytes': futureSubscription,
  'Assignors and cooperative rebalances': assignors,
}

const ABORT_KEY = '00000000'
const COMMIT_KEY = '00000001'

interface FetchedBatch {
  /** The placeholder of the producer id, if the batch has one. */
  readonly producer: string | undefined
  readonly bytes: Buffer
}

async function partitionsOf(script: string, label: string): Promise<Body[]> {
  const [response] = await responsesOf(script, label)
  return response!.responses[0].partitions
}

/** Returns the complete batches in the first partition of a recorded Fetch response. */
async function batchesOf(script: string, label: string): Promise<FetchedBatch[]> {
  const [partition] = await partitionsOf(script, label)
  const records: string = partition!.records
  return [...records.matchAll(/(?:(<producer \d+>):)?(\w+)/g)].flatMap(([, producer, hex]) => {
    const bytes = Buffer.from(hex!, 'hex')
    return [...batch.batchesOf(bytes)].map((at) => ({ producer, bytes: batch.batchAt(bytes, at) }))
  })
}

const offsetsIn = (bytes: Buffer): number[] =>
  [...shownRecords(bytes, 0)].map(({ offset }) => offset)
const firstKeyOf = (bytes: Buffer): string => [...shownRecords(bytes, 0)][0]!.key!.toString('hex')
const linesOf = (path: string): string[] => readFileSync(path, 'utf8').trimEnd().split('\n')

function outlineOf({ bytes }: FetchedBatch): object {
  const base = batch.baseOffset(bytes, 0)
  return { base, offsets: offsetsIn(bytes), next: base + batch.lastOffsetDelta(bytes, 0) + 1 }
}

function keyPartitions(t: Test): void {
  const rows = linesOf('test/golden/keys.tsv').map((line) => line.split('\t'))
  t.strictSame(rows[0], ['a', '-1563381124', '4'], 'the example')
  for (const [key, ...expected] of rows) {
    const hash = murmur2(Buffer.from(key!))
    t.strictSame([hash, (hash & 0x7fffffff) % 12], expected.map(Number))
  }
}

async function changedFields(t: Test): Promise<void> {
  const { bytes } = (
    await batchesOf('protocol-rules', 'a batch with unusual fields: Fetch v12')
  )[0]!
  t.equal(batch.partitionLeaderEpoch(bytes, 0), 0)
  t.equal(batch.maxTimestamp(bytes, 0), RECORD_TIMESTAMP_MS)
  t.ok(batch.isChecksumValid(bytes, 0))
  const empty = Buffer.alloc(0)
  const headers = [
    { key: 'h', value: null },
    { key: 'h', value: empty },
  ]
  t.strictSame(
    [...shownRecords(bytes, 0)].map((each) => [each.key, each.value, each.headers]),
    [
      [null, empty, headers],
      [empty, null, []],
    ],
  )
}

async function nextOffset(t: Test): Promise<void> {
  t.strictSame((await batchesOf('fetch', 'from within a batch: Fetch v17')).map(outlineOf), [
    { base: 0, offsets: [0, 1, 2], next: 3 },
    { base: 3, offsets: [3, 4], next: 5 },
  ])
  const atFive = await batchesOf('protocol-rules', 'a removed last record: Fetch v12')
  t.strictSame(
    atFive.map(outlineOf),
    [{ base: 4, offsets: [4], next: 6 }],
    'the offset after the last record returns the same batch',
  )
}

async function compaction(t: Test): Promise<void> {
  const batches = await batchesOf('protocol-rules', 'a compacted log: Fetch v12')
  t.strictSame(batches.map(outlineOf), [
    { base: 2, offsets: [], next: 4 },
    { base: 4, offsets: [4], next: 6 },
    { base: 6, offsets: [6, 7], next: 8 },
  ])
  t.ok(batches[0]!.producer)
  t.equal(batches[0]!.bytes.length, 61)
}

async function sizeLimits(t: Test): Promise<void> {
  const sizesOf = async (label: string): Promise<number[]> =>
    (await partitionsOf('fetch', `${label}: Fetch v17`)).map(({ records }) => records.length / 2)
  t.strictSame(await sizesOf('at most 1 bytes'), [572, 0], 'one whole batch')
  t.strictSame(await sizesOf('at most 1 bytes per partition'), [572, 0])
  t.strictSame(await sizesOf('at most 700 bytes'), [700, 0], 'a partial batch')
  t.strictSame(await sizesOf('at most 700 bytes per partition'), [700, 700])
  t.strictSame(await sizesOf('from 7 at most 600 bytes'), [281], 'the end of a segment')
}

async function controlBatches(t: Test): Promise<void> {
  for (const level of ['committed', 'uncommitted']) {
    const batches = await batchesOf('transactional-produce', `${level} from 5: Fetch v18`)
    const markers = batches.filter(({ bytes }) => batch.attributes(bytes, 0) === 0b11_0000)
    t.strictSame(
      markers.map(({ bytes }) => [offsetsIn(bytes), firstKeyOf(bytes)]),
      [
        [[7], COMMIT_KEY],
        [[10], ABORT_KEY],
      ],
    )
  }
}

/** The records at the offsets 1, 3, 5 and 9 are aborted. The first segment ends before offset 4. */
async function abortedRecords(t: Test): Promise<void> {
  t.strictSame(await committedOffsetsFrom(0), [0, 2], 'the marker is beyond the response')
  t.strictSame(await committedOffsetsFrom(4), [6, 8])
  t.strictSame(await committedOffsetsFrom(8), [8], 'the transaction started earlier')
}

async function committedOffsetsFrom(fetchOffset: number): Promise<number[]> {
  const step = ['transactional-produce', `committed from ${fetchOffset}: Fetch v18`] as const
  const [partition] = await partitionsOf(...step)
  const unused = new Set<Body>(partition!.abortedTransactions)
  const aborted = new Set<string | undefined>()
  const offsets: number[] = []
  for (const { producer, bytes } of await batchesOf(...step)) {
    for (const entry of unused) {
      if (entry.firstOffset > batch.lastOffset(bytes, 0)) continue
      aborted.add(entry.producerId)
      unused.delete(entry)
    }
    if (batch.isControl(bytes, 0)) {
      if (firstKeyOf(bytes) === ABORT_KEY) aborted.delete(producer)
    } else if (!batch.isTransactional(bytes, 0) || !aborted.has(producer)) {
      offsets.push(...offsetsIn(bytes))
    }
  }
  return offsets
}

/** The first message of each set wraps the offsets 40 to 42. */
function legacyOffsets(t: Test): void {
  const sets: Body[] = linesOf('test/golden/legacy-sets.jsonl').map((line) => JSON.parse(line))
  for (const { magic, valueAt, expected } of [
    { magic: 0, valueAt: 26, expected: [40, 41, 42] },
    { magic: 1, valueAt: 34, expected: [0, 1, 2] },
  ]) {
    const set = sets.find(
      (each) => each.magic === magic && each.compression === batch.CompressionType.GZIP,
    )!
    const wrapper = batch.batchAt(Buffer.from(set.bytes, 'base64'), 0)
    const inner = gunzipSync(wrapper.subarray(valueAt))
    const offsets: number[] = []
    for (let at = 0; at < inner.length; at += batch.batchSize(inner, at))
      offsets.push(batch.baseOffset(inner, at))
    t.strictSame([wrapper[16], batch.baseOffset(wrapper, 0), offsets], [magic, 42, expected])
  }
}

async function coordinators(t: Test): Promise<void> {
  const partitionOf = (id: string): number => {
    const hash = id.split('').reduce((sum, unit) => (31 * sum + unit.charCodeAt(0)) | 0, 0)
    return hash === -2147483648 ? 0 : Math.abs(hash) % 50
  }
  t.equal(partitionOf('billing'), 9, 'the example')
  for (const id of ['billing', 'audit', 'polygenelubricants', '🎉']) {
    const expected = [partitionOf(id)]
    t.strictSame(await responsesOf('protocol-rules', `the partitions of ${id}`), [
      { groups: expected, transactions: expected },
    ])
  }
}

function javaResultOf(label: string): string | undefined {
  const rows = linesOf('test/golden/consumer-protocol.tsv').map((line) => line.split('\t'))
  return rows.find(([first]) => first === label)?.[1]
}

function futureSubscription(t: Test): void {
  t.equal(javaResultOf('future version'), '[a]')
}

function assignors(t: Test): void {
  t.equal(javaResultOf('range'), '[a-0, a-1, b-0, b-1] [a-2, b-2]')
  t.equal(javaResultOf('roundrobin'), '[a-0, a-2, b-1] [a-1, b-0, b-2]')
  t.equal(javaResultOf('first cooperative rebalance'), '[a-0, a-1] []')
  t.equal(javaResultOf('second cooperative rebalance'), '[a-0, a-1] [a-2]')
}
