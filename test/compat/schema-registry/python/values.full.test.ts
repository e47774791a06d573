// @tools confluent-serializers

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../../../src/index.ts'
import { runCommand } from '../../../../src/tools/cli/run.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'
import { python } from '../clients.ts'

const logical = (type: string, logicalType: string) => ({ type, logicalType })
const DECIMAL = { ...logical('bytes', 'decimal'), precision: 24, scale: 2 }
const UUID = '123e4567-e89b-12d3-a456-426614174000'

/** Every logical type of fastavro: the schema, the seed's JSON, Python's text, and the decoded value. */
const FIELDS: readonly [type: unknown, json: string, python: string, decoded: unknown][] = [
  ['long', '9223372036854775807', '9223372036854775807', '9223372036854775807'],
  [DECIMAL, '1234567890123456789012.50', '1234567890123456789012.50', '1234567890123456789012.50'],
  [['null', DECIMAL], '"1.28"', '1.28', '1.28'],
  [{ ...DECIMAL, type: 'fixed', name: 'F', size: 12 }, '"-12.5"', '-12.50', '-12.50'],
  [logical('string', 'uuid'), `"${UUID}"`, UUID, UUID],
  [logical('int', 'date'), '"2026-01-15"', '2026-01-15', 20468],
  [logical('int', 'time-millis'), '"10:00:00.5"', '10:00:00.500000', 36_000_500],
  [logical('long', 'time-micros'), '"10:00:00.000001"', '10:00:00.000001', 36_000_000_001],
  [
    logical('long', 'timestamp-millis'),
    '"2026-01-15T11:00:00+01:00"',
    '2026-01-15 10:00:00+00:00',
    1768471200000,
  ],
  [
    logical('long', 'timestamp-micros'),
    '"1969-12-31T23:59:59.999999Z"',
    '1969-12-31 23:59:59.999999+00:00',
    -1,
  ],
  [
    logical('long', 'local-timestamp-millis'),
    '"2026-01-15T10:00:00"',
    '2026-01-15 10:00:00',
    1768471200000,
  ],
  [
    logical('long', 'local-timestamp-micros'),
    '"2026-01-15T10:00:00.000001"',
    '2026-01-15 10:00:00.000001',
    1768471200000001,
  ],
]
const column = (index: number) => Object.fromEntries(FIELDS.map((row, i) => [`f${i}`, row[index]]))
const AVRO = {
  type: 'record',
  name: 'Row',
  fields: FIELDS.map(([type], i) => ({ name: `f${i}`, type })),
}
const SEED = `
schemas:
  avro-value: { versions: [{ schema: ${JSON.stringify(AVRO)} }] }
  json-value:
    versions: [{ schemaType: JSON, schema: { title: Row, properties: { id: { type: integer } } } }]
  protobuf-value:
    versions:
      - schemaType: PROTOBUF
        schema: 'syntax = "proto3"; message Row { int64 min = 1; uint64 max = 2; bytes data = 3; }'
topics:
  avro:
    valueSchema: avro-value
    records: [{ value: { ${FIELDS.map(([, json], i) => `f${i}: ${json}`).join(', ')} } }]
  json: { valueSchema: json-value, records: [{ value: { id: 18446744073709551615 } }] }
  protobuf:
    valueSchema: protobuf-value
    records: [{ value: { min: -9223372036854775808, max: 18446744073709551615, data: /wA= } }]
`

t.test("Confluent's Python serializers and samsa read each other's values exactly", async (t) => {
  const seed = join(temporaryDirectory(t), 'seed.yaml')
  writeFileSync(seed, SEED)
  await using broker = await startBroker({ schemaRegistry: true, seed })
  const [min, max] = ['-9223372036854775808', '18446744073709551615']
  t.strictSame(await python('values')(broker.schemaRegistry!.url, broker.bootstrapServers), {
    avro: column(2),
    json: { id: max },
    protobuf: { min, max, data: "b'\\xff\\x00'" },
  })
  const decoded = { avro: column(3), protobuf: { min, max, data: '/wA=' } }
  const expected = Object.entries(decoded).map(([topic, value]) => [topic, JSON.stringify(value)])
  for (const [topic, value] of [...expected, ['json', `{"id":${max}}`]]) {
    const args = [topic!, '--json', '--bootstrap', broker.bootstrapServers]
    const [output] = await runCommand('records', args, {})
    const count = output!.replaceAll(' ', '').split(`"decodedValue":${value}`).length - 1
    t.equal(count, 2, `${topic}: the seed's record and Python's, in ${output}`)
  }
})
