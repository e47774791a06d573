// The format of docs/protocol/record-batches.md, without compression.
import {
  array,
  bytesAfter,
  int8,
  int16,
  int32,
  int64,
  plainStruct,
  Reader,
  uint32,
  varint,
  varlong,
} from './types.js'

const MAGIC = 2
const COMPRESSION = 0x07
const LOG_APPEND_TIME = 0x08
const TRANSACTIONAL = 0x10
const CONTROL = 0x20
const ABORT_MARKER = 0
/** The size of `baseOffset` and `batchLength`. */
const PREFIX_BYTES = 12

const varBytes = bytesAfter(varint)
const Record = plainStruct({
  attributes: int8,
  timestampDelta: varlong,
  offsetDelta: varint,
  key: varBytes,
  value: varBytes,
  headers: array(plainStruct({ key: varBytes, value: varBytes }), varint),
})
const Head = plainStruct({ partitionLeaderEpoch: int32, magic: int8, crc: uint32 })
/** The header fields that the checksum covers, up to `recordsCount`. */
const Checked = plainStruct({
  attributes: int16,
  lastOffsetDelta: int32,
  baseTimestamp: int64,
  maxTimestamp: int64,
  producerId: int64,
  producerEpoch: int16,
  baseSequence: int32,
})
const Records = array(varBytes, int32)
const Batch = plainStruct({ baseOffset: int64, content: bytesAfter(int32) })

function crc32c(buffer) {
  let crc = 0xffffffff
  for (const byte of buffer) {
    crc ^= byte
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0)
  }
  return ~crc >>> 0
}

/** Encodes a transactional batch. Each record has a `timestamp`, a `key`, a `value` and `headers`. */
export function encodeBatch(records, { producerId, producerEpoch }, baseSequence) {
  const timestamps = records.map(({ timestamp }) => timestamp)
  const [baseTimestamp] = timestamps
  const header = Checked.encode({
    attributes: TRANSACTIONAL,
    lastOffsetDelta: records.length - 1,
    baseTimestamp,
    maxTimestamp: timestamps.toSorted((a, b) => Number(b - a))[0],
    producerId,
    producerEpoch,
    baseSequence,
  })
  const encoded = records.map((record, offsetDelta) => {
    const timestampDelta = record.timestamp - baseTimestamp
    return Record.encode({ ...record, attributes: 0, timestampDelta, offsetDelta })
  })
  const checked = Buffer.concat([header, Records.encode(encoded)])
  const head = Head.encode({ partitionLeaderEpoch: -1, magic: MAGIC, crc: crc32c(checked) })
  return Batch.encode({ baseOffset: 0n, content: Buffer.concat([head, checked]) })
}

function decodeBatch({ baseOffset, content }) {
  const reader = new Reader(content)
  const { magic, crc } = Head.decode(reader)
  const name = `The batch at offset ${baseOffset}`
  if (magic !== MAGIC) throw new Error(`${name} has the unsupported format ${magic}`)
  if (crc !== crc32c(reader.rest)) throw new Error(`${name} has a wrong checksum`)
  const { attributes, producerId, ...header } = Checked.decode(reader)
  if (attributes & COMPRESSION) throw new Error(`${name} is compressed, which is not supported`)
  const records = Records.decode(reader).map((encoded) => {
    const { offsetDelta, timestampDelta, key, value, headers } = Record.decode(new Reader(encoded))
    const timestamp =
      attributes & LOG_APPEND_TIME ? header.maxTimestamp : header.baseTimestamp + timestampDelta
    return { offset: baseOffset + BigInt(offsetDelta), timestamp, key, value, headers }
  })
  const lastOffset = baseOffset + BigInt(header.lastOffsetDelta)
  return { attributes, producerId, lastOffset, records }
}

/** Yields the complete batches. The last batch of a response can be partial. */
function* batchesOf(buffer) {
  const reader = new Reader(buffer)
  const isComplete = ({ rest }) =>
    rest.length >= PREFIX_BYTES && rest.length >= PREFIX_BYTES + rest.readInt32BE(8)
  while (isComplete(reader)) yield decodeBatch(Batch.decode(reader))
}

/** Returns the committed records of a fetched partition from `fetchOffset`, and the next fetch offset. */
export function readCommitted({ records: buffer, abortedTransactions }, fetchOffset) {
  let upcoming = abortedTransactions ?? []
  const aborted = new Set()
  const visible = []
  let nextOffset = fetchOffset
  for (const { attributes, producerId, lastOffset, records } of batchesOf(buffer)) {
    for (const each of upcoming) if (each.firstOffset <= lastOffset) aborted.add(each.producerId)
    upcoming = upcoming.filter(({ firstOffset }) => firstOffset > lastOffset)
    if (attributes & CONTROL) {
      if (records[0]?.key.readInt16BE(2) === ABORT_MARKER) aborted.delete(producerId)
    } else if (!(attributes & TRANSACTIONAL && aborted.has(producerId))) {
      visible.push(records.filter(({ offset }) => offset >= fetchOffset))
    }
    nextOffset = lastOffset + 1n
  }
  return { records: visible.flat(), nextOffset }
}
