import { t } from '#tap'
import { systemClock } from '../../../../../src/env/time/clock.ts'
import { type RunningBroker, startBroker } from '../../../../../src/index.ts'
import { GROUPS_PER_SLICE } from '../../../../../src/tools/admin/inspect/topic-groups.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { until } from '../../../../support/until.ts'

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
    notices: { length: 0 },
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

/** Returns the groups `g00`, `g01` and so on. Every third one has not committed the first record of `late`. */
function groupsOf(count: number) {
  const ids = Array.from({ length: count }, (_, index) => `g${String(index).padStart(2, '0')}`)
  const behind = ids.filter((_, index) => index % 3 === 0)
  const groups = ids.map((id) => [id, { offsets: { late: behind.includes(id) ? 0 : 1 } }])
  return {
    ids,
    behind,
    seed: { topics: { late: { records: [{ value: 'a' }] } }, groups: Object.fromEntries(groups) },
  }
}

t.test('each group has its own offsets, in every slice of groups', async (t) => {
  const { ids, behind, seed } = groupsOf(2 * GROUPS_PER_SLICE + 3)
  await using broker = await startBroker({ seed })
  const { lines, notices } = await start(broker, 'records late late --json').done
  assertMatch(t, JSON.parse(lines[0]!).records, [{ groups: ids, notCommittedBy: behind }])
  t.strictSame(notices, [])
})

t.test('a group whose offsets cannot be read causes a warning', async (t) => {
  await using broker = await startBroker({ seed: groupsOf(2).seed })
  broker.faults.error('OffsetFetch', 'GROUP_AUTHORIZATION_FAILED')
  const { notices, exitCode } = await start(broker, 'records late,').done
  assertMatch(t, notices, [
    /^warning: The lists of groups may be incomplete: cannot read the offsets of 2 groups, such as g00 /,
  ])
  t.equal(exitCode, 0)
})

t.test(
  'a long output is in order, and loads the groups again only when they are old',
  async (t) => {
    const partOf = (rest: number) => ({
      configs: KEEP,
      records: Array.from({ length: 1300 }, (_, i) => ({
        value: `${2 * i + rest}`,
        timestamp: START_MS + 2 * i + rest,
      })),
    })
    await using broker = await startBroker({
      seed: { topics: { even: partOf(0), odd: partOf(1) } },
    })
    const lookups = broker.faults.add({ kind: 'delay', api: 'ListGroups', ms: 1 })
    const read = async (msPerLine: number) => {
      const values: number[] = []
      const clock = { ...systemClock, monotonicMs: () => msPerLine * values.length }
      const args = ['even', 'odd', '--all', '-b', broker.bootstrapServers]
      const print = (line: string) => void values.push(Number(line.trim().split(/ +/).at(-1)))
      await runCommand('records', args, {}, print, { clock })
      return values.slice(1)
    }
    const all = Array.from({ length: 2600 }, (_, index) => index)
    const fetches = broker.faults.add({ kind: 'delay', api: 'Fetch', ms: 1 })
    t.strictSame(await read(0), all)
    t.ok(fetches.hits <= 10, 'the records that fit in memory are fetched together')
    t.equal(lookups.hits, 1)
    t.strictSame(await read(2), all)
    // The table prints its first two steps of 1000 records together.
    t.equal(lookups.hits, 1 + 2, 'once for each printed step')
  },
)

t.test('a partition that exceeds its share of memory is read in several steps', async (t) => {
  await using broker = await startBroker({
    seed: { topics: { large: { configs: KEEP }, small: { configs: KEEP } } },
  })
  const expected: string[] = []
  for (let i = 0; i < 24; i++) {
    await broker
      .topic('large')
      .produce({ key: `${i}`, value: 'x'.repeat(400_000), timestamp: START_MS + 2 * i })
    await broker
      .topic('small')
      .produce({ key: `${i}`, value: 'x', timestamp: START_MS + 2 * i + 1 })
    expected.push(`large:${i}`, `small:${i}`)
  }
  t.strictSame((await start(broker, 'records large small -f %t:%k\\n').done).lines, expected)
  const limited = await start(broker, 'records large small --max 47 -f %t:%k\\n').done
  t.strictSame(limited.lines, expected.slice(0, 47))
  t.strictSame(limited.notices, [])
})

t.test('a hint names at most three internal topics', async (t) => {
  const topics = Object.fromEntries(['a', 'b', 'c', 'd'].map((name) => [`_confluent-${name}`, {}]))
  await using broker = await startBroker({ seed: { topics } })
  t.strictSame((await start(broker, 'records _confluent-?').done).notices, [
    'no topic matches _confluent-?; internal topics such as _confluent-a, _confluent-b, _confluent-c are read only by name',
  ])
})
