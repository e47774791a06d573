// Everyday steps that the commands must accept, and the mistakes beside them that they must refuse.
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { Kafka, logLevel } from 'kafkajs'
import { type Test, t } from '#tap'
import { systemClock } from '../../../../../src/env/time/clock.ts'
import { startBroker } from '../../../../../src/index.ts'
import {
  COMMAND_NAMES,
  loadDefinition,
  parseCommandLine,
} from '../../../../../src/tools/cli/program.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { setTimeZone } from '../../../../support/time-zone.ts'

const DAY_MS = 86_400_000
/** Shortens the wait for an open transaction. */
const fastClock = { ...systemClock, monotonicMs: () => 50 * systemClock.monotonicMs() }

async function start(t: Test) {
  const broker = await startBroker()
  t.teardown(() => broker.close())
  const printed: string[] = []
  const run = async (line: string, options: object = {}): Promise<string[]> => {
    const [name, ...args] = line.split(' ')
    printed.length = 0
    const print = (text: string) => void printed.push(text)
    const all = [...args, '-b', broker.bootstrapServers]
    const lines = await runCommand(name!, all, {}, print, { notify: () => {}, ...options })
    return [...printed, ...lines].flatMap((text) => text.split('\n')).filter(Boolean)
  }
  return { broker, run, printed, directory: temporaryDirectory(t) }
}

// Santiago skips midnight on 6 September 2026, and Lord Howe changes by half an hour.
const ZONES = [
  'UTC',
  'America/Los_Angeles',
  'America/Santiago',
  'Asia/Kolkata',
  'Australia/Lord_Howe',
]
const CHANGES = ['2026-03-08', '2026-04-05', '2026-09-06', '2026-11-01'].map(Date.parse)

for (const zone of ZONES) {
  t.test(
    `a date selects the same records in a file, a filter and an option in ${zone}`,
    async (t) => {
      setTimeZone(t, zone)
      const { broker, run, directory } = await start(t)
      const file = join(directory, 'rows.csv')
      const dateOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10)
      const localDate = new Intl.DateTimeFormat('en-CA', { timeZone: zone }).format
      const near = fc.tuple(fc.constantFrom(...CHANGES), fc.integer({ min: -1, max: 1 }))
      const halfHours = fc.uniqueArray(fc.integer({ min: -30, max: 70 }), {
        minLength: 25,
        maxLength: 40,
      })
      let count = 0
      const property = fc.asyncProperty(near, halfHours, async ([change, days], offsets) => {
        const dayMs = change + days * DAY_MS
        const [before, date, after] = [-1, 0, 1].map((n) => dateOf(dayMs + n * DAY_MS))
        const times = offsets.map((n) => new Date(dayMs + n * 1_800_000))
        const rows = [before!, date!, after!, ...times.map((time) => time.toISOString())]
        const inDay = times.filter((time) => localDate(time) === date)
        const expected = [date, ...inDay.map((time) => time.toISOString())]
        const topic = `days-${count++}`
        writeFileSync(file, `at,n\n${rows.map((row) => `${row},1`).join('\n')}\n`)
        await broker.createTopic(topic, {
          configs: { 'message.timestamp.after.max.ms': `${2 ** 52}` },
        })
        await run(`import ${topic} ${file} --timestamp-field at`)
        const cellsOf = (values: readonly string[]) => values.map((value) => JSON.parse(value).at)
        for (const selection of [`--from ${date} --until ${after}`, `--filter at=${date}`]) {
          t.strictSame(cellsOf(await run(`consume ${topic} -e ${selection}`)), expected, selection)
        }
        const records = await broker.topic(topic).records({ fromTime: date, untilTime: after })
        t.strictSame(cellsOf(records.map(({ value }) => value!)), expected, 'the test API')
        await run(`topics trim ${topic} --before ${date}`)
        t.equal(await broker.topic(topic).count(), rows.length - 1, 'a trim keeps the date')
      })
      await fc.assert(property, { seed: 158, numRuns: 5, endOnFailure: true })
    },
  )
}

t.test('--from HH:MM is a time, and -o is a range of offsets', async (t) => {
  const { broker, run } = await start(t)
  const at = (hour: number) => ({ value: `${hour}`, timestamp: new Date().setHours(0, hour, 0, 0) })
  await broker.topic('t').produce(at(29), at(30), at(31))
  t.strictSame(await run('consume t -e --from 00:30'), ['30', '31'])
  t.strictSame(await run('consume t -e -o 01:02'), ['30'])
})

t.test('a selection that would silently be empty is refused', async (t) => {
  const { broker, run } = await start(t)
  await broker.topic('t').produce({ value: { a: 'x && b=1' } })
  await t.rejects(run('records t --from 20270107'), /write --from 2027-01-07\./)
  const filter = (text: string) =>
    runCommand('records', ['t', '--json', '--filter', text, '-b', broker.bootstrapServers], {})
  await t.rejects(filter('a=x && b=1'), /repeat the option/)
  t.match((await filter('a="x && b=1"')).join(), /"offset"/)
})

t.test('a field that no record has stops export and resend before they write', async (t) => {
  const { broker, run, printed, directory } = await start(t)
  await broker.createTopic('target')
  const values = [{ n: 1 }, { n: 2, error: 'invalid' }, { n: 3, error: 'timeout' }]
  await broker.topic('letters').produce(...values.map((value) => ({ value })))
  const file = join(directory, 'out.jsonl')
  const error = { message: /no record has the field eror/ }
  for (const filter of [
    '--filter eror!=invalid',
    '--filter n=1 --filter eror=x',
    '--key-filter eror',
  ]) {
    for (const line of ['export letters', `export letters ${file}`, 'resend letters --to target']) {
      await t.rejects(run(`${line} ${filter}`), error, `${line} ${filter}`)
      t.strictSame(printed, [])
    }
  }
  t.equal(existsSync(file), false)
  t.equal(await broker.topic('target').count(), 0)

  // The field is only in records that another condition rules out.
  await run('resend letters --to target --filter n=1 --filter error!=invalid')
  t.equal(await broker.topic('target').count(), 1)
  t.equal((await run('export letters --until 1 --filter error!=invalid')).length, 1, 'a range')
  await broker.createTopic('empty')
  await t.resolves(run(`export empty ${file} --filter error=x`))
  t.equal((await run('consume letters -e --filter eror!=invalid')).length, 3)
})

t.test('an open transaction stops an export only if it hides a committed record', async (t) => {
  const { broker, run, directory } = await start(t)
  await broker.topic('t').produce('committed')
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING })
  const begin = async (transactionalId: string) => {
    const producer = kafka.producer({ transactionalId, maxInFlightRequests: 1 })
    await producer.connect()
    t.teardown(() => producer.disconnect())
    const transaction = await producer.transaction()
    await transaction.send({ topic: 't', messages: [{ value: transactionalId }] })
    return transaction
  }
  const line = `export t ${join(directory, 'out.jsonl')}`
  const earlier = await begin('earlier')
  await begin('open')
  await earlier.commit()
  await (await begin('aborted')).abort()
  t.match((await run(line)).join(), /^exported 2 /)
  const incomplete = { message: /incomplete: t-0 stops at offset 2/ }
  await t.rejects(run(`${line} --until 100`, { clock: fastClock }), incomplete)
  await (await begin('later')).commit()
  await t.rejects(run(line, { clock: fastClock }), incomplete)
})

t.test('a single line on stdin is a row, also with a list of objects', async (t) => {
  const { broker, run } = await start(t)
  await broker.createTopic('carts')
  const row = { id: 'o1', items: [{ sku: 'a' }] }
  const stdinOf = (text: string) => ({ input: () => ReadableStream.from([Buffer.from(text)]) })
  await run('import carts -', stdinOf(`${JSON.stringify(row)}\n`))
  t.equal((await broker.waitForMessages('carts')).at(-1)!.value, JSON.stringify(row))
  const keyed = run('import carts - --key-field sku', stdinOf(JSON.stringify(row)))
  await t.rejects(keyed, /one JSON document/)
  const indented = stdinOf(JSON.stringify(row, undefined, 2))
  await t.rejects(run('import carts -', indented), /one JSON document/)
})

t.test('an empty path is a usage error in every command', async (t) => {
  const isPath = (placeholder = ''): boolean =>
    /^\[?(FILE|DIR|DIRECTORY)(\.\.\.)?\]?$/.test(placeholder)
  const lines: string[][] = []
  const definitions = await Promise.all(COMMAND_NAMES.map(loadDefinition))
  const forms = definitions.flatMap(({ forms, common }) =>
    forms.map((form) => ({ ...form, options: { ...common, ...form.options } })),
  )
  for (const { words, args = [], options } of forms) {
    const operands: string[] = args.map((arg) => (isPath(arg) ? 'x' : '1'))
    for (const [name, { value }] of Object.entries(options)) {
      if (isPath(value)) lines.push([...words.split(' '), `--${name}`, '', ...operands])
    }
    for (const [index, arg] of args.entries()) {
      if (isPath(arg)) lines.push([...words.split(' '), ...operands.toSpliced(index, 1, '')])
    }
  }
  await t.rejects(runCommand('reset', ['--control', ''], {}), /--control: the URL is empty/)
  t.ok(lines.length > 20, `${lines.length} paths`)
  for (const line of lines) {
    await t.rejects(parseCommandLine(line), /the path is empty/, line.join(' '))
  }
})
