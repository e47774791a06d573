// Reads the partition that `record-partition.ts` has copied from Apache Kafka, as the rules describe it.
import { readdirSync, readFileSync } from 'node:fs'
import type { Test } from '#tap'
import * as batch from '../../../src/protocol/records/batch.ts'
import { RECORD_TIMESTAMP_MS } from '../../support/requests/fixtures.ts'

export const FILE_CHECKS: Readonly<Record<string, (t: Test) => void>> = {
  'Timestamps of records': appendTime,
  'Files of a partition': partitionFiles,
  'The offset index': offsetIndex,
  'The time index': timeIndex,
  'The transaction index': transactionIndex,
  'Preallocated index files': preallocation,
}

const DIRECTORY = 'test/golden/orders-0'
/** The base offsets of the segment with several batches, and of the active one. */
const CLOSED = 1
const ACTIVE = 12
const INDEX_INTERVAL_BYTES = 100

const nameOf = (baseOffset: number, type: string): string =>
  `${String(baseOffset).padStart(20, '0')}.${type}`
const read = (baseOffset: number, type: string): Buffer =>
  readFileSync(`${DIRECTORY}/${nameOf(baseOffset, type)}`)

const log = read(CLOSED, 'log')
const positions = [...batch.batchesOf(log)]

/** Encodes big-endian integers in hex. */
function hexOf(...fields: (readonly [bytes: number, value: number])[]): string {
  return fields.map(([bytes, value]) => value.toString(16).padStart(2 * bytes, '0')).join('')
}

function indexedPositions(): number[] {
  const indexed: number[] = []
  for (const at of positions)
    if (at - (indexed.at(-1) ?? 0) > INDEX_INTERVAL_BYTES) indexed.push(at)
  return indexed
}

function appendTime(t: Test): void {
  t.ok(batch.attributes(log, 0) & 0b1000)
  t.equal(batch.baseTimestamp(log, 0), RECORD_TIMESTAMP_MS)
  t.ok(batch.maxTimestamp(log, 0) > RECORD_TIMESTAMP_MS + 1)
  t.ok(batch.isChecksumValid(log, 0))
}

function partitionFiles(t: Test): void {
  t.equal(batch.baseOffset(log, 0), CLOSED)
  t.equal(batch.nextBatch(log, positions.at(-1)!), log.length)
  for (const baseOffset of [CLOSED, ACTIVE]) t.equal(read(baseOffset, 'snapshot').readInt16BE(0), 1)
  t.equal(readFileSync(`${DIRECTORY}/leader-epoch-checkpoint`, 'utf8'), '0\n1\n0 0\n')
  t.match(readFileSync(`${DIRECTORY}/partition.metadata`, 'utf8'), /^topic_id: [\w-]{22}$/m)
}

function offsetIndex(t: Test): void {
  const entries = indexedPositions().map((at) =>
    hexOf([4, batch.lastOffset(log, at) - CLOSED], [4, at]),
  )
  t.equal(entries.length, 2)
  t.equal(read(CLOSED, 'index').toString('hex'), entries.join(''))
  t.equal(read(0, 'index').length, 0)
}

function timeIndex(t: Test): void {
  const entries = [...indexedPositions(), positions.at(-1)!].map((at) =>
    hexOf([8, batch.maxTimestamp(log, at)], [4, batch.lastOffset(log, at) - CLOSED]),
  )
  t.equal(read(CLOSED, 'timeindex').toString('hex'), entries.join(''))
}

function transactionIndex(t: Test): void {
  const marker = batch.baseOffset(log, positions.find((at) => batch.isControl(log, at))!)
  t.equal(
    read(CLOSED, 'txnindex').toString('hex'),
    hexOf([2, 0], [8, batch.producerId(log, 0)], [8, CLOSED], [8, marker], [8, marker + 1]),
  )
  t.strictSame(
    readdirSync(DIRECTORY).filter((name) => name.endsWith('.txnindex')),
    [nameOf(CLOSED, 'txnindex')],
  )
}

/** The topic has `segment.index.bytes=100`. */
function preallocation(t: Test): void {
  t.strictSame(read(ACTIVE, 'index'), Buffer.alloc(96))
  t.strictSame(read(ACTIVE, 'timeindex'), Buffer.alloc(96))
  t.equal(read(0, 'timeindex').length, 12)
}
