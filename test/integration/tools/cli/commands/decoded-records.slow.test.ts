import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { avro } from '../../../../../src/tools/schema-registry/avro/index.ts'
import { framed } from '../../../../../src/tools/schema-registry/decoding/framing.ts'
import { parseJson } from '../../../../../src/util/json.ts'
import { assertMatch } from '../../../../support/assert-match.ts'

const SCHEMA = JSON.stringify({
  type: 'record',
  name: 'Order',
  fields: [{ name: 'total', type: 'int' }],
})

t.test('records are decoded with their schemas from any registry', async (t) => {
  const broker = await startBroker({
    schemaRegistry: true,
    seed: { schemas: { 'orders-value': { versions: [{ schema: SCHEMA }] } } },
  })
  t.teardown(() => broker.close())
  const url = broker.schemaRegistry!.url
  const response = await fetch(`${url}/subjects/orders-value/versions/1`)
  const { guid } = (await response.json()) as { guid: string }
  const order = avro.encode({ schema: SCHEMA, references: [] }, parseJson('{"total": 7}'))
  const guidHeader = Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex')
  await broker
    .topic('orders')
    .produce(
      { value: Buffer.concat([Buffer.from([0, 0, 0, 0, 1]), order]) },
      { value: order, headers: { __value_schema_id: guidHeader } },
      { value: Buffer.from('plain') },
    )
  const printRecords = async (...more: string[]) => {
    const args = ['orders', '--bootstrap', broker.bootstrapServers, ...more]
    const printed: string[] = []
    const last = await runCommand('records', args, {}, (line) => printed.push(line))
    return [...printed, ...last].join('\n')
  }
  const followed = ['--follow', '--max', '3']
  for (const more of [[], ['--schema-registry', url], ['--from', '1h'], followed]) {
    const note = more === followed ? '' : ' +no schema'
    t.match(
      await printRecords(...more),
      new RegExp(` {"total":7}\n.* {"total":7} .*__value_schema_id=.*\n.* plain${note}$`),
      more.join(),
    )
  }
  const { records } = JSON.parse(await printRecords('--json'))
  assertMatch(t, records, [
    { value: '\u0000\u0000\u0000\u0000\u0001\u000e', decodedValue: { total: 7 } },
    {},
    {},
  ])
  t.notOk('decodedValue' in records[2])
  await broker.faults.error('GET /schemas/**', 403).ready
  await t.rejects(printRecords('--schema-registry', url), { message: /responded: Injected fault/ })
})

t.test('a long read prints and filters keys and values as its first records are', async (t) => {
  const fields = [
    { name: 'id', type: 'long' },
    { name: 'note', type: 'string' },
  ]
  const value = { schema: JSON.stringify({ type: 'record', name: 'V', fields }), references: [] }
  const key = { schema: SCHEMA, references: [] }
  const schemas = {
    'orders-key': { versions: [{ schema: key.schema }] },
    'orders-value': { versions: [{ schema: value.schema }] },
  }
  const broker = await startBroker({ schemaRegistry: true, seed: { schemas } })
  t.teardown(() => broker.close())
  const rows = Array.from({ length: 4500 }, (_, id) => ({
    id,
    key: `{"total":${100 * id}}`,
    value: id % 7 === 6 ? null : `{"id":${id},"note":"${['a', 'é\u2028', 'b\x7f'][id % 3]}"}`,
  }))
  await broker.topic('orders').produce(
    ...rows.map((row) => ({
      key: framed(1, avro.encode(key, parseJson(row.key))),
      value: row.value === null ? null : framed(2, avro.encode(value, parseJson(row.value))),
    })),
  )
  const print = async (...more: string[]): Promise<string[]> => {
    const printed: string[] = []
    const args = ['orders', '--exit', '--bootstrap', broker.bootstrapServers, ...more]
    await runCommand('consume', args, {}, (line) => printed.push(line))
    return printed.join('\n').split('\n')
  }
  const cases: [string[], typeof rows][] = [
    [[], rows],
    [['--from', '1h'], rows],
    [['--filter', 'note=a'], rows.filter(({ id, value }) => value && id % 3 === 0)],
    [['--filter', 'note!=a'], rows.filter(({ id, value }) => !value || id % 3 !== 0)],
    [['--key-filter', 'total>=300000', '--num', '5'], rows.slice(3000, 3005)],
    [
      ['--filter', 'id>2500', '--search', '4000'],
      rows.filter(({ id, key, value }) => id > 2500 && value && (key + value).includes('4000')),
    ],
  ]
  for (const [options, expected] of cases) {
    const lines = expected.map((row) => `${row.key} ${row.value ?? ''}`)
    t.strictSame(await print('-f', '%k %s\\n', ...options), lines, options.join(' '))
  }
  const lines = await print('--json')
  t.notOk(lines.some((line) => /[\x7f\u2028]/.test(line)))
  t.strictSame(
    lines
      .map((line) => JSON.parse(line))
      .map((each) => [each.decodedKey, each.decodedValue ?? null]),
    rows.map((row) => [JSON.parse(row.key), JSON.parse(row.value ?? 'null')]),
  )
})
