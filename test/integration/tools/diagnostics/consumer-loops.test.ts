import { type Test, t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import { type ClientWarning, type RunningBroker, startBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { encodeVersioned } from '../../../../src/protocol/consumer-protocol.ts'
import { ConsumerProtocolAssignment } from '../../../../src/protocol/schema/consumer-protocol.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { commandLine } from '../../../support/command-line.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { fetchBody } from '../../../support/requests/fetch-requests.ts'
import { statelessTopology, streamsBody } from '../../../support/requests/streams-requests.ts'
import { until } from '../../../support/until.ts'
import { Client, END, records, start } from './scripted-client.ts'

t.test('a loop at a compressed batch names the codec, and its remedy skips nothing', async (t) => {
  const seed = { topics: { a: { configs: { 'compression.type': 'snappy' }, records } } }
  await using broker = await startBroker({ seed })
  const client = await new Client(broker, 'app').join()
  for (let i = 0; i < 5; i++) await client.fetch(0)
  assertMatch(t, await diagnoseLater(broker), {
    problems: [
      { rule: 'consumer-loop', cause: /snappy codec/, remedy: /^(?!.*skip).*handler.* install/ },
    ],
    activity: [{ text: /compressed with snappy/ }],
  })
})

t.test('a loop in a streams group is a problem and a warning', async (t) => {
  const broker = await start(t)
  const client = new Client(broker, 'app')
  const join = streamsBody('app', 'm', { topology: statelessTopology('a') })
  await client.send(ApiKey.FindCoordinator, 1, { key: 'app' })
  await until(async () => !(await client.send(ApiKey.StreamsGroupHeartbeat, 0, join)).errorCode)
  await client.send(ApiKey.OffsetFetch, 5, { topics: [{ name: 'a', partitionIndexes: [0] }] })
  for (let i = 0; i < 4; i++) await client.fetch(0)
  t.strictSame((await diagnoseLater(broker)).problems, [])
  await client.fetch(0)
  assertMatch(t, (await diagnoseLater(broker)).problems, [
    { id: 'consumer-loop:group:app', remedy: /never processes that record/ },
  ])
  const response = await fetch(`${broker.controlUrl}/journal/warnings`)
  assertMatch(t, await response.json(), { warnings: [{ kind: 'consumer-loop' }] })
})

for (const version of [11, 13]) {
  t.test(`the warning about a loop with Fetch v${version} outlasts its topic`, async (t) => {
    const broker = await start(t)
    for (const groupId of ['stuck', 'recovered']) {
      const client = await new Client(broker, groupId).join()
      const { topics } = await client.send(ApiKey.Metadata, 12, { topics: [{ name: 'a' }] })
      const { topicId } = (topics as { topicId: string }[])[0]!
      const body = fetchBody(version, version < 13 ? { topic: 'a' } : { topicId }, [{}])
      for (let i = 0; i < 5; i++) await client.send(ApiKey.Fetch, version, body)
      if (groupId === 'recovered') await client.commit(END)
    }
    for (const action of ['describe', 'delete', 'create']) {
      await commandLine(t).run(['topics', action, 'a', '-b', broker.bootstrapServers])
      const response = await fetch(`${broker.controlUrl}/journal/warnings`)
      const { warnings } = (await response.json()) as { warnings: ClientWarning[] }
      t.strictSame(
        warnings.map(({ kind, subject }) => [kind, subject]),
        [['consumer-loop', 'stuck a']],
        action,
      )
    }
  })
}

t.test('the problem ends when the topic is recreated', async (t) => {
  const broker = await start(t)
  const client = await new Client(broker, 'app').join()
  for (let i = 0; i < 5; i++) await client.fetch(0)
  t.strictSame(await loopsOf(broker), ['0@0'])
  for (const action of ['delete', 'create'])
    await commandLine(t).run(['topics', action, 'a', '-b', broker.bootstrapServers])
  t.strictSame(await loopsOf(broker), [])
})

/** Returns the reported records as `PARTITION@OFFSET`. */
async function loopsOf(broker: RunningBroker): Promise<readonly string[]> {
  return (await diagnoseLater(broker)).problems
    .filter(({ rule }) => rule === 'consumer-loop')
    .flatMap(({ findings }) => findings)
    .map(({ record }) => `${record!.partition}@${record!.offset}`)
}

/** Starts a broker with partitions of these sizes, and a member that owns all of them. */
async function startMember(t: Test, sizes: readonly number[]) {
  const records = sizes.flatMap((length, partition) =>
    Array.from({ length }, () => ({ partition, value: 'x' })),
  )
  const seed = { topics: { a: { partitions: sizes.length, records } } }
  const broker = await startBroker({ seed })
  t.teardown(() => broker.close())
  const assignment = encodeVersioned(ConsumerProtocolAssignment, {
    assignedPartitions: [{ topic: 'a', partitions: [...sizes.keys()] }],
  })
  return { broker, client: await new Client(broker, 'app').join({}, assignment) }
}

// After a failure, the consumer returns to its committed offsets in all partitions, as after an aborted transaction.
for (let seed = 1; seed <= 12; seed++) {
  t.test(`a consumer that rewinds has a loop only without progress, seed ${seed}`, async (t) => {
    const random = seededRandom(seed)
    const sizes = Array.from({ length: 2 + random.int(7) }, () => 1 + random.int(1 + (seed % 12)))
    const { broker, client } = await startMember(t, sizes)
    const committed = sizes.map(() => 0)
    const rewind = async () => {
      for (const [partition, offset] of committed.entries()) await client.fetch(offset, partition)
    }
    const queue = sizes.flatMap((size, partition) => Array<number>(size).fill(partition))
    const poisoned = queue.pop()!
    const reported: string[] = []
    await rewind()
    for (const partition of queue) {
      await client.commit(++committed[partition]!, partition)
      for (let failures = random.int(3); failures > 0; failures--) await rewind()
      reported.push(...(await loopsOf(broker)))
    }
    t.strictSame(reported, [])
    for (let i = 0; i < 5; i++) await rewind()
    t.strictSame(await loopsOf(broker), [`${poisoned}@${committed[poisoned]}`])
  })
}

t.test('progress in a partition that is not rewound hides no loop', async (t) => {
  const { broker, client } = await startMember(t, [0, 1, 1])
  for (let offset = 0; offset < END; offset++) {
    await broker.topic('a').produce({ partition: 0, value: 'x' })
    await client.fetch(offset)
    await client.commit(offset + 1)
    for (const partition of [1, 2]) await client.fetch(0, partition)
  }
  t.strictSame(await loopsOf(broker), ['1@0', '2@0'])
})
