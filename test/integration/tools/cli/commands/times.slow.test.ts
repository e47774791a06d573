// The rules for times at every entry point. The command simulation covers generated timestamps.
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { EVENTS, minute, writeEvents } from '../../../../support/clients/event-times.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { setTimeZone } from '../../../../support/time-zone.ts'

const iso = (n: number): string => new Date(minute(n)).toISOString()
const valuesOf = (records: readonly { value: string | null }[]) => records.map(({ value }) => value)

async function start(t: Test) {
  const topics = { t: { partitions: 2, configs: { 'retention.ms': '-1' } } }
  const broker = await startBroker({
    seed: { topics, groups: { g: { offsets: { t: 0 } } } },
    controlPort: 0,
  })
  t.teardown(() => broker.close())
  await writeEvents(broker.bootstrapServers, 't', EVENTS)
  const run = async (line: string, target = ['-b', broker.bootstrapServers]) => {
    const [name, ...args] = line.split(' ')
    const lines: string[] = []
    const notices: string[] = []
    const notify = (notice: string) => void notices.push(notice)
    const print = (each: string) => void lines.push(each)
    const output = await runCommand(name!, [...args, ...target], {}, print, { notify })
    return { lines: [...lines, ...output], notices }
  }
  const request = (path: string, body?: object) =>
    fetch(`${broker.controlUrl}${path}`, {
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
      headers: { 'content-type': 'application/json' },
    })
  const json = async (path: string, body?: object) =>
    JSON.parse(await (await request(path, body)).text())
  return { broker, run, request, json }
}

const CASES: readonly [from: number | undefined, until: number | undefined, values: string][] = [
  [25, undefined, 'm30 m5 m50 m35 m20'],
  [60, undefined, ''],
  [undefined, 25, 'm0 m10 m5 m20'],
  [5, 35, 'm10 m30 m5 m20'],
  [35, 5, ''],
]

t.test('the commands, both APIs and the console select the same records', async (t) => {
  const { broker, run, json } = await start(t)
  for (const [from, until, values] of CASES) {
    const expected = values.split(' ').filter(Boolean)
    const [fromMs, untilMs] = [from, until].map((n) => (n === undefined ? undefined : minute(n)))
    const options = [from && ` --from ${iso(from)}`, until && ` --until @${untilMs}`].join('')
    const consumed = run(`consume t -e${options}`)
    if (from && until && until < from) await t.rejects(consumed, /--until is before --from/)
    else t.strictSame((await consumed).lines, expected, options)

    const query = { fromTime: fromMs && new Date(fromMs), untilTime: until && iso(until) }
    t.strictSame(valuesOf(await broker.topic('t').records(query)), expected)
    t.equal(await broker.topic('t').count(query), expected.length)
    t.strictSame(valuesOf(await broker.waitForMessages('t', 0, query)), expected)
    const search = [from && `fromTime=${iso(from)}`, until && `untilTime=${untilMs}`].join('&')
    t.strictSame(valuesOf((await json(`/topics/t/records?${search}`)).records), expected)

    const times = { fromMs, untilMs }
    const file = await json('/console/api/topics/t/export', { at: { edge: 'oldest' }, times })
    t.strictSame((file.lines.match(/(?<="value":")m\d+/g) ?? []).sort(), expected.toSorted())
    t.strictSame(file.warnings, [])
    const { count, late } = await json('/console/api/topics/t/resend', { times })
    t.strictSame([count, late], [expected.length, file.late])
    t.equal(late, from === 25 ? 2 : 0)
  }
})

t.test('the pages of the control API keep the late records', async (t) => {
  const { json } = await start(t)
  const path = `/topics/t/records?partition=0&max=1&fromTime=${iso(25)}`
  const { next } = await json(path)
  t.strictSame(valuesOf((await json(`${path}&from=${next[0].from}`)).records), ['m5'])
})

t.test('a query without times can inherit its fields', async (t) => {
  const { broker } = await start(t)
  const query = Object.create({ partition: 0, max: 1 })
  t.equal((await broker.topic('t').records(query)).length, 1)
  t.equal(await broker.topic('t').count(query), 1)
})

t.test('an invalid time is an error', async (t) => {
  const { broker, request } = await start(t)
  const message = /^untilTime must be an ISO 8601 date/
  await t.rejects(broker.topic('t').records({ untilTime: '2026-02-30' }), { message })
  await t.rejects(broker.waitForMessages('t', 1, { untilTime: new Date('x') }), { message })
  t.equal((await request('/topics/t/records?fromTime=soon')).status, 400)
  t.equal((await request('/wait/messages', { topic: 't', count: 1, fromTime: 'x' })).status, 400)
})

t.test('a table merges the partitions by time, and late records are counted', async (t) => {
  const { run } = await start(t)
  const { lines, notices } = await run(`records t --from ${iso(25)}`)
  t.strictSame(lines.join().match(/m\d+/g), ['m30', 'm5', 'm35', 'm20', 'm50'])
  t.match(notices.join(), /includes 2 records older than 2026-01-15T10:25:00.000Z/)
  const advice = /such as (.*)/.exec(notices[0]!)![1]
  t.strictSame(await run(`consume t --from ${iso(25)} ${advice}`), {
    lines: ['m30', 'm50', 'm35'],
    notices: [
      `warning: the time range omits 2 records of t-0 and t-1 that arrived within it, with a timestamp before ${new Date(iso(25)).toISOString()}. To include such late records, add --by-position`,
    ],
  })
})

t.test("a reset's preview has the timestamp of each next record", async (t) => {
  const { run, json } = await start(t)
  const rows = async (to: string) =>
    (await run(`groups reset g --topic t --dry-run --to ${to}`)).lines
      .slice(1)
      .map((line) => line.split(/ +/).slice(2).join(' '))
  t.strictSame(await rows(iso(25)), [`5 ${iso(30)}`, `0 ${iso(35)}`])
  t.strictSame(await rows('2'), [`2 ${iso(30)}`, '2 -'])
  const body = { topic: 't', partitions: [0], to: 'time', timestampMs: minute(25) }
  t.strictSame((await json('/console/api/groups/g/plan', body)).steps, [
    { topic: 't', partition: 0, from: 0, to: 5, timestampMs: minute(30) },
  ])
})

t.test('a time of day is local', async (t) => {
  const { broker, run } = await start(t)
  const at = (hour: number, minutes: number) => new Date().setHours(hour, minutes, 0, 0)
  const times = [at(9, 0), at(10, 0), at(10, 30), at(14, 10)]
  const records = times.map((timestamp, i) => ({ timestamp, value: `${i}` }))
  const configs = { 'message.timestamp.after.max.ms': '86400000' }
  await broker.seed({ topics: { day: { configs, records } } })
  const values = async (options: string) => (await run(`consume day -e ${options}`)).lines.join('')
  t.equal(await values('--from 10:00'), '123')
  t.equal(await values('--from=14:10'), '3')
  t.equal(await values('--from 10:30 --until 14:10'), '2')
  t.equal(await values('--from @10:30'), '23')
  t.equal(await values('--until 9:30'), '0')
  t.equal(await values('--from 10:30'), '23')
  t.equal(await values('--from 2:05'), '0123')
  t.equal(await values('--from 2:5'), '23')
  t.strictSame(await run('consume day -o 1:10'), { lines: ['1', '2', '3'], notices: [] })
})

t.test('a typed date starts at local midnight', async (t) => {
  const { broker, run } = await start(t)
  // In Seoul, the first is on the 15th. In Los Angeles, all are.
  const times = ['2026-01-15T14:00Z', '2026-01-15T23:00Z', '2026-01-16T05:00Z']
  const records = times.map((time, i) => ({ timestamp: Date.parse(time), value: `${i}` }))
  await broker.seed({ topics: { days: { records } } })
  const values = async (options: string) => (await run(`consume days -e ${options}`)).lines.join('')
  setTimeZone(t, 'America/Los_Angeles')
  t.equal(await values('--from 2026-01-15 --until 2026-01-16'), '012')
  t.equal(await values('--from 2026-01-15 --until 2026-01-16T00:00Z'), '01')
  setTimeZone(t, 'Asia/Seoul')
  t.equal(await values('--from 2026-01-16'), '12')
  await run('topics trim days --before 2026-01-16')
  t.equal(await values('--from 0'), '12')
})

t.test('likely mistakes are refused', async (t) => {
  const { broker, run } = await start(t)
  const reversed = `--from ${iso(9)} --until ${iso(8)}`
  for (const command of ['export t', 'resend t --to t --dry-run', 'records t', 'consume t']) {
    for (const option of ['--from', '--until']) {
      const message = new RegExp(
        `beyond the last offset. For a timestamp, write ${option} @981072000000`,
      )
      await t.rejects(run(`${command} ${option} 981072000000`), { message }, command)
    }
    await t.rejects(run(`${command} ${reversed}`), /--until is before --from/, command)
  }
  t.strictSame(await run(`consume t --from ${iso(9)} --until ${iso(9)}`), {
    lines: [],
    notices: [],
  })
  t.strictSame(await run('consume t -e --from 999999999'), { lines: [], notices: [] })
  await t.rejects(run('groups reset g --topic t --to 1768471200'), /write --to @1768471200/)
  t.strictSame(
    (await broker.group('g').offsets()).map(({ offset }) => offset),
    [0, 0],
  )
  await t.rejects(run('records t --from 2001-02-30'), { message: /this date does not exist/ })
})

t.test('an offset within the log can resemble a timestamp', async (t) => {
  const [directory, offset] = [temporaryDirectory(t), 1_768_471_200]
  const seed = { topics: { t: { partitions: 2, records: [{ partition: 1, value: 'x' }] } } }
  await (await startBroker({ directory, seed })).close()
  const segment = (baseOffset: number) => join(directory, 't-1', `${baseOffset}`.padStart(20, '0'))
  for (const suffix of ['.log', '.index', '.timeindex'])
    rmSync(segment(0) + suffix, { force: true })
  writeFileSync(`${segment(offset)}.log`, '')
  await using broker = await startBroker({ directory })
  await broker.topic('t').produce({ partition: 1, value: 'a' }, { partition: 1, value: 'b' })
  const run = (line: string) => {
    const [name, ...args] = line.split(' ')
    return runCommand(name!, args, { SAMSA_BOOTSTRAP: broker.bootstrapServers })
  }
  t.strictSame(await run(`consume t -e --from ${offset + 1}`), ['b'])
  t.strictSame(await run(`consume t --until ${offset + 2}`), ['a', 'b'])
  await t.rejects(run(`consume t --until ${offset + 3}`), /beyond the last offset/)
  await run(`groups reset g --topic t --to ${offset + 1}`)
  t.strictSame(
    (await broker.group('g').offsets()).map((each) => each.offset),
    [0, offset + 1],
  )
})

t.test('a trim reports that it has deleted nothing, and that older records remain', async (t) => {
  const { run } = await start(t)
  const { lines, notices } = await run(`topics trim t --partition 1 --before ${iso(25)}`)
  t.match(lines.join(), /^deleted nothing/)
  t.match(notices.join(), /older records remain, such as offset 1 of t-1/)
  t.strictSame((await run(`topics trim t --before ${iso(3)}`)).notices, [])
})

t.test('a missing partition is an error over either connection', async (t) => {
  const { broker, run } = await start(t)
  const message = 't has no partition 2'
  await t.rejects(run('records t --partition 2'), { message })
  await t.rejects(run('records t --partition 2', ['--control', broker.controlUrl!]), { message })
})

t.test("the console's topic search accepts patterns", async (t) => {
  const { broker, json } = await start(t)
  await broker.seed({ topics: { orders: {}, 'orders-dlt': {}, 'old-orders': {} } })
  const find = async (search: string) =>
    (await json(`/console/api/topics?search=${encodeURIComponent(search)}`)).topics.map(
      ({ name }: { name: string }) => name,
    )
  t.strictSame(await find('Orders*'), ['orders', 'orders-dlt'])
  t.strictSame(await find('*d?rs'), ['old-orders', 'orders'])
  t.strictSame(await find('-'), ['old-orders', 'orders-dlt'])
})
