// The number of records that the commands print, and results that exceed what they hold in memory.
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { LazyConnections } from '../../../../../src/tools/cli/context/connections.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { assertMatch } from '../../../../support/assert-match.ts'

const numbers = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, i) => from + i)

/** A topic whose records have the values v0, v1 and so on. Each partition has consecutive ones. */
const topicOf = (count: number, partitions: number) => ({
  partitions,
  records: numbers(0, count).map((n) => ({
    partition: Math.floor((n * partitions) / count),
    value: `v${n}`,
  })),
})

const broker = await startBroker({
  controlPort: 0,
  seed: {
    topics: {
      few: topicOf(6, 2),
      exact: topicOf(1000, 2),
      over: topicOf(1001, 2),
      many: topicOf(1500, 2),
      huge: topicOf(10_001, 1),
    },
    shareGroups: { few: { offsets: { few: 0 } }, many: { offsets: { many: 0 } } },
  },
})
t.teardown(() => broker.close())
const KAFKA = `--bootstrap ${broker.bootstrapServers}`
const CONTROL = `--control ${broker.controlUrl}`

/** @param onWrite is called before each part of a streamed output is accepted */
async function run(line: string, isTerminal = false, onWrite?: () => Promise<void>) {
  const [name, ...args] = line.split(' ')
  const notices: string[] = []
  let streamed = ''
  const write = async (data: string | Uint8Array) => {
    if (data.length > 0) await onWrite?.()
    streamed += data
  }
  const host = { write, notify: (text: string) => notices.push(text), isTerminal }
  const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
  const rest = await runCommand(name!, args, environment, undefined, host)
  const text = streamed + rest.join('\n')
  const values = (text.match(/(?<=\bv)\d+/g) ?? []).map(Number)
  return { text, values, notices, isStreamed: streamed !== '' }
}

for (const target of [KAFKA, `${KAFKA} --from earliest`, CONTROL]) {
  t.test(`only a table on a terminal has a default limit: ${target}`, async (t) => {
    const valuesOf = async (line: string, isTerminal: boolean) => {
      const { values, notices } = await run(`records ${line} ${target}`, isTerminal)
      t.strictSame(notices, [], line)
      return values
    }
    t.strictSame(await valuesOf('many', false), numbers(0, 1500))
    for (const option of ['--json', '--all', '--format %s,', '--num 0', '--num 2000'])
      t.strictSame(await valuesOf(`many ${option}`, true), numbers(0, 1500), option)
    t.strictSame(await valuesOf('exact', true), numbers(0, 1000))
    const { values, notices } = await run(`records over ${target}`, true)
    t.strictSame(values, numbers(0, 1000))
    assertMatch(t, notices, [/^the table stops at 1000 records; use --all .*--num N .*--last N/])
  })

  t.test(`JSON states that a limit has omitted records: ${target}`, async (t) => {
    for (const [limit, truncated] of [
      [3, true],
      [5, true],
      [6, undefined],
    ] as const) {
      const { text, values, notices } = await run(`records few --json --num ${limit} ${target}`)
      t.strictSame(
        [values, JSON.parse(text).truncated, notices],
        [numbers(0, limit), truncated, []],
      )
    }
    t.equal((await run(`records few --json --key x ${target}`)).text, '{"records":[]}\n')
  })
}

t.test('a result can exceed a response of the control API', async (t) => {
  t.strictSame((await run(`records huge --json ${CONTROL}`)).values, numbers(0, 10_001))
  const { text, values } = await run(`records huge --json --num 10000 ${CONTROL}`)
  t.strictSame([values, JSON.parse(text).truncated], [numbers(0, 10_000), true])
})

for (const option of ['--num', '--max']) {
  t.test(`${option} is a total in every command`, async (t) => {
    for (const line of [
      'records few',
      'consume few',
      'export few',
      `wait messages few 6 ${CONTROL}`,
    ])
      t.match(
        await run(`${line} ${option} 4`),
        { values: { length: 4 }, notices: { length: 0 } },
        line,
      )
    t.strictSame((await run(`wait messages few ${option} 4 ${CONTROL}`)).values, numbers(0, 4))
    const target = `copy${option}`
    await broker.createTopic(target)
    t.equal((await run(`resend few --to ${target} ${option} 4`)).text, `resent 4 to ${target}`)
    t.strictSame((await run(`records ${target}`)).values, numbers(0, 4))
    await t.rejects(run(`records few --all ${option} 1`), /--all cannot be used with --num/)
  })
}

t.test("a share group's records have the same limits", async (t) => {
  const json = async (line: string) => {
    const { text, notices } = await run(`groups records ${line} --json ${CONTROL}`, true)
    const { records, truncated = false } = JSON.parse(text)
    return [records.length, truncated, notices]
  }
  t.strictSame(await json('few --num 2'), [2, true, []])
  t.strictSame(await json('few --max 4'), [4, true, []])
  t.strictSame(await json('few --num 6'), [6, false, []])
  t.strictSame(await json('many'), [1500, false, []])
  const table = async (isTerminal: boolean) => {
    const { text, notices } = await run(`groups records many ${CONTROL}`, isTerminal)
    return [text.match(/^many /gm)!.length, notices]
  }
  t.strictSame(await table(false), [1500, []])
  t.strictSame(await table(true), [1000, ['the table stops at 1000 records; use --num N for more']])
})

t.test('the journal has the same limits', async (t) => {
  const after = broker.journal.entries().at(-1)!.number
  const connections = new LazyConnections(() => undefined, {
    SAMSA_BOOTSTRAP: broker.bootstrapServers,
  })
  const { brokers } = await connections.kafka()
  for (let round = 0; round < 10; round++) {
    await Promise.all(Array.from({ length: 101 }, () => brokers.topics([])))
  }
  await connections.close()
  const count = broker.journal.entries({ api: 'Metadata', after }).length
  t.ok(count > 1000)
  const journal = async (options: string, isTerminal: boolean) => {
    const line = `journal --api Metadata --after ${after} ${CONTROL}${options}`
    const { text, notices } = await run(line, isTerminal)
    return [text.match(/Metadata/g)!.length, notices]
  }
  t.strictSame(await journal('', false), [count, []])
  t.strictSame(await journal(' --json', true), [count, []])
  t.strictSame(await journal(' --num 3', true), [3, []])
  t.strictSame(await journal(' --max 3', false), [3, []])
  t.strictSame(await journal('', true), [
    1000,
    ['the output has only the last 1000 entries; use --num N for more'],
  ])
})

t.test('a table is streamed beyond 1000 records or 8 MiB, under one header', async (t) => {
  const records = numbers(0, 9).map((n) => ({ value: `v${n} `.padEnd(1_000_000, '.') }))
  await broker.seed({ topics: { wide: { records } } })
  for (const [line, count, isStreamed] of [
    ['exact', 1000, false],
    ['over', 1001, true],
    ['wide --num 8', 8, false],
    ['wide', 9, true],
  ] as const) {
    const result = await run(`records ${line}`)
    t.strictSame([result.values, result.isStreamed], [numbers(0, count), isStreamed], line)
    t.equal(result.text.trimEnd().split('\n').length, 1 + count)
    t.match(result.text, /^PARTITION +OFFSET +TIME +KEY +VALUE\n/)
  }
})

t.test('a table in a pipe has tombstones and headers', async (t) => {
  const records = [
    { key: 'a', value: null },
    { key: 'b', value: '', headers: { h: '1' } },
    { key: 'c', value: '-' },
  ]
  await broker.seed({ topics: { marked: { records } } })
  const rows = async (line: string) =>
    (await run(line)).text
      .trimEnd()
      .split('\n')
      .map((row) => row.trim().split(/ +/).slice(3).join(' '))
  const fitted = ['KEY VALUE HEADERS', 'a (tombstone)', 'b h=1', 'c -']
  t.strictSame(await rows('records marked'), fitted)
  t.strictSame(await rows(`wait messages marked 3 ${CONTROL}`), fitted)
  t.strictSame(await rows('records marked --follow --num 3'), [
    'KEY VALUE',
    'a (tombstone)',
    'b (headers: h=1)',
    'c -',
  ])
})

t.test('--last reads the records again that it cannot hold', async (t) => {
  // A record counts twice, so that 32 MiB hold 33 of these.
  const records = numbers(0, 90).map((n) => ({
    partition: n % 3,
    key: `v${n}`,
    value: (n % 2 === 0 ? 'even' : 'odd').padEnd(500_000, '.'),
    timestamp: Date.now() - 100_000 + 1000 * n,
  }))
  await broker.seed({ topics: { large: { partitions: 3, records } } })
  const last = async (options: string, onWrite?: () => Promise<void>) => {
    const { text, values, notices } = await run(
      `records large -f %k:%S, ${options}`,
      false,
      onWrite,
    )
    t.equal(text.match(/:500000,/g)!.length, values.length, 'the values are whole')
    return { values, notices }
  }
  t.strictSame(await last('--last 80'), { values: numbers(10, 90), notices: [] })
  t.strictSame(await last('--last 80 --num 40'), { values: numbers(10, 50), notices: [] })
  t.strictSame(await last('--last 44 --search even'), {
    values: numbers(1, 45).map((n) => 2 * n),
    notices: [],
  })

  let trim: Promise<unknown> | undefined
  const { values, notices } = await last('--last 80', async () => {
    trim ??= run('topics trim large --partition 2 --before 30')
    await trim
  })
  const remaining = numbers(10, 90).filter((n) => n < 44 || n % 3 !== 2)
  t.strictSame(values, remaining, 'the first step was read before the deletion')
  t.match(notices.join(), /skipped offsets 14 to 25 of large-2.*skipped offsets 26 to 29 of/)
})
