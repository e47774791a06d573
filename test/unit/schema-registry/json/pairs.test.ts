import t from 'tap'
import { tryPairs } from '../../../support/schema-registry/json/pairs.js'

t.test('a new schema that is reported as compatible accepts the data of the old one', async (t) => {
  const { read, unread } = tryPairs({ seed: 1, compatible: 40 })
  t.ok(read > 250, `${read} pieces of data`)
  t.strictSame(unread, [])
})
