// Clients that outlast their topic, their group or their transaction.

import { t } from '#tap'
import type { RunningBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { fetchBody } from '../../../support/requests/fetch-requests.ts'
import { until } from '../../../support/until.ts'
import { Client, END, historyOf, idsOf, records, start } from './scripted-client.ts'

const UNKNOWN_ID = 'dCKJOkALQlOPIkOV0GU_SA'
const LONG_MS = 6000
/** A subscription to the topic `a`. */
const PROTOCOLS = [{ name: 'range', metadata: Buffer.from('0000000000010001610000000000', 'hex') }]

async function lookUp(client: Client, name: string): Promise<string> {
  const { topics } = await client.send(ApiKey.Metadata, 12, {
    topics: [{ name }],
    allowAutoTopicCreation: false,
  })
  return (topics as { topicId: string }[])[0]!.topicId
}

const fetchById = (client: Client, topicId: string) =>
  client.send(ApiKey.Fetch, 13, fetchBody(13, { topicId }, [{}]))
const deleteTopic = (client: Client) =>
  client.send(ApiKey.DeleteTopics, 5, { topicNames: ['a'], timeoutMs: 10_000 })
const createTopic = (client: Client) =>
  client.send(ApiKey.CreateTopics, 5, {
    topics: [{ name: 'a', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
    timeoutMs: 10_000,
  })
const problemsOf = async (broker: RunningBroker, laterMs = 0) =>
  idsOf((await diagnoseLater(broker, laterMs)).problems)

/** Sends a request before and after a time that exceeds any recovery. */
async function keepFailing(broker: RunningBroker, send: () => Promise<unknown>): Promise<void> {
  await send()
  historyOf(broker).advance(LONG_MS)
  await send()
}

t.test('a deleted id is a problem while its client keeps it', async (t) => {
  const broker = await start(t)
  const admin = new Client(broker, 'admin')
  const client = await new Client(broker, 'shop').join({ protocols: PROTOCOLS })
  const oldId = await lookUp(client, 'a')
  await fetchById(client, oldId)
  await deleteTopic(admin)
  await keepFailing(broker, () => fetchById(client, oldId))
  t.notOk((await problemsOf(broker)).includes('recreated-topic:topic:a'), 'without a new topic')
  await createTopic(admin)
  await fetchById(client, oldId)
  t.strictSame(await problemsOf(broker), [], 'directly after the creation')

  await keepFailing(broker, () => fetchById(client, oldId))
  const { problems, activity } = await diagnoseLater(broker)
  assertMatch(t, problems, [{ id: 'recreated-topic:topic:a', groups: ['shop'] }])
  t.match(activity[0]!.text, /^received 5 records from a: it fetched a deleted topic .*5 records/)
  t.match(await broker.report(), /Client uses the id of a deleted topic \(topic a\).*keep-topics/)
  t.notOk((await problemsOf(broker, 40_000)).includes(problems[0]!.id), 'after its last attempt')

  await fetchById(client, await lookUp(client, 'a'))
  const recovered = await diagnoseLater(broker)
  t.strictSame(recovered.problems, [])
  t.notMatch(JSON.stringify(recovered), oldId)
})

t.test('franz-go is reported without a delay, also after a reset', async (t) => {
  const broker = await start(t)
  const clients = [new Client(broker, 'kgo'), new Client(broker, 'other')]
  const oldId = await lookUp(new Client(broker, 'admin'), 'a')
  await broker.reset()
  for (const client of clients) await fetchById(client, oldId)
  assertMatch(t, (await diagnoseLater(broker)).problems, [
    { id: 'recreated-topic:topic:a', findings: [{ clientId: 'kgo' }] },
  ])
})

t.test('an id that the broker never had is related to the topics of its client', async (t) => {
  const broker = await start(t)
  const client = new Client(broker, 'shop')
  await keepFailing(broker, () => fetchById(client, UNKNOWN_ID))
  t.strictSame(await problemsOf(broker), [`failed-request:topic:${UNKNOWN_ID}`])

  const ids = [await lookUp(client, 'a'), await lookUp(client, 'b')]
  assertMatch(t, (await diagnoseLater(broker)).problems, [
    { id: 'recreated-topic:client:shop', findings: [{ text: /the current id of a and b\.$/ }] },
  ])
  await fetchById(client, ids[1]!)
  t.strictSame(await problemsOf(broker), ['recreated-topic:topic:a'])
  await fetchById(client, ids[0]!)
  t.strictSame(await problemsOf(broker), [])
})

t.test('a member of a lost group is a problem, unless it joins again', async (t) => {
  const broker = await start(t)
  const client = new Client(broker, 'shop')
  await until(
    async () => !(await client.send(ApiKey.FindCoordinator, 1, { key: 'shop' })).errorCode,
  )
  await until(async () => {
    const { topics } = await client.send(ApiKey.OffsetCommit, 9, {
      memberId: 'earlier',
      generationIdOrMemberEpoch: 3,
      topics: [{ name: 'a', partitions: [{ partitionIndex: 0, committedOffset: 1n }] }],
    })
    const [{ partitions }] = topics as [{ partitions: [{ errorCode: number }] }]
    return partitions[0].errorCode === ErrorCode.GROUP_ID_NOT_FOUND
  })
  await client.fetch(1000)
  t.strictSame(await problemsOf(broker, 10_000), ['lost-group:group:shop'])
  await client.join()
  await client.fetch(0)
  t.strictSame(await problemsOf(broker, 3000), [])
})

t.test('INVALID_TXN_STATE ends when any client initializes the transactional id', async (t) => {
  const broker = await start(t)
  const transactionalId = 'orders'
  const initialize = (client: Client) =>
    until(async () => {
      await client.send(ApiKey.FindCoordinator, 1, { key: transactionalId, keyType: 1 })
      const body = { transactionalId, transactionTimeoutMs: 1000 }
      const producer = await client.send(ApiKey.InitProducerId, 1, body)
      return !producer.errorCode && producer
    })
  const first = new Client(broker, 'producer-1')
  const producer = await initialize(first)
  await first.send(ApiKey.EndTxn, 1, { ...producer, transactionalId, committed: true })
  t.strictSame(await problemsOf(broker), ['failed-request:transaction:orders'])
  await initialize(new Client(broker, 'producer-2'))
  t.strictSame(await problemsOf(broker), [])
})

t.test('a rejected commit ends when its consumer joins for the first time', async (t) => {
  const broker = await start(t)
  await (await new Client(broker, 'shop').join()).leave()
  const client = new Client(broker, 'shop')
  await client.send(ApiKey.OffsetCommit, 5, {
    memberId: 'earlier',
    generationIdOrMemberEpoch: 3,
    topics: [{ name: 'a', partitions: [{ partitionIndex: 0, committedOffset: 1n }] }],
  })
  t.strictSame(await problemsOf(broker, 3000), ['commit-rejected:group:shop'])
  await client.join()
  t.strictSame(await problemsOf(broker, 3000), [])
})

t.test('a previous epoch is the cause only if its transaction had ended before', async (t) => {
  const broker = await start(t)
  await lookUp(new Client(broker, 'shop'), 'a')
  const { connections, failures } = historyOf(broker)
  const connection = connections.find(({ clientId }) => clientId === 'shop')!
  const error = 'INVALID_PRODUCER_EPOCH'
  failures.add(connection, { api: 'Produce', error, transactionalId: 'shop', producer: '1:0' })
  connection.endedProducer = '1:0'
  const titleIfEndedAfter = async (delayMs: number): Promise<string> => {
    connection.succeededMs[ApiKey.EndTxn] = connection.lastMs + delayMs
    return (await diagnoseLater(broker)).problems[0]!.title
  }
  t.equal(await titleIfEndedAfter(-1), 'Producer uses its previous epoch')
  t.equal(await titleIfEndedAfter(1), 'Producer was fenced')
})

t.test('the leader epoch of a deleted topic is explained, with a reset of the group', async (t) => {
  for (const isById of [true, false]) {
    const broker = await start(t)
    const admin = new Client(broker, 'admin')
    const client = await new Client(broker, 'shop').join({ protocols: PROTOCOLS })
    const fetchWithEpoch = async (): Promise<void> => {
      const version = isById ? 13 : 11
      const topic = isById ? { topicId: await lookUp(admin, 'a') } : { topic: 'a' }
      const body = fetchBody(version, topic, [{ currentLeaderEpoch: 7 }])
      await client.send(ApiKey.Fetch, version, body)
    }
    await keepFailing(broker, fetchWithEpoch)
    t.strictSame(await problemsOf(broker), ['failed-request:topic:a'], 'without a deletion')
    historyOf(broker).advance(60_000)
    await deleteTopic(admin)
    await createTopic(admin)
    await fetchWithEpoch()
    t.strictSame(await problemsOf(broker), [], 'after one attempt')
    await keepFailing(broker, fetchWithEpoch)
    assertMatch(t, (await diagnoseLater(broker)).problems, [
      {
        id: 'recreated-topic:topic:a',
        title: /leader epoch/,
        remedy: /`samsa groups reset shop --topic a --to earliest/,
        findings: [
          { text: /UNKNOWN_LEADER_EPOCH \([^)]*\): expected leader epoch 0, but received 7\.$/ },
        ],
      },
    ])
  }
})

t.test('the records of a deleted topic are counted separately', async (t) => {
  const broker = await start(t)
  const admin = new Client(broker, 'admin')
  const byId = new Client(broker, 'by-id')
  const byName = new Client(broker, 'by-name')
  const rewinding = new Client(broker, 'rewinding')
  await fetchById(byId, await lookUp(admin, 'a'))
  // sarama looks up the end, wherever it starts.
  const partitions = [{ partitionIndex: 0, timestamp: -1n }]
  await byName.send(ApiKey.ListOffsets, 1, { replicaId: -1, topics: [{ name: 'a', partitions }] })
  await byName.fetch(0)
  await rewinding.fetch(0)
  await deleteTopic(admin)
  await rewinding.fetch(END)
  await createTopic(admin)
  await broker.seed({ topics: { a: { records: [...records, ...records] } } })
  const topicId = await lookUp(admin, 'a')
  await byId.send(ApiKey.Fetch, 13, fetchBody(13, { topicId }, [{ fetchOffset: END }]))
  await byName.fetch(END)
  await rewinding.fetch(0)

  const { activity, problems } = await diagnoseLater(broker)
  const textOf = (id: string) => activity.find(({ client }) => client === id)!.text
  const deleted = 'from a: it fetched a deleted topic with this name (5 records)'
  const kept = `received 10 records ${deleted}; it kept its position from the deleted topic, and started at offset 5`
  t.equal(textOf('by-id'), kept)
  t.equal(textOf('by-name'), kept)
  t.equal(textOf('rewinding'), `received 15 records ${deleted}; it started at the beginning`)
  t.strictSame(problems, [])
})
