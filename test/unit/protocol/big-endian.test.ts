import { t } from '#tap'
import {
  readBigInt64,
  readInt8,
  readInt16,
  readInt32,
  readInt64,
  writeBigInt64,
  writeInt32,
  writeInt64,
} from '../../../src/protocol/big-endian.ts'

t.test('integers are read as Buffer reads them', async (t) => {
  const bytes = Buffer.from('00017f80ffff8000007fffffff0102', 'hex')
  for (let at = 0; at + 4 <= bytes.length; at++) {
    t.strictSame(
      [readInt8(bytes, at), readInt16(bytes, at), readInt32(bytes, at)],
      [bytes.readInt8(at), bytes.readInt16BE(at), bytes.readInt32BE(at)],
    )
  }
})

t.test('an int64 is written as Buffer writes it, and read back', async (t) => {
  const { MAX_SAFE_INTEGER: max } = Number
  for (const value of [0, 1, -1, 2 ** 31, -(2 ** 31) - 1, 2 ** 32, 2 ** 32 - 1, max, -max]) {
    const bytes = Buffer.alloc(9)
    writeInt64(bytes, 1, value)
    t.equal(bytes.readBigInt64BE(1), BigInt(value))
    t.equal(readInt64(bytes, 1), value)
  }
  t.equal(readInt64(Buffer.from('7fffffffffffffff', 'hex'), 0), max)
  t.equal(readInt64(Buffer.from('8000000000000000', 'hex'), 0), -max)
})

t.test('an int64 beyond the safe integer range is written the same way', async (t) => {
  const sizes = [0n, 1n, 2n ** 31n, 2n ** 32n - 1n, 2n ** 32n, 2n ** 53n + 1n, 2n ** 63n - 1n]
  for (const value of sizes.flatMap((size) => [size, -size - 1n])) {
    const bytes = Buffer.alloc(9)
    writeBigInt64(bytes, 1, value)
    t.equal(bytes.readBigInt64BE(1), value)
    t.equal(readBigInt64(bytes, 1), value)
  }
})

t.test('out-of-range values are rejected', async (t) => {
  const bytes = Buffer.alloc(8)
  for (const [read, size] of [
    [readInt8, 1],
    [readInt16, 2],
    [readInt32, 4],
    [readInt64, 8],
  ] as const) {
    t.equal(read(bytes, 8 - size), 0)
    for (const at of [-1, 9 - size]) t.throws(() => read(bytes, at), { name: 'RangeError' })
  }
  t.throws(() => readBigInt64(bytes, 1), { name: 'RangeError' })
  t.throws(() => writeBigInt64(bytes, 1, 0n), { name: 'RangeError' })
  t.throws(() => writeInt32(bytes, 5, 0), { name: 'RangeError' })
  t.throws(() => writeInt32(bytes, 0, 2 ** 31), { name: 'RangeError' })
})
