import t from 'tap'
import { runCommand } from '../../../../src/cli/run.js'
import { type RunningBroker, startBroker } from '../../../../src/index.js'
import { assertMatch } from '../../../support/assert-match.js'
import { until } from '../../../support/until.js'

const START_MS = Date.parse('2100-01-01T00:00:00Z')
const KEEP = { 'retention.ms': '-1', 'message.timestamp.after.max.ms': `${2 ** 52}` }

const schemaOf = (field: string): string =>
  JSON.stringify({ type: 'record', name: 'Event', fields: [{ name: field, type: 'int' }] })

/** Starts a command, whose results grow while it runs. */
function start(broker: RunningBroker, line: string) {
  const [name, ...args] = [...line.split(' '), '--bootstrap', broker.bootstrapServers]
  const result = { lines: [] as string[], notices: [] as string[], exitCode: 0 }
  const done = runCommand(name!, args, {}, (each) => result.lines.push(each), {
    notify: (notice) => result.notices.push(notice),
    setExitCode: (code) => {
      result.exitCode = code
    },
  }).then((rest) => ({ ...result, lines: [...result.lines, ...rest] }))
  return { result, done }
}

t.test('one command follows a key through the topics', async (t) => {
  const broker = await startBroker({
    seed: {
      schemas: {
        'payments-value': { versions: [{ schema: schemaOf('amount') }] },
        'refunds-value': { versions: [{ schema: schemaOf('refund') }] },
      },
      topics: Object.fromEntries(
        ['orders', 'payments', 'refunds'].map((name) => [name, { partitions: 1, configs: KEEP }]),
      ),
    },
  })
  t.teardown(() => broker.close())
  const run = (line: string) => start(broker, line).done
  const at = (ms: number) => ({ key: '42', timestamp: START_MS + ms })
  await broker
    .topic('orders')
    .produce(
      { ...at(1), value: 'new', headers: { trace: '00-4bf9-01' } },
      { ...at(4), value: 'paid' },
    )
  await broker.topic('payments').produce({ ...at(2), value: Buffer.of(0, 0, 0, 0, 1, 14) })
  await broker.topic('refunds').produce({ ...at(3), value: Buffer.of(0, 0, 0, 0, 2, 16) })
  await broker.seed({
    groups: { billing: { offsets: { orders: 1 } }, shipping: { offsets: { payments: 0 } } },
  })

  t.strictSame(await run('records * --key 42'), {
    lines: [
      'TOPIC     PARTITION  OFFSET  TIME                      KEY  NOT COMMITTED BY  MATCH  VALUE         HEADERS',
      'orders            0       0  2100-01-01T00:00:00.001Z  42   -                 key    new           trace=00-4bf9-01',
      'payments          0       0  2100-01-01T00:00:00.002Z  42   shipping          key    {"amount":7}',
      'refunds           0       0  2100-01-01T00:00:00.003Z  42   (no group)        key    {"refund":8}',
      'orders            0       1  2100-01-01T00:00:00.004Z  42   billing           key    paid',
    ],
    notices: [],
    exitCode: 0,
  })
  t.match((await run('records * --search 4bf9 --all')).lines[1], / header trace: 00-4bf9-01 +new /)
  assertMatch(t, JSON.parse((await run('records * --filter amount>5 --json')).lines[0]!).records, [
    {
      topic: 'payments',
      groups: ['shipping'],
      notCommittedBy: ['shipping'],
      matches: [{ part: 'value', name: 'amount', text: '7' }],
    },
  ])
  t.strictSame((await run('consume refunds orders --last 2')).lines, [
    'refunds\t{"refund":8}',
    'orders\tpaid',
  ])

  const topicsOf = async (selectors: string) => [
    ...new Set((await run(`records ${selectors} -f %t\\n`)).lines.sort()),
  ]
  t.strictSame(await topicsOf('*s'), ['orders', 'payments', 'refunds'])
  t.strictSame(await topicsOf('refunds,o*'), ['orders', 'refunds'])
  t.match((await run('records orders,')).lines[0], /^TOPIC .* NOT COMMITTED BY .* HEADERS$/)
  await t.rejects(run('records ,'), /specify a topic or a pattern/)
  t.strictSame(await topicsOf('o* _schemas'), ['_schemas', 'orders'])
  t.strictSame(await run('records _s* gone orders -f %s\\n'), {
    lines: ['new', 'paid'],
    notices: [
      'no topic matches _s*; internal topics such as _schemas are read only by name',
      'cannot read topic gone: there is no topic gone',
    ],
    exitCode: 1,
  })
  t.match(await run('records * --partition 1'), {
    notices: { 0: 'no selected topic has a partition 1' },
    exitCode: 1,
  })
  t.match(await run('records * --max 3 --json'), {
    lines: { 0: /"truncated":true}$/ },
    notices: { 0: /^the output stops at 3 records, before the end of the topics/ },
  })
})

t.test('a pattern follows the topics that are created later', async (t) => {
  const broker = await startBroker()
  t.teardown(() => broker.close())
  const { result, done } = start(broker, 'consume orders* --num 2')
  await until(() => result.notices.length > 0)
  await broker.topic('other').produce('x')
  await broker.topic('orders').produce('a')
  await broker.topic('orders-dlt').produce('b')
  const { lines, notices } = await done
  t.strictSame(lines.sort(), ['orders\ta', 'orders-dlt\tb'])
  t.strictSame(notices, ['no topic matches orders* yet'])
})
