import { readFileSync } from 'node:fs'
import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { type FaultSpec, startBroker } from '../../src/index.ts'
import { ConfigResourceType } from '../../src/metadata/config/resource.ts'
import { faultKinds } from '../../src/tools/embedded/faults/check-spec.ts'
import { profileProperties } from '../../src/tools/embedded/options/profiles.ts'
import { ControlFixture } from '../support/harness/control/control-fixture.ts'

const FAULTS = 'docs/reference/testing/faults.md'

/** Returns the cells, without backticks, of each table row that starts with a code span. */
function rowsOf(page: string, heading: string): readonly (readonly string[])[] {
  const text = readFileSync(page, 'utf8')
  const [, section = ''] = text.split(new RegExp(`^## ${heading}$`, 'm'))
  const [own = ''] = section.split(/^## /m)
  return own
    .split('\n')
    .filter((line) => line.startsWith('| `'))
    .map((line) =>
      line
        .split('|')
        .slice(1, -1)
        .map((cell) => cell.trim().replace(/^`|`$/g, '')),
    )
}

t.test('each setting of the test profile is listed with its Kafka default', async (t) => {
  const rows = rowsOf('docs/reference/testing/profiles.md', 'Settings of test')
  const listed = new Map(rows.map(([name, , test]) => [name, test]))
  t.strictSame(listed, new Map(profileProperties('test')))
  await using broker = await startBroker({ profile: 'kafka' })
  const admin = new Kafka(broker.clients.kafkajs()).admin()
  await admin.connect()
  t.teardown(() => admin.disconnect())
  const { resources } = await admin.describeConfigs({
    includeSynonyms: false,
    resources: [{ type: ConfigResourceType.BROKER, name: String(broker.nodeId) }],
  })
  const configs = new Map(
    resources[0]!.configEntries.map(({ configName, configValue }) => [configName, configValue]),
  )
  for (const [name, kafka, test] of rows) {
    t.equal(configs.get(name!), kafka, name!)
    t.not(kafka, test, `${name} differs`)
  }
})

t.test('each kind of fault is listed, with equivalent code and JSON', async (t) => {
  const rows = rowsOf(FAULTS, 'Kinds of faults')
  t.strictSame(
    rows.map(([kind]) => kind),
    faultKinds,
  )
  for (const [kind, code, data] of rows) {
    await using broker = await startBroker({ tls: true })
    const spec = JSON.parse(data!) as FaultSpec
    t.equal(spec.kind, kind)
    const inCode = new Function('faults', `return faults.${code!.replace('await ', '')}`)
    const fault = await inCode(broker.faults)
    t.strictSame(fault.spec, broker.faults.add(spec).spec, code!)
    await broker.faults.clear()
  }
})

t.test('selectors and triggers are listed', async (t) => {
  await using broker = await startBroker()
  const produce = { kind: 'error', api: 'Produce', error: 'UNKNOWN_SERVER_ERROR' } as const
  const selectors = rowsOf(FAULTS, 'Selectors').flatMap(([names]) => names!.match(/\w+/g))
  t.strictSame([...selectors].sort(), [
    'broker',
    'clientId',
    'connection',
    'group',
    'header',
    'key',
    'partition',
    'topic',
    'transactionalId',
    'value',
  ])
  const triggers = rowsOf(FAULTS, 'Triggers')
  t.equal(triggers.length, 5)
  for (const [code, data] of triggers) {
    if (data === '') continue
    const spec = { ...produce, ...JSON.parse(`{${data}}`) }
    const inCode = new Function('fault', `return fault${code}`)
    const expected = spec.once ? { ...produce, times: 1 } : broker.faults.add(spec).spec
    t.strictSame(inCode(broker.faults.add(produce)).spec, expected, code!)
  }
  await broker.faults.clear()
})

t.test('each metric is listed, with its type, labels and meaning', async (t) => {
  const control = await ControlFixture.start(t, { seed: { topics: { a: {} } } })
  // Generate traffic, because labels appear only on samples. Follower and share metrics have no
  // samples here, so their labels are added below.
  const client = control.fixture.client()
  const entity = [{ entityType: 'user', entityName: null }]
  const keys = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage']
  const ops = keys.map((key) => ({ key, value: 1e9, remove: false }))
  await client.request('AlterClientQuotas', 1, { entries: [{ entity, ops }], validateOnly: false })
  await client.produce({ a: [0] })
  await client.fetch('a')
  await control.fixture.initTransactions('t')
  const { text } = await control.request('GET', '/metrics')
  const found = text.split('# HELP ').slice(1)
  const metrics = found.map((metric) => {
    const [, name, help, type] = /^(\S+) (.*)\n# TYPE \S+ (\w+)\n/.exec(metric)!
    const labels = [...metric.matchAll(/[{,](\w+)="/g)].map(([, label]) => label!)
    const isFollowerMetric = name === 'kafka_server_fetcherlagmetrics_consumerlag'
    if (isFollowerMetric) labels.push('clientId', 'topic', 'partition')
    const isShareMetric = name!.startsWith('kafka_server_sharepartitionmetrics')
    if (isShareMetric) labels.push('group', 'topic', 'partition')
    return [name, type, [...new Set(labels)].join(', '), help]
  })
  const rows = rowsOf('docs/reference/metrics.md', 'All metrics')
  const table = metrics.map(([name, ...cells]) => `| \`${name}\` | ${cells.join(' | ')} |`)
  t.strictSame(rows, metrics, `the table has to be:\n${table.join('\n')}`)
})

t.test('each setting that the profile fast adds is listed', async (t) => {
  const rows = rowsOf('docs/reference/testing/profiles.md', 'Settings of fast')
  const listed = rows.map(([name, value]) => [name, value] as const)
  t.strictSame(new Map([...profileProperties('test'), ...listed]), profileProperties('fast'))
  t.strictSame(profileProperties('ci'), profileProperties('fast'))
})
