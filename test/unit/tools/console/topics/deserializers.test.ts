import { t } from '#tap'
import { deserialize } from '../../../../../src/tools/console/topics/deserializers.ts'
import { deserializeStandard } from '../../../../../src/tools/console/topics/standard-deserializers.ts'

const UUID = '123e4567-e89b-12d3-a456-426614174000'

t.test('reads numbers exactly, and UUIDs in both forms', async (t) => {
  for (const [name, hex, json] of [
    ['Short', 'fffe', '-2'],
    ['Integer', '01312d00', '20000000'],
    ['Long', '7fffffffffffffff', '9223372036854775807'],
    ['Float', '3dcccccd', '0.1'],
    ['Float', '80000000', '-0.0'],
    ['Float', '7fc00000', '"NaN"'],
    ['Double', '3fb999999999999a', '0.1'],
    ['Double', 'fff0000000000000', '"-Infinity"'],
    ['UUID', UUID.replaceAll('-', ''), `"${UUID}"`],
    ['UUID', Buffer.from(UUID).toString('hex'), `"${UUID}"`],
  ] as const) {
    t.strictSame(deserializeStandard(name, Buffer.from(hex, 'hex')), { json })
  }
  t.strictSame(deserializeStandard('Integer', Buffer.alloc(8)), {
    problem: 'expected 4 bytes, got 8',
  })
})

t.test('decodes the key of an internal record whose value is null or malformed', async (t) => {
  const record = { key: Buffer.from('0000000174', 'hex'), value: null, headers: [] }
  const key = { format: 'TransactionLogKey', json: '{"transactionalId":"t"}' }
  t.strictSame(deserialize('__transaction_state', record), { key, value: undefined })
  t.match(deserialize('__transaction_state', { ...record, value: Buffer.alloc(3) }), {
    key,
    value: { problem: String },
  })
  t.equal(deserialize('orders', record).key, undefined)
})
