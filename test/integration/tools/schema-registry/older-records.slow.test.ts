import { t } from '#tap'
import { RegistryFixture } from '../../../support/schema-registry/registry-fixture.ts'

/** Keys as Confluent's registry wrote them before version 4: the same fields in another order. */
const RECORDS = [
  {
    key: '{"subject":"orders","version":1,"magic":0,"keytype":"SCHEMA"}',
    value: '{"subject":"orders","version":1,"id":1,"schema":"\\"int\\"","deleted":false}',
  },
  {
    key: '{"subject":"orders","magic":0,"keytype":"CONFIG"}',
    value: '{"compatibilityLevel":"NONE"}',
  },
]

t.test('records of an older registry can be permanently deleted', async (t) => {
  const configs = { 'cleanup.policy': 'compact' }
  const seed = { topics: { _schemas: { partitions: 1, configs, records: RECORDS } } }
  const registry = await RegistryFixture.start(t, { seed })
  t.match(await registry.get('/subjects/orders/versions/1'), { id: 1, schema: '"int"' })
  t.match(await registry.get('/config/orders'), { compatibilityLevel: 'NONE' })
  t.equal((await registry.request('DELETE', '/subjects/orders')).status, 200)
  t.equal((await registry.request('DELETE', '/subjects/orders?permanent=true')).status, 200)

  const records = await registry.broker.topic('_schemas').records()
  const last = new Map(records.map(({ key, value }) => [key, value]))
  for (const { key } of RECORDS) t.equal(last.get(key), null, `${key} is gone after a compaction`)
})
