import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import type { RunningBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import type { ClientsOverview } from '../../../../src/tools/console/clients/clients.ts'
import { isOpen } from '../../../../src/tools/diagnostics/diagnosis/evidence/history-view.ts'
import { listProblems } from '../../../../src/tools/diagnostics/diagnosis/report/problems.ts'
import {
  about,
  finding,
  groupSubject,
} from '../../../../src/tools/diagnostics/diagnosis/rules/finding.ts'
import { MAX_CLOSED } from '../../../../src/tools/diagnostics/history/client-history.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { commandLine } from '../../../support/command-line.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import {
  joinBody,
  OTHER_METADATA,
  PROTOCOL_METADATA,
} from '../../../support/requests/group-requests.ts'
import { addBody, initBody, producerOf } from '../../../support/requests/transaction-requests.ts'
import { until } from '../../../support/until.ts'
import { WireClient } from '../../../support/wire-client.ts'
import { Client, END, historyOf, idsOf, records, start } from './scripted-client.ts'

t.test('metadata probes evict each other, but no producer', async (t) => {
  const broker = await start(t)
  const producer = new Kafka({
    ...broker.clients.kafkajs('shop'),
    logLevel: logLevel.NOTHING,
  }).producer()
  await producer.connect()
  await producer.send({ topic: 'a', messages: records })
  await producer.disconnect()
  for (let i = 0; i < MAX_CLOSED + 10; i++) {
    const probe = WireClient.to(broker.bootstrapServers)
    await probe.send(ApiKey.Metadata, 4, { topics: [] }, { clientId: 'probe' })
    probe.close()
  }
  const closed = historyOf(broker).connections.filter((each) => !isOpen(each))
  t.equal(closed.filter(({ clientId }) => clientId === 'probe').length, MAX_CLOSED)
  t.ok(closed.some(({ clientId, writes }) => clientId === 'shop' && writes.has('a')))
})

t.test('a commit that is one too low outlasts its consumer', async (t) => {
  const broker = await start(t)
  const run = async (groupId: string, from: number, committed: number, idleMs = 0) => {
    const client = await new Client(broker, groupId).join()
    await client.consume(from, committed)
    await client.leave(idleMs)
  }
  await run('idle', 0, END - 1, 20_000)
  for (const from of [0, END - 1, END - 1]) await run('restarted', from, END - 1)
  await run('correct', 0, END, 20_000)
  await run('stopped-early', 0, END - 1)
  await run('rewound', 0, END, 20_000)
  await new Client(broker, 'rewound').commit(END - 1)
  t.strictSame(idsOf((await diagnoseLater(broker, 100_000)).problems), [
    'commit-one-short:group:idle',
    'commit-one-short:group:restarted',
  ])
  t.strictSame((await diagnoseLater(broker, 3_600_000)).problems, [])
  await run('restarted', END - 1, END)
  t.strictSame(idsOf((await diagnoseLater(broker, 100_000)).problems), [
    'commit-one-short:group:idle',
  ])
})

t.test('the time without a commit excludes an idle period', async (t) => {
  const broker = await start(t)
  const client = await new Client(broker, 'billing').join()
  const isNotedAfter = async (ms: number, fetchOffset: number): Promise<boolean> => {
    historyOf(broker).advance(ms)
    await client.fetch(fetchOffset)
    const { notes } = await diagnoseLater(broker)
    return notes.some(({ rule }) => rule === 'not-committing')
  }
  await client.consume(0, END)
  t.notOk(await isNotedAfter(100_000, END))
  await broker.topic('a').produce('new')
  t.notOk(await isNotedAfter(0, END), 'the record has just arrived')
  t.ok(await isNotedAfter(100_000, END + 1))
})

t.test('a member is not blamed for an offset that a reset has set', async (t) => {
  const broker = await start(t)
  const client = await new Client(broker, 'billing').join()
  await client.consume(0, 1)
  await client.leave()
  const isBlamed = async () =>
    (await diagnoseLater(broker)).notes.some(({ rule }) => rule === 'left-uncommitted')
  t.ok(await isBlamed())
  await broker.group('billing').commit({ a: 3 })
  t.notOk(await isBlamed())
})

t.test('an unowned partition outlasts its group, until another group reads it', async (t) => {
  const broker = await start(t)
  const subscribing = (metadata: Buffer) => ({
    protocols: [{ name: 'RoundRobinAssigner', metadata }],
  })
  for (const [groupId, metadata] of [
    ['standby', PROTOCOL_METADATA],
    ['shared', OTHER_METADATA],
  ] as const) {
    const leader = await new Client(broker, groupId).join(subscribing(PROTOCOL_METADATA))
    const follower = await new Client(broker, groupId).joinWith(
      [leader],
      subscribing(metadata),
      subscribing(PROTOCOL_METADATA),
    )
    await follower.leave()
    await leader.leave()
  }
  assertMatch(t, (await diagnoseLater(broker, 60_000)).problems, [
    { id: 'unowned-partition:group:shared', findings: [{ text: /was assigned b-0/ }] },
  ])
  t.strictSame((await diagnoseLater(broker, 3_600_000)).problems, [])
  const consumer = new Kafka({ ...broker.clients.kafkajs(), logLevel: logLevel.NOTHING }).consumer({
    groupId: 'own',
    maxWaitTimeInMs: 20,
  })
  t.teardown(() => consumer.disconnect())
  await consumer.subscribe({ topic: 'b' })
  await consumer.run({ eachMessage: async () => {} })
  t.strictSame((await diagnoseLater(broker)).problems, [])
})

t.test('one exit at a batch is a note, and a second one is a problem', async (t) => {
  const broker = await start(t)
  const first = await new Client(broker, 'job').join()
  await first.consume(0, 2)
  await first.leave()
  const exit = async () => {
    const client = await new Client(broker, 'job').join()
    await client.fetch(2)
    await client.disconnect()
    await broker.clock.advance(31_000)
  }
  await exit()
  assertMatch(t, await diagnoseLater(broker, 50_000), {
    problems: [],
    notes: [{ rule: 'left-uncommitted' }],
  })
  assertMatch(t, await diagnoseLater(broker, 100_000), {
    problems: [],
    notes: [{ rule: 'no-progress' }],
  })
  await exit()
  t.strictSame(idsOf((await diagnoseLater(broker, 50_000)).problems), ['abandoned-batch:group:job'])
})

t.test('a topic for which a committing group stores no offsets gets no note', async (t) => {
  const broker = await start(t)
  const client = await new Client(broker, 'job').join()
  await client.send(ApiKey.OffsetCommit, 5, {
    generationIdOrMemberEpoch: 1,
    topics: [{ name: 'b', partitions: [{ partitionIndex: 0, committedOffset: BigInt(END) }] }],
  })
  await client.fetch(0)
  await client.leave()
  assertMatch(t, await diagnoseLater(broker, 5000), { problems: [], notes: [] })
})

t.test('a member that stops fetching is noted with its offset', async (t) => {
  const broker = await start(t)
  const client = await new Client(broker, 'stuck').join()
  await client.fetch(0)
  await client.commit(3)
  t.strictSame((await diagnoseLater(broker)).notes, [])
  historyOf(broker).advance(60_000)
  await client.send(ApiKey.Heartbeat, 1)
  assertMatch(t, await diagnoseLater(broker), {
    problems: [],
    notes: [
      {
        remedy: /DeserializationException.*seek\(\)/,
        findings: [{ text: /a-0 \(committed offset 3\)/ }],
      },
    ],
  })
})

t.test('likely faults precede other notes, but not problems', async (t) => {
  const rules = ['no-members', 'repeated-joins', 'many-connections', 'growing-lag'] as const
  const listed = listProblems(rules.map((rule) => about(groupSubject(rule), finding(rule, ''))))
  t.strictSame(
    listed.map(({ rule }) => rule),
    rules.toReversed(),
  )
})

const overview = async (broker: RunningBroker): Promise<ClientsOverview> =>
  (await fetch(`${broker.controlUrl}/console/api/clients`)).json() as Promise<ClientsOverview>

t.test(
  'auto.offset.reset is not suggested to a member that reads from the log start',
  async (t) => {
    const broker = await start(t)
    for (const offset of [0, 2]) {
      const client = await new Client(broker, `from-${offset}`).join()
      await client.fetch(offset)
    }
    t.strictSame(idsOf((await overview(broker)).notes), ['no-committed-offset:group:from-2'])
  },
)

t.test('repeated restarts are noted, but one rolling restart is not', async (t) => {
  const broker = await start(t)
  const running = [await new Client(broker, 'app').join()]
  running.push(await new Client(broker, 'app').joinWith(running))
  for (const isNoted of [false, false, true]) {
    await running.shift()!.leave()
    running.push(await new Client(broker, 'app').joinWith(running))
    t.equal(
      idsOf((await diagnoseLater(broker)).notes).includes('repeated-joins:group:app'),
      isNoted,
    )
  }
})

t.test('a fenced producer is reported under its transactional id', async (t) => {
  const broker = await start(t)
  const client = new Client(broker, 'shop')
  const init = () => client.send(ApiKey.InitProducerId, 1, initBody('payments'))
  await client.send(ApiKey.FindCoordinator, 1, { key: 'payments', keyType: 1 })
  await until(async () => !(await init()).errorCode)
  const older = producerOf('payments', await init())
  const newer = producerOf('payments', await init())
  const topics = [{ name: 'a', partitions: [0] }]
  await client.send(ApiKey.AddPartitionsToTxn, 0, addBody(0, newer, topics))
  t.strictSame((await diagnoseLater(broker)).problems, [])
  await client.send(ApiKey.AddPartitionsToTxn, 0, addBody(0, older, topics))
  assertMatch(t, (await diagnoseLater(broker)).problems, [
    {
      id: 'producer-fenced:transaction:payments',
      findings: [{ text: /transactional id payments/ }],
    },
  ])
})

t.test('the console marks a client whose session expired, also after it rejoins', async (t) => {
  const broker = await start(t)
  const slow = await new Client(broker, 'slow').join({ sessionTimeoutMs: 6000 })
  await slow.consume(0, END)
  await new Client(broker, 'healthy').join()
  const marked = async () =>
    (await overview(broker)).clients.filter(({ hasProblem }) => hasProblem).map(({ name }) => name)
  await broker.clock.advance(7000)
  t.strictSame(await marked(), ['slow'])
  await slow.join({ memberId: '' })
  t.strictSame(await marked(), ['slow'])
})

t.test('a restart for a reset of the offsets is not a repeated join', async (t) => {
  const broker = await start(t)
  for (let i = 0; i < 2; i++) await (await new Client(broker, 'app').join()).leave()
  await commandLine(t).run(
    `groups reset app --topic a --to earliest -b ${broker.bootstrapServers}`.split(' '),
  )
  await new Client(broker, 'app').join()
  t.notOk(idsOf((await diagnoseLater(broker)).notes).includes('repeated-joins:group:app'))
})

t.test('another group with the same client id does not hide a missing topic', async (t) => {
  const broker = await start(t)
  const problemsAfter = async (groupId: string, topic: string): Promise<readonly string[]> => {
    const client = new Client(broker, 'rdkafka')
    await until(
      async () => !(await client.send(ApiKey.FindCoordinator, 1, { key: groupId })).errorCode,
    )
    const lookup = { topics: [{ name: topic }], allowAutoTopicCreation: false }
    for (let i = 0; i < 3; i++) await client.send(ApiKey.Metadata, 4, lookup)
    if (topic === 'a') await client.fetch(0)
    await client.disconnect()
    return idsOf((await diagnoseLater(broker, 3000)).problems)
  }
  const missing = ['missing-topic:topic:invoices']
  t.strictSame(await problemsAfter('billing', 'invoices'), missing)
  t.strictSame(await problemsAfter('shipping', 'a'), missing)
  t.strictSame(await problemsAfter('billing', 'a'), [])
})

t.test('a topic that a reset has removed is missing for the next client', async (t) => {
  const broker = await start(t)
  await broker.createTopic('invoices')
  await broker.reset()
  const client = new Client(broker, 'app')
  const lookup = { topics: [{ name: 'invoices' }], allowAutoTopicCreation: false }
  await until(async () => !(await client.send(ApiKey.FindCoordinator, 1, { key: 'g' })).errorCode)
  for (let i = 0; i < 3; i++) await client.send(ApiKey.Metadata, 4, lookup)
  const { problems } = await diagnoseLater(broker, 3000)
  t.strictSame(idsOf(problems), ['missing-topic:topic:invoices'])
})

t.test('the JSON of a client with a sentence has the finding at-end', async (t) => {
  const broker = await start(t)
  await overview(broker)
  await new Client(broker, 'app').fetch(END)
  assertMatch(t, (await overview(broker)).clients, [
    { sentences: [{}], findings: [{ rule: 'at-end' }] },
  ])
})

t.test('a pending rebalance names the members that it waits for', async (t) => {
  const broker = await start(t)
  const first = await new Client(broker, 'pair').join()
  const joining = new Client(broker, 'pair').send(ApiKey.JoinGroup, 4, joinBody('pair'))
  const second = new Client(broker, 'pair')
  const { memberId } = await joining
  const joined = second.send(ApiKey.JoinGroup, 4, joinBody('pair', { memberId }))
  await until(async () => (await broker.group('pair').describe()).members.length === 2)
  const noteAfter = async (ms: number) =>
    (await diagnoseLater(broker, ms)).notes.find(({ rule }) => /rebalanc/.test(rule))
  t.equal((await noteAfter(0))?.rule, 'rebalancing')
  assertMatch(t, await noteAfter(10_000), {
    rule: 'long-rebalance',
    findings: [
      {
        text: /pair has waited 10.* s to join\. No JoinGroup request is pending from pair …\S+\.$/,
      },
    ],
  })
  await first.leave()
  await joined
})
