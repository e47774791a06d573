import { isUtf8 } from 'node:buffer'
import { t } from '#tap'
import { poisoned, poisonKindsFor } from '../../../../src/tools/explore/disturbances/poison.ts'

const damaged = (value: Buffer | null) =>
  poisonKindsFor(value).map((kind) => poisoned(kind, value!))

t.test('damaged JSON fails to parse, even after lenient decoding', async (t) => {
  for (const text of ['{}', '[1]\n', '{"id": "ä"}', `{"a":1}${' '.repeat(20)}`]) {
    const values = damaged(Buffer.from(text))
    t.equal(values.length, 2)
    for (const value of values) t.throws(() => JSON.parse(value.toString()), SyntaxError)
  }
})

t.test('the damage depends on the format', async (t) => {
  const inHex = (hex: string) =>
    damaged(Buffer.from(hex, 'hex')).map((each) => each.toString('hex'))
  t.strictSame(inHex('00000000010261'), ['007ffffff00261', '000000000102'])
  t.strictSame(inHex('0000000000000007'), ['00000000000000'])
  t.strictSame(damaged(Buffer.from('order 1')).map(isUtf8), [false])
  t.strictSame([damaged(null), damaged(Buffer.alloc(0))], [[], []])
})
