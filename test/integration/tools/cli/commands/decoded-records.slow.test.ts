import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { avro } from '../../../../../src/tools/schema-registry/avro/index.ts'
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
