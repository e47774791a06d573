import { t } from '#tap'
import { Admin } from '../../../../src/tools/admin/admin.ts'
import { analyzeLag } from '../../../../src/tools/admin/inspect/lag-analysis.ts'
import {
  type LagRow,
  OffsetSamples,
  trendOf,
} from '../../../../src/tools/admin/inspect/lag-rates.ts'
import { lagAnswers } from '../../../../src/tools/admin/inspect/lag-text.ts'
import { watchLag } from '../../../../src/tools/admin/inspect/lag-watch.ts'
import { LagHistory } from '../../../../src/tools/diagnostics/diagnosis/evidence/lag-history.ts'
import { lagRows } from '../../../../src/tools/diagnostics/diagnosis/evidence/lag-rows.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { startKafka } from '../../../support/client/kafka-fixture.ts'
import { commandLine } from '../../../support/command-line.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { until } from '../../../support/until.ts'

const START_MS = Date.now() - 3_600_000
const recordsOf = (partition: number, count: number, keyOf: (i: number) => string | null) =>
  Array.from({ length: count }, (_, i) => ({
    partition,
    key: keyOf(i),
    value: 'x',
    timestamp: START_MS + i * 1000,
  }))
const topicWith = (first: number, keyOf: (i: number) => string | null = String) => ({
  partitions: 4,
  records: [0, 1, 2, 3].flatMap((partition) =>
    partition === 0 ? recordsOf(0, first, keyOf) : recordsOf(partition, 100, String),
  ),
})
const topics = {
  even: topicWith(100),
  keyed: topicWith(400, (i) => (i % 4 === 0 ? `${i}` : 'acme')),
  varied: topicWith(400, (i) => `${i % 3}`),
  keyless: topicWith(400, () => null),
  // Partition 0 had the topic to itself for 300 s.
  widened: {
    partitions: 4,
    records: [0, 1, 2, 3].flatMap((partition) =>
      recordsOf(partition, 400, String).slice(partition === 0 ? 0 : 300),
    ),
  },
}
const groups = { idle: { offsets: { even: 60 } } }
const { broker, kafka } = await startKafka(t, { seed: { topics, groups }, controlPort: 0 })

function rowsOf(topic: keyof typeof topics, lags: readonly number[], owners = 'aabb'): LagRow[] {
  return lags.map((lag, partition) => {
    const end = partition === 0 && topic !== 'even' ? 400 : 100
    const owner = owners[partition] === '-' ? null : owners[partition]!
    return {
      topic,
      partition,
      owner,
      lag,
      position: end - lag,
      logStartOffset: 0,
      highWatermark: end,
      lastStableOffset: end,
    }
  })
}

async function analyze(
  rows: readonly LagRow[],
  samples?: OffsetSamples,
  wallMs = START_MS + 600_000,
  state = 'Stable',
) {
  const members = ['a', 'b'].map((id) => ({ memberId: id, clientId: `worker-${id}` }))
  const analysis = (await analyzeLag(kafka.brokers, { rows, members, state, samples, wallMs }))!
  return { ...analysis, answers: lagAnswers(analysis) }
}

t.test('the age is that of the oldest record, and not of the largest lag', async (t) => {
  const { oldest, answers } = await analyze(rowsOf('keyed', [200, 0, 90, 0]))
  t.strictSame(oldest, {
    topic: 'keyed',
    partition: 2,
    offset: 10,
    timestampMs: START_MS + 10_000,
    ageMs: 590_000,
    isExact: true,
  })
  t.match(answers.age, /9 min 50 s old/)
})

t.test('each cause has its own remedy', async (t) => {
  const blocked = rowsOf('even', [80, 0, 0, 0]).map((row) => ({
    ...row,
    lastStableOffset: row.position,
  }))
  const cases: readonly [LagRow[], string, RegExp, RegExp][] = [
    [
      rowsOf('keyed', [400, 40, 0, 1]),
      'hot-key',
      /the key `acme` has 75 % of 400/,
      /more partitions cannot help/,
    ],
    [
      rowsOf('varied', [300, 0, 0, 0]),
      'hot-partition',
      /no key has more than 33 %/,
      /spread the keys/,
    ],
    [
      rowsOf('keyless', [300, 0, 0, 0]),
      'hot-partition',
      /100 % of 300 .* have no key/,
      /use all partitions/,
    ],
    [rowsOf('even', [2, 1, 80, 70]), 'member', /belong to `worker-b`/, /slower than the others/],
    [rowsOf('even', [80, 70, 60, 40]), 'spread', /No partition stands out/, /up to 4 consumers/],
    [rowsOf('even', [80, 70, 60, 40], 'abcd'), 'spread', /with 4 consumers/, /add partitions/],
    [rowsOf('even', [0, 0, 60, 40], 'ab--'), 'unassigned', /no owner/, /Subscribe/],
    [blocked, 'open-transaction', /open transaction/, /Commit or abort/],
  ]
  for (const [rows, kind, cause, remedy] of cases)
    assertMatch(t, await analyze(rows), { cause: { kind }, answers: { cause, remedy } })
  const recent = await analyze(rowsOf('even', [0, 0, 3, 0]), undefined, START_MS + 101_000)
  assertMatch(t, recent, { cause: { kind: 'recent' }, answers: { remedy: null } })
})

/** Simulates 12 s in which two members commit every `everyMs`. Each entry is a member's lag and rates. */
function simulate(
  members: readonly [lag: number, produced: number, consumed: number][],
  everyMs = 5000,
) {
  const samples = new OffsetSamples(100)
  let rows: LagRow[] = []
  for (let atMs = 0; atMs <= 12_000; atMs += 250) {
    const committedMs = Math.floor((atMs + 4000) / everyMs) * everyMs
    rows = members.map(([lag, produced, consumed], partition) => {
      const position = (consumed * committedMs) / 1000
      const end = lag + (produced * (atMs + 4000)) / 1000
      return {
        topic: 'even',
        partition,
        owner: `${partition}`,
        position,
        lag: end - position,
        logStartOffset: 0,
        highWatermark: end,
        lastStableOffset: end,
      }
    })
    samples.add(rows, atMs)
  }
  return { rows, samples, trend: trendOf(rows, samples) }
}

t.test('the trend follows the slowest member, and allows for commit intervals', async (t) => {
  assertMatch(
    t,
    simulate([
      [2000, 20, 100],
      [0, 20, 20],
    ]).trend,
    { kind: 'shrinking', producedPerSecond: 40, consumedPerSecond: 120, remainingMs: 10_250 },
  )
  t.equal(
    simulate([
      [9000, 20, 500],
      [2000, 60, 40],
    ]).trend.kind,
    'growing',
    'although the total shrinks',
  )
  t.equal(simulate([[2000, 100, 105]]).trend.kind, 'steady')
  t.equal(simulate([[2000, 20, 100]], 10_000).trend.kind, 'unknown', 'one commit gives no rate')
  const { rows, samples, trend } = simulate([
    [80, 0, 0],
    [0, 1, 1],
  ])
  t.equal(trend.kind, 'no-commits')
  t.match((await analyze(rows, samples)).answers.cause, /stayed at offset 0 of `even-0` for 12 s/)
  samples.add(
    rows.map((row) => ({ ...row, position: 0 })),
    13_000,
  )
  t.equal(samples.watchedMs, 0, 'a rewind discards the samples')
})

t.test('the command and the console give the same answers', async (t) => {
  const { run } = commandLine(t)
  const { lagAnalysis } = await run([
    'groups',
    'describe',
    'idle',
    '--lag',
    '-b',
    broker.bootstrapServers,
  ])
  assertMatch(t, lagAnalysis, {
    oldest: { offset: 60 },
    trend: { watchedMs: 0 },
    cause: { kind: 'no-members' },
    answers: { remedy: /If one keeps restarting, look .* at the oldest unread record/ },
  })
  const page = await (await fetch(`${broker.controlUrl}/console/api/groups/idle/lag`)).json()
  assertMatch(t, page, { answers: { ...lagAnalysis.answers, age: /offset 60 of `even-0`/ } })
  await t.rejects(
    run(['groups', 'describe', 'idle', '--watch', 'soon']),
    /--watch soon: expected a duration/,
  )
})

t.test('a watch ends when the group has caught up', async (t) => {
  await kafka.commitOffsets('done', { even: 90 })
  const [group, report] = [await kafka.group('done'), await kafka.offsets('done')]
  await kafka.commitOffsets('done', { even: 100 })
  t.equal(
    await watchLag(kafka.brokers, {
      group,
      report,
      hasStartOffsets: true,
      wallMs: Date.now,
      watchMs: 5000,
    }),
    'caught-up',
  )
})

t.test('partitions without a commit do not make another one the cause', async (t) => {
  const report = {
    offsets: [{ topic: 'even', partition: 0, offset: 60, metadata: '', lag: 40 }],
    uncommitted: [1, 2, 3].map((partition) => ({ topic: 'even', partition, lag: 100 })),
  }
  const assignment = [{ topic: 'even', partitions: [0, 1, 2, 3] }]
  const member = {
    memberId: 'a',
    instanceId: null,
    clientId: 'a',
    clientHost: '',
    subscription: [],
    assignment,
  }
  const group = { ...(await kafka.group('idle')), members: [member] }
  const watch = { group, report, hasStartOffsets: false, wallMs: Date.now, watchMs: 0 }
  assertMatch(t, await watchLag(kafka.brokers, watch), {
    oldest: { offset: 60, isExact: false },
    cause: { kind: 'spread', topicPartitions: 4 },
  })
})

t.test('the slowest member decides the estimate', async (t) => {
  t.equal(
    simulate([
      [3000, 0, 100],
      [4000, 0, 200],
    ]).trend.remainingMs,
    15_000,
  )
})

t.test('the load of the partitions is compared over the same time', async (t) => {
  assertMatch(t, (await analyze(rowsOf('widened', [90, 0, 0, 0]))).cause, { kind: 'partition' })
  assertMatch(t, (await analyze(rowsOf('widened', [400, 0, 0, 0]))).cause, {
    kind: 'hot-partition',
    recordShare: 400 / 700,
  })
})

/** Returns the trends on a group's page, which samples every 5 s. Offsets are functions of seconds. */
function pageTrends(end: (s: number) => number, commit: (s: number) => number, seconds: number) {
  const history = new LagHistory()
  return Array.from({ length: seconds / 5 + 1 }, (_, i) => {
    const s = i * 5.01
    const [highWatermark, committed] = [Math.floor(end(s)), Math.floor(commit(s))]
    const place = { topic: 'even', partition: 0, owner: 'a', metadata: null, leader: 1 }
    const partitions = [{ ...place, highWatermark, committed, lag: highWatermark - committed }]
    history.add({ members: [], partitions }, s * 1000)
    return trendOf(lagRows(partitions), history.offsets)
  })
}

t.test('a burst that drains is a falling lag', async (t) => {
  for (const perSecond of [0, 2]) {
    const end = (s: number) => perSecond * s + (s < 62 ? 0 : 600)
    const trends = pageTrends(end, (s) => perSecond * s + 10 * Math.max(0, s - 62), 115)
    t.strictSame([...new Set(trends.slice(16).map(({ kind }) => kind))], ['shrinking'])
    assertMatch(t, trends.at(-1)!.change, { from: 168, to: 68, periodMs: 10_020 })
    t.ok(
      trends.every(({ kind }) => kind !== 'no-commits'),
      'an idle time is no stall',
    )
  }
})

t.test('an estimate needs a recent commit', async (t) => {
  const frozen = pageTrends(
    () => 600,
    (s) => 10 * Math.min(s, 25),
    90,
  )
  t.equal(frozen[5]!.kind, 'shrinking')
  for (const trend of frozen.slice(7))
    assertMatch(t, trend, { kind: 'no-commits', remainingMs: null })
  t.equal(frozen[9]!.quietMs, 20_040)
  const rare = pageTrends(
    () => 6000,
    (s) => 10 * (s - (s % 30)),
    180,
  )
  t.strictSame([...new Set(rare.slice(12).map(({ kind }) => kind))], ['shrinking'])
})

t.test('the commit interval of a consumer that keeps up is no trend', async (t) => {
  for (const interval of [1, 3, 5, 7]) {
    const trends = pageTrends(
      (s) => 100 * s,
      (s) => 100 * (s - (s % interval)),
      900,
    )
    t.strictSame(
      [...new Set(trends.slice(18).map(({ kind }) => kind))],
      ['steady'],
      `${interval} s`,
    )
  }
})

t.test('a marker before the last stable offset does not hide an open transaction', async (t) => {
  const records = [
    { value: 'a', transaction: 'committed' as const, timestamp: START_MS },
    { value: 'b', transaction: 'open' as const, timestamp: START_MS },
  ]
  const { brokers } = (await startKafka(t, { seed: { topics: { held: { records } } } })).kafka
  const kindAt = async (position: number) => {
    const bounds = { logStartOffset: 0, lastStableOffset: 2, highWatermark: 3 }
    const rows = [
      { topic: 'held', partition: 0, owner: 'a', position, lag: 3 - position, ...bounds },
    ]
    const input = { rows, members: [{ memberId: 'a', clientId: 'a' }], state: 'Stable' }
    return (await analyzeLag(brokers, { ...input, samples: undefined, wallMs: Date.now() }))!.cause
      .kind
  }
  t.strictSame(
    [await kindAt(0), await kindAt(1), await kindAt(2)],
    ['spread', 'open-transaction', 'open-transaction'],
  )
})

t.test('an offset outside the log is reported', async (t) => {
  const seed = { topics: { jobs: { records: recordsOf(0, 100, String) } } }
  const { broker, kafka } = await startKafka(t, { seed, controlPort: 0 })
  const commits = { beyond: 101, deleted: 10, first: 90, last: 100 }
  for (const [groupId, jobs] of Object.entries(commits))
    await kafka.commitOffsets(groupId, { jobs })
  await new Admin(() => kafka.brokers).deleteRecords('jobs', 0, 90)
  const { run } = commandLine(t)
  const describe = (id: string) =>
    run(['groups', 'describe', id, '--lag', '-b', broker.bootstrapServers])
  const outsideLog = { logStartOffset: 90, highWatermark: 100 }
  assertMatch(t, await describe('beyond'), { lag: null, offsets: [{ lag: null, outsideLog }] })
  assertMatch(t, await describe('deleted'), { lag: 10, offsets: [{ lag: 10, outsideLog }] })
  for (const id of ['first', 'last']) t.equal((await describe(id)).offsets[0].outsideLog, undefined)
  const committed = await run([
    'groups',
    'commit',
    'beyond',
    'jobs=101',
    '-b',
    broker.bootstrapServers,
  ])
  assertMatch(t, committed, { lag: null })
  const { notes } = await diagnoseLater(broker)
  assertMatch(
    t,
    notes.filter(({ rule }) => rule === 'commit-outside-log'),
    [
      {
        findings: [{ text: /offset 101 of jobs-0: beyond the end offset 100/ }],
        remedy: /groups reset beyond --topic jobs/,
      },
      { findings: [{ text: /offset 10 of jobs-0: 80 unread offsets deleted/ }] },
    ],
  )
})

t.test('a slow handler is not blamed for an offset that precedes the log', async (t) => {
  const rows = rowsOf('even', [70, 0, 0, 0])
  const deleted = rows.with(0, { ...rows[0]!, position: 5, logStartOffset: 30 })
  const { cause, answers } = await analyze(deleted)
  t.equal(cause.kind, 'deleted-offset')
  t.match(answers.remedy, /auto.offset.reset/)
  t.not((await analyze(rows.with(0, { ...rows[0]!, logStartOffset: 30 }))).cause.kind, cause.kind)
})

t.test('after --watch, the offsets are those at its end', async (t) => {
  const seed = { topics: { jobs: { records: recordsOf(0, 10, String) } } }
  const { broker, kafka } = await startKafka(t, { seed })
  await kafka.commitOffsets('billing', { jobs: 0 })
  const line = `groups describe billing --watch 1m -b ${broker.bootstrapServers}`
  const described = commandLine(t).run(line.split(' '))
  await until(() => broker.journal.entries({ api: 'OffsetFetch' }).length > 2, 'the first samples')
  await kafka.commitOffsets('billing', { jobs: 10 })
  assertMatch(t, await described, { lag: 0, offsets: [{ offset: 10 }] })
})

t.test('a group with members is watched only on request', async (t) => {
  const member = {
    memberId: 'a',
    instanceId: null,
    clientId: 'a',
    clientHost: '',
    subscription: [],
    assignment: [],
  }
  const group = { ...(await kafka.group('idle')), members: [member] }
  const watch = {
    group,
    report: await kafka.offsets('idle'),
    hasStartOffsets: true,
    wallMs: Date.now,
  }
  assertMatch(t, await watchLag(kafka.brokers, watch), { trend: { watchedMs: 0 } })
})

t.test('an aborted record is not the oldest', async (t) => {
  const records = [{ value: 'a', transaction: 'aborted' as const }, { value: 'b' }]
  const seed = { topics: { mixed: { records } }, groups: { reader: { offsets: { mixed: 0 } } } }
  const { bootstrapServers } = (await startKafka(t, { seed })).broker
  const { lagAnalysis } = await commandLine(t).run([
    'groups',
    'describe',
    'reader',
    '--lag',
    '-b',
    bootstrapServers,
  ])
  t.equal(lagAnalysis.oldest.offset, 2)
})

t.test('timestamps in the future do not make a lag recent', async (t) => {
  const found = await analyze(rowsOf('even', [80, 70, 60, 40]), undefined, START_MS)
  assertMatch(t, found, { oldest: null, cause: { kind: 'spread' } })
})

/** Simulates 12 s in which each partition receives a record per second, and only the last one is consumed. */
function consumeLast(lags: readonly number[], perSecond: number, owners = 'aaaa') {
  const samples = new OffsetSamples(100)
  const rows = rowsOf('even', lags, owners)
  for (let seconds = 12; seconds >= 0; seconds--) {
    const earlier = rows.map((row) => ({
      ...row,
      highWatermark: row.highWatermark - seconds,
      position: row.position - (row.partition === 3 ? perSecond * seconds : 0),
      lag: row.lag - seconds + (row.partition === 3 ? perSecond * seconds : 0),
    }))
    samples.add(earlier, (12 - seconds) * 1000)
  }
  return [rows, samples] as const
}

t.test('a consumer that catches up one partition at a time is not blamed', async (t) => {
  for (const lags of [
    [80, 70, 60, 25],
    [80, 70, 5, 5],
  ]) {
    const { trend, answers } = await analyze(...consumeLast(lags, 6))
    t.equal(trend.kind, 'shrinking')
    t.notMatch(answers.cause, /stuck/)
    t.equal(answers.remedy, null)
  }
  assertMatch(t, await analyze(rowsOf('even', [2, 1, 80, 0])), {
    trend: { kind: 'unknown' },
    cause: { kind: 'partition' },
    answers: { cause: /^`even-2` has 96 %.* one partition at a time/, remedy: null },
  })
  assertMatch(t, await analyze(...consumeLast([80, 5, 5, 5], 1)), {
    trend: { kind: 'growing' },
    answers: { cause: /stayed at offset 20 of `even-0`/, remedy: /an error at that .*take longer/ },
  })
})

t.test('a rebalance is no missing subscription', async (t) => {
  const [rows, samples] = consumeLast([80, 5, 5, 5], 1, '----')
  for (const state of ['PreparingRebalance', 'CompletingRebalance', 'Assigning', 'Reconciling']) {
    assertMatch(t, await analyze(rows, samples, undefined, state), {
      cause: { kind: 'rebalancing' },
      answers: { cause: /^The cause is unknown[^.]*\.$/, remedy: /^If .* keeps restarting/ },
    })
  }
})
