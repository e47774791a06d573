import { t } from '#tap'
import {
  encodedData,
  messagePath,
} from '../../../../../src/tools/schema-registry/decoding/framing.ts'

const bytes = (hex: string) => Buffer.from(hex.replaceAll(' ', ''), 'hex')
const record = (value: string, headers: readonly [name: string, value: string][] = []) => ({
  key: null,
  value: bytes(value),
  headers: headers.map(([key, each]) => ({ key, value: bytes(each) })),
})

t.test('the schema id is read from a prefix or a header', async (t) => {
  t.strictSame(encodedData(record('00 00000102 0a'), 'value'), { schema: 258, data: bytes('0a') })
  t.equal(encodedData(record('00 00000102 0a'), 'key'), undefined)
  const guid = '89791762 2336 4186 9674 299b90a802e2'
  const inHeader = record('0a', [['__value_schema_id', `01 ${guid} 00`]])
  t.strictSame(encodedData(inHeader, 'value'), {
    isInHeader: true,
    schema: '89791762-2336-4186-9674-299b90a802e2',
    data: bytes('00 0a'),
  })
  t.match(encodedData(record('0a', [['__value_schema_id', '00 00000007']]), 'value'), { schema: 7 })
})

t.test('unframed data has no schema id', async (t) => {
  for (const value of ['', '00', '00000001', '0000000000000001', '01000000010a', '7b7d']) {
    t.equal(encodedData(record(value), 'value'), undefined, value)
  }
  t.equal(encodedData(record('7b7d', [['__value_schema_id', '0102']]), 'value'), undefined)
})

t.test('Protobuf message indexes are parsed', async (t) => {
  t.strictSame(messagePath(bytes('00 0a')), [[0], 1])
  t.strictSame(messagePath(bytes('04 02 80 01 0a')), [[1, 64], 4])
  for (const none of ['', '02', '01', '06 00', 'ffffffffff']) {
    t.throws(() => messagePath(bytes(none)), none)
  }
})
