import { t } from '#tap'
import {
  deletedSubject,
  lastIdRecord,
  type RegistryRecord,
  removedSchema,
  schemaRecord,
} from '../../../../src/tools/schema-registry/state/records.ts'
import { SchemaState } from '../../../../src/tools/schema-registry/state/schema-state.ts'
import { assertMatch } from '../../../support/assert-match.ts'

const replay = (records: readonly RegistryRecord[]): SchemaState => {
  const state = new SchemaState()
  for (const record of records) state.replay({ headers: [], timestamp: 0, ...record })
  return state
}

/** Simulates log compaction: keeps the last record of each key and drops tombstones. */
const compact = (records: readonly RegistryRecord[]): readonly RegistryRecord[] => {
  const last = new Map(records.map((record) => [record.key.toString(), record]))
  return records.filter((each) => each.value !== null && last.get(each.key.toString()) === each)
}

const schema = (subject: string, version: number, id: number) => ({
  subject,
  version,
  id,
  schemaType: 'AVRO' as const,
  schema: `"${id}"`,
  references: [],
  guid: '',
  timestamp: 0,
  deleted: false,
})

t.test("records use Confluent's format", async (t) => {
  const { key, value } = schemaRecord(schema('orders', 1, 7))
  t.equal(String(key), '{"keytype":"SCHEMA","subject":"orders","version":1,"magic":1}')
  const text = '{"subject":"orders","version":1,"id":7,"schema":"\\"7\\"","deleted":false}'
  t.equal(String(value), text)
})

t.test('a compacted topic replays to the same state', async (t) => {
  const records = [
    schemaRecord(schema('a', 1, 1)),
    schemaRecord(schema('a', 2, 2)),
    schemaRecord(schema('b', 1, 3)),
    deletedSubject('a', 1),
    lastIdRecord('.', 3),
    removedSchema('b', 1),
  ]
  for (const state of [replay(records), replay(compact(records))]) {
    t.strictSame([...state.subjects], ['a'])
    assertMatch(t, state.versions('a'), [{ deleted: true }, { deleted: false }])
    t.equal(state.lastId('.'), 3)
    t.equal(state.settings.config(':.__LAST_ID:.'), undefined)
  }
})

t.test('foreign records are ignored', async (t) => {
  const state = replay([schemaRecord(schema('a', 1, 1))])
  const key = Buffer.from('{"keytype":"SCHEMA","subject":"a","version":1,"magic":1}')
  for (const [name, value] of [
    [key, '{'],
    [key, '{"schema":1,"id":1}'],
    [Buffer.from('x'), '{}'],
    [Buffer.from('{"keytype":"SCHEMA"}'), '{}'],
    [null, '{}'],
  ] as const) {
    t.notOk(state.replay({ key: name, value: Buffer.from(value), timestamp: 0, headers: [] }))
  }
  t.equal(state.versions('a').length, 1)
})

t.test('the GUID matches that of Confluent clients', async (t) => {
  const state = replay([
    schemaRecord({
      ...schema('a', 1, 1),
      schema: '"string"',
      metadata: { properties: { a: 'b' } },
    }),
  ])
  // The MD5 of `"string"`, the byte 1, `a` and `b`.
  t.equal(state.version('a', 1)!.guid, '8e0562da-2332-4679-d6fe-700f88a350ad')
})

t.test("a record that has lost a race between Redpanda's nodes is ignored", (t) => {
  const replayed = (...records: [offset: number, seq: number, schema: string][]) => {
    const state = new SchemaState()
    for (const [offset, seq, schema] of records) {
      const key = { keytype: 'SCHEMA', subject: 'a', version: 1, seq, node: 0 }
      const value = Buffer.from(JSON.stringify({ id: 1, schema }))
      state.replay({
        key: Buffer.from(JSON.stringify(key)),
        value,
        offset,
        timestamp: 0,
        headers: [],
      })
    }
    return state.version('a', 1)?.schema
  }
  t.equal(replayed([0, 0, '"int"'], [1, 0, '"long"']), '"int"')
  t.equal(replayed([0, 0, '"int"'], [1, 5, '"long"']), '"long"', 'a copy has other offsets')
  t.end()
})
