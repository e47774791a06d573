import { Kafka } from 'kafkajs'
import { type Test, t } from '#tap'
import { seededRandom } from '../../../../../src/env/random.ts'
import { type Seed, startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { textWidth } from '../../../../../src/tools/cli/terminal/text-width.ts'
import { until } from '../../../../support/until.ts'

const long = (n: number): Buffer => Buffer.from(n.toString(16).padStart(16, '0'), 'hex')
const ESCAPED = String.raw`{"customer": "Jos\u00e9 \uae40"}`
const SYSTEM: NonNullable<Seed['topics']> = {
  orders: {
    records: [
      { key: '41', value: 'tea', headers: { version: '1.1' } },
      { key: '42', value: ESCAPED, headers: { version: '1.10', type: 'a=b' } },
      { key: '43', value: null },
    ],
  },
  ledger: { records: [41, 42].map((n) => ({ key: long(n), value: 'debit' })) },
  cdc: { records: [{ key: '{"id": 42}', value: 'create' }] },
  emails: {
    records: [
      { key: '42', value: 'Thank you. '.repeat(3000), headers: { type: 'receipt' } },
      { key: '7', value: 'Thanks', headers: { type: 'receipt' } },
    ],
  },
}

async function setUp(t: Test, seed: Seed, clock: 'system' | 'virtual' = 'system') {
  const broker = await startBroker({ controlPort: 0, seed, clock })
  t.teardown(() => broker.close())
  const run = async (line: string, isTerminal = false) => {
    const [name, ...args] = line.split(' ')
    const notices: string[] = []
    let output = ''
    const write = async (data: string | Uint8Array) => {
      output += data
    }
    const streams = { write, notify: (text: string) => notices.push(text), isTerminal }
    const environment = { SAMSA_BOOTSTRAP: broker.bootstrapServers }
    const rest = await runCommand(name!, args, environment, (text) => write(`${text}\n`), streams)
    return { text: (output + rest.join('\n')).trimEnd(), notices }
  }
  const found = async (line: string) => (await run(`records ${line} -f %t:%o,`)).text
  return { broker, run, found }
}

t.test('a key is found in every form of the whole key', async (t) => {
  const items = { records: [{ key: '{"order": 42, "line": 1}', value: 'tea' }] }
  const { run, found } = await setUp(t, { topics: { ...SYSTEM, items } })
  const sorted = async (line: string) => (await found(line)).split(',').filter(Boolean).sort()
  t.strictSame(await sorted('* --key 42'), ['cdc:0', 'emails:0', 'ledger:1', 'orders:1'])
  t.strictSame(await sorted('* --key 42 --key-form text'), ['emails:0', 'orders:1'])
  t.match(
    (await run('records cdc ledger --key 42')).text,
    /key as field.*\n.*key as integer|key as integer.*\n.*key as field/,
  )
  t.strictSame(await run('records ledger --key 42 -f %o'), { text: '1', notices: [] })
  t.strictSame(await run('records ledger --key 42 --key-form text -f %o'), {
    text: '',
    notices: [],
  })
  t.strictSame(await run('resend ledger --key 42 --to orders --dry-run'), {
    text: 'would resend 1 to orders',
    notices: [],
  })
  t.equal(await found('items --key 42'), '', 'one of several fields is not the key')
  t.equal(await found('items --key-filter order=42'), 'items:0,')
  t.strictSame(await run('records ledger --key 42 --key-form integer -f %o'), {
    text: '1',
    notices: [],
  })
  t.strictSame(await run('records orders --key 42 -f %o'), { text: '1', notices: [] })
  for (const form of ['long', 'any', 'part']) {
    await t.rejects(
      found(`ledger --key 42 --key-form ${form}`),
      /expected one of text, json, field, integer, uuid\. .* use --key-filter/,
    )
  }
  await t.rejects(found('ledger --key-form text'), /requires --key/)
})

t.test('options select by escaped text, by header, and tombstones', async (t) => {
  const { found } = await setUp(t, { topics: SYSTEM })
  t.equal(await found('orders --search José'), 'orders:1,')
  t.equal(await found('orders -H version=1.10'), 'orders:1,')
  t.equal(await found('orders --header version'), 'orders:0,orders:1,')
  t.equal(await found('orders -H version -H type=a=b'), 'orders:1,')
  t.equal(await found('orders --tombstones'), 'orders:2,')
  await t.rejects(found('orders -H =1'), /expected NAME=TEXT or NAME/)
})

t.test('a terminal gets readable lines that fit, and a pipe the stored text', async (t) => {
  const { run } = await setUp(t, { topics: SYSTEM })
  for (const line of ['records * --key 42', 'records * --key 42 --all', 'consume * -k 42 -e']) {
    const { text, notices } = await run(line, true)
    t.ok(
      text.split('\n').every((each) => textWidth(each) <= 80),
      text,
    )
    t.match(
      text,
      /\n {2}value: {3}{"customer": "José 김"}\n {2}headers: version=1.10, type=a=b(\n|$)/,
    )
    t.match(text, /key: 42 \(integer\) .* match: key as integer\n/)
    t.match(notices[0], /truncated; for all of it, use --json/)
    t.equal(notices.length, 1)
  }
  t.strictSame((await run('records orders', true)).notices, [])
  t.ok((await run('records orders')).text.includes(ESCAPED))
  t.ok((await run('records *')).text.length < 35_000, 'the long value pads no other row')
})

for (let seed = 1; seed <= 5; seed++) {
  t.test(`the latest values are those of a consumer's table (seed ${seed})`, async (t) => {
    const random = seededRandom(seed)
    const records = Array.from({ length: [3, 40, 300, 2500, 2500][seed - 1]! }, (_, i) => {
      const key = random.int(1 + Math.floor(i / 3))
      const value = random.int(4) === 0 ? null : `${['gold', 'tin'][random.int(2)]} ${i}`
      // Timestamps do not decide within a partition.
      return { key: `k${key}`, value, partition: key % 3, timestamp: 1000 + random.int(1000) }
    })
    const table = new Map(records.map(({ key, value }) => [key, value]))
    const all = [...table]
      .flatMap(([key, value]) => (value === null ? [] : `${key}=${value}`))
      .sort()
    const gold = all.filter((each) => each.includes('gold'))
    const topics = { t: { partitions: 3, records, configs: { 'retention.ms': '-1' } } }
    const { broker, run } = await setUp(t, { topics })
    const shown = async (line: string) => {
      const { text, notices } = await run(`records ${line} --latest-per-key -f %k=%s,`)
      t.strictSame(notices, [])
      return text.split(',').filter(Boolean).sort()
    }
    const exported = (lines: string) =>
      lines
        .split('\n')
        .filter((line) => line.includes('"key"'))
        .map((line) => JSON.parse(line))
        .map(({ key, value }) => `${key}=${value}`)
        .sort()
    t.strictSame(await shown('t'), all)
    t.strictSame(await shown('t* --search gold'), gold)
    t.strictSame(await shown('t --last 5000 --search gold'), gold)
    t.strictSame(exported((await run('export t --latest-per-key')).text), all)

    const post = async (path: string, body: object) => {
      const init = {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      }
      return JSON.parse(
        await (await fetch(`${broker.controlUrl}/console/api/topics/t/${path}`, init)).text(),
      )
    }
    const { only, keyCount, warnings } = await post('latest-values', {})
    t.strictSame(warnings, [])
    t.equal(keyCount, all.length)
    const conditions = [{ place: 'value', operator: 'contains', text: 'gold' }]
    const page = await post('export', { at: { edge: 'oldest' }, only, conditions })
    t.strictSame([exported(page.lines), page.warnings], [gold, []])
    const newest = await post('messages', {
      at: { edge: 'newest' },
      direction: 'before',
      max: 7,
      only,
    })
    t.equal(newest.warnings, undefined)
  })
}

t.test(
  'the latest values report records without a key, and keys in several partitions',
  async (t) => {
    const records = [
      { key: 'a', value: 'new', partition: 0, timestamp: 2000 },
      { key: 'b', value: 'old', partition: 0, timestamp: 1000 },
      { key: 'a', value: 'old', partition: 1, timestamp: 1000 },
      { key: 'b', value: null, partition: 1, timestamp: 2000 },
      { key: 'a', value: 'older', partition: 2, timestamp: 1500 },
      { value: 'no key', partition: 1, timestamp: 3000 },
    ]
    const { run } = await setUp(t, {
      topics: { t: { partitions: 3, records, configs: { 'retention.ms': '-1' } } },
    })
    t.strictSame(await run('records t --latest-per-key -f %k=%s,'), {
      text: 'a=new,',
      notices: [
        'warning: The latest values of t omit 1 record without a key',
        'warning: t has 2 keys in more than one partition. The timestamps decide which value is the latest',
      ],
    })
    t.equal((await run('records t --latest-per-key --until @1200 -f %k=%s,')).text, 'b=old,a=old,')
    const range = await run('records t --latest-per-key --from @1500 --until @4000')
    t.match(range.notices.join(), /the time range omits 1 record /)
    await t.rejects(run('records t --latest-per-key --follow'), /cannot be used with --follow/)
  },
)

t.test(
  'a group that started after a record is marked, until it is reset or reads it',
  async (t) => {
    const { broker } = await setUp(t, { topics: { t: { records: [{ value: 'before' }] } } })
    const received: string[] = []
    const consumer = new Kafka(broker.clients.kafkajs('app')).consumer({
      groupId: 'shipping',
      maxWaitTimeInMs: 50,
    })
    t.teardown(() => consumer.disconnect())
    const join = async () => {
      await consumer.connect()
      await consumer.subscribe({ topic: 't' })
      const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve))
      await consumer.run({
        eachMessage: async ({ message }) => void received.push(`${message.value}`),
      })
      await fetched
    }
    const groups = async () => {
      const environment = { SAMSA_CONTROL_URL: broker.controlUrl! }
      const [, ...rows] = await runCommand('records', ['t,'], environment, () => {})
      return rows.map((row) => row.split(/ {2,}/).at(-2))
    }
    await join()
    await broker.topic('t').produce('after')
    await until(() => received.length === 1, 'the new record')
    await consumer.disconnect()
    t.strictSame(await groups(), ['shipping (started later)', '-'])
    await broker.group('shipping').commit({ t: 0 })
    t.strictSame(await groups(), ['shipping', 'shipping'])
    await join()
    await until(() => received.length === 3, 'both records')
    await consumer.disconnect()
    t.strictSame(await groups(), ['-', '-'])
  },
)

t.test('the latest values omit aborted records, and end at an open transaction', async (t) => {
  const records = [
    { key: 'a', value: 'kept', transaction: 'committed' },
    { key: 'a', value: 'aborted', transaction: 'aborted' },
    { key: 'a', value: 'open', transaction: 'open' },
  ] as const
  const { broker, run } = await setUp(t, { topics: { t: { records } } })
  const { text, notices } = await run('records t --latest-per-key -f %s')
  t.equal(text, 'kept')
  t.match(notices.join(), /where a transaction is open/)
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{}' }
  const response = await fetch(`${broker.controlUrl}/console/api/topics/t/latest-values`, init)
  const warnings = ['The values of t-0 end at offset 4, where a transaction is open']
  const { only, ...rest } = JSON.parse(await response.text())
  t.strictSame([only.offsets, rest], [{ 0: '0' }, { keyCount: 1, hasGaps: true, warnings }])
})

t.test('the console reports latest values that are gone, or of a deleted topic', async (t) => {
  const records = [
    { key: 'a', value: '1' },
    { key: 'b', value: '1', transaction: 'committed' },
    { key: 'c', value: '1' },
  ] as const
  const { broker, run } = await setUp(t, { topics: { t: { records } } }, 'virtual')
  const post = async (path: string, body: object) => {
    const init = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(body),
    }
    return (await fetch(`${broker.controlUrl}/console/api/topics/t/${path}`, init)).text()
  }
  const { only } = JSON.parse(await post('latest-values', {}))
  const reports = async () =>
    (await post('export', { at: { edge: 'oldest' }, only })) + (await post('resend', { only }))
  t.notMatch(await reports(), /Select Refresh/)
  await run(
    'configs set topic t cleanup.policy=compact,delete max.compaction.lag.ms=1 min.cleanable.dirty.ratio=0',
  )
  await broker.topic('t').produce({ key: 'c', value: '2' })
  await until(async () => {
    await broker.topic('t').produce({ key: 'roll', value: '1' })
    await broker.clock.advance(60_000)
    return (await broker.topic('t').records()).every(({ offset }) => offset !== 3)
  }, 'the compaction')
  t.equal((await reports()).match(/lacks keys of t.*?Select Refresh/g)?.length, 2)
  await run('topics delete t')
  await broker.topic('t').produce({ key: 'x', value: 'old' })
  t.equal((await reports()).match(/was created again/g)?.length, 2)
})
