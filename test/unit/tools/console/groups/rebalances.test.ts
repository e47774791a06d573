import kafkajs, { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { systemClock } from '../../../../../src/env/time/clock.ts'
import { ApiKey } from '../../../../../src/protocol/api-keys.ts'
import { Admin } from '../../../../../src/tools/admin/admin.ts'
import { describeGroup } from '../../../../../src/tools/admin/inspect/groups.ts'
import { Capture } from '../../../../../src/tools/capture/capture.ts'
import { fetchMetadata } from '../../../../../src/tools/cluster-client/metadata.ts'
import { rebalancesOf } from '../../../../../src/tools/console/groups/rebalances.ts'
import { BrokerParts } from '../../../../../src/tools/embedded/nodes/broker-parts.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import type { Teardown } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'
import { WireClient } from '../../../../support/wire-client.ts'

/** Starts a broker with a four-partition topic and captures all of its traffic. */
async function start(t: Teardown, nowMs = () => Date.now()) {
  const parts = await BrokerParts.create({})
  await parts.start()
  t.teardown(() => parts.stop())
  const { running } = parts
  const capture = new Capture({ clock: systemClock, nowMs })
  running.server.sockets.frameListener = capture.listener(0)
  await new Admin(() => running).createTopics([
    { name: 'orders', partitions: 4, configs: new Map() },
  ])
  const address = `localhost:${running.server.endpoints[0]!.port}`
  const { topics } = await fetchMetadata(running)
  const names = new Map(topics.map(({ topicId, name }) => [topicId, name!]))
  return {
    address,
    stable: (members: number) =>
      until(async () => {
        const group = await describeGroup(running, 'billing')
        return group.state === 'Stable' && group.members.length === members
      }),
    rebalances: () => rebalancesOf(capture, 'billing', names),
    topicId: topics[0]!.topicId,
  }
}

t.test('reconstructs classic rebalances with their causes and assignments', async (t) => {
  const { address, stable, rebalances } = await start(t)
  const join = async (clientId: string) => {
    const kafka = new Kafka({ clientId, brokers: [address], logLevel: logLevel.NOTHING })
    const consumer = kafka.consumer({
      groupId: 'billing',
      heartbeatInterval: 50,
      maxWaitTimeInMs: 50,
    })
    t.teardown(() => consumer.disconnect())
    await consumer.connect()
    await consumer.subscribe({ topic: 'orders' })
    await consumer.run({ eachMessage: async () => {} })
    return consumer
  }
  await join('first')
  await stable(1)
  const second = await join('second')
  await stable(2)
  await second.disconnect()
  await stable(1)
  await until(() => rebalances().length === 3 && rebalances()[0]!.members[0]!.after?.length === 4)

  const [left, joined, initial] = rebalances()
  assertMatch(t, initial, { generation: 1, causes: ['first joined.'] })
  assertMatch(t, joined, { generation: 2, causes: ['second joined.'] })
  assertMatch(t, left, { generation: 3, causes: ['second left.'] })
  assertMatch(t, joined!.members, [
    {
      name: 'first',
      fate: 'stayed',
      before: { length: 4 },
      after: { length: 2 },
      retained: { length: 0 },
    },
    { name: 'second', fate: 'came', before: [], after: { length: 2 } },
  ])
  assertMatch(t, left!.members[1], {
    name: 'second',
    fate: 'left',
    before: { length: 2 },
    after: [],
  })
  const labels = joined!.arrows.map(({ api, text }) => `${api} ${text}`)
  for (const expected of [
    'JoinGroup requests to join, subscribing to orders',
    'JoinGroup receives a member ID and must rejoin with it',
    'Heartbeat must rejoin',
    'SyncGroup requests its assignment',
  ]) {
    t.ok(labels.includes(expected), expected)
  }
  t.ok(labels.some((each) => /^SyncGroup sends the group assignment \(first: orders-/.test(each)))
  t.ok(labels.some((each) => /^SyncGroup is assigned orders-\d and orders-\d$/.test(each)))
})

t.test('reconstructs consumer protocol rebalances from heartbeats', async (t) => {
  const { address, rebalances, topicId } = await start(t)
  const client = WireClient.to(address)
  t.teardown(() => client.close())
  const heartbeat = async (
    memberId: string,
    memberEpoch: number,
    partitions: number[] | null = null,
  ) => {
    const body = {
      groupId: 'billing',
      memberId,
      memberEpoch,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: memberEpoch === 0 ? ['orders'] : null,
      topicPartitions: partitions && (partitions.length ? [{ topicId, partitions }] : []),
    }
    const options = { clientId: memberId, timeoutMs: 5000 }
    const response = await client.send(ApiKey.ConsumerGroupHeartbeat, 1, body, options)
    if (response.kind !== 'response') throw new Error(response.kind)
    // biome-ignore lint/suspicious/noExplicitAny: a message of any shape
    return response.body as any
  }
  // FindCoordinator creates the offsets topic.
  await client.send(ApiKey.FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['billing'] })
  const { memberEpoch: first } = await until(async () => {
    const response = await heartbeat('a', 0, [])
    return response.errorCode === 0 && response
  })
  await heartbeat('a', first, [0, 1, 2, 3])
  const { memberEpoch: second } = await heartbeat('b', 0, [])
  const { assignment } = await heartbeat('a', first)
  const kept: number[] = assignment.topicPartitions[0].partitions
  t.equal(kept.length, 2)
  await heartbeat('a', first, kept)
  await heartbeat('b', second)
  await heartbeat('a', second)
  await heartbeat('b', -1)
  await heartbeat('a', second)

  const [left, joined, initial] = rebalances()
  t.equal(rebalances().length, 3)
  assertMatch(t, initial, { generation: first, causes: ['a joined.'] })
  assertMatch(t, joined, { generation: second, causes: ['b joined.'] })
  assertMatch(t, left, { generation: second + 1, causes: ['b left.'] })
  assertMatch(t, joined!.members, [
    {
      name: 'a',
      fate: 'stayed',
      before: { length: 4 },
      after: { length: 2 },
      retained: { length: 2 },
    },
    { name: 'b', fate: 'came', before: [], after: { length: 2 } },
  ])
  const labels = joined!.arrows.map(({ text }) => text)
  t.ok(
    labels.some((each) => /^must revoke orders-\d and orders-\d$/.test(each)),
    labels.join('\n'),
  )
  t.match(left!.members[0], { name: 'a', after: { length: 4 } })

  await heartbeat('a', second + 1, [0, 1, 2, 3])
  const settled = rebalances()
  const invalid = { groupId: 'billing', memberId: 'a', memberEpoch: second + 1, instanceId: '' }
  await client.send(ApiKey.ConsumerGroupHeartbeat, 1, invalid, { clientId: 'a' })
  const full = {
    ...invalid,
    instanceId: null,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: ['orders'],
    topicPartitions: [{ topicId, partitions: [0, 1, 2, 3] }],
  }
  await client.send(ApiKey.ConsumerGroupHeartbeat, 1, full, { clientId: 'a' })
  t.strictSame(rebalances(), settled, 'an error and a repeated assignment extend no rebalance')
  await heartbeat('a', 99)
  await heartbeat('a', 0, [])
  await heartbeat('a', -1)
  await heartbeat('c', 0, [])
  t.strictSame(
    rebalances()
      .slice(0, 3)
      .map(({ causes }) => causes),
    [['c joined.'], ['a left.'], ['The coordinator rejected the membership of a.', 'a rejoined.']],
  )
})

t.test('a member that the coordinator has removed owns no partitions', async (t) => {
  const { address, rebalances } = await start(t)
  const client = WireClient.to(address)
  t.teardown(() => client.close())
  await client.send(ApiKey.FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['billing'] })
  const fields = { groupId: 'billing', rebalanceTimeoutMs: 60_000, topicPartitions: [] }
  const join = (memberId: string) =>
    until(async () => {
      const body = { ...fields, memberId, memberEpoch: 0, subscribedTopicNames: ['orders'] }
      const result = await client.send(ApiKey.ConsumerGroupHeartbeat, 1, body, {
        clientId: memberId,
      })
      return result.kind === 'response' && (result.body as { errorCode: number }).errorCode === 0
    })
  await join('a')
  await client.send(ApiKey.LeaveGroup, 5, { groupId: 'billing', members: [{ memberId: 'a' }] })
  await join('b')
  assertMatch(t, rebalances()[0], {
    causes: ['b joined.', 'a was no longer a member.'],
    members: [
      { name: 'a', fate: 'left', retained: [] },
      { name: 'b', fate: 'came', after: { length: 4 } },
    ],
  })
})

t.test('names a rejoin, a changed subscription and a departure as causes', async (t) => {
  // Rebalances that start at the same time are also listed newest first.
  const { address, rebalances } = await start(t, () => 1000)
  const client = WireClient.to(address)
  t.teardown(() => client.close())
  const send = async (apiKey: ApiKey, version: number, clientId: string, body: object) => {
    const response = await client.send(
      apiKey,
      version,
      { groupId: 'billing', ...body },
      { clientId },
    )
    if (response.kind !== 'response') throw new Error(response.kind)
    return response.body as { errorCode: number; memberId: string; generationId: number }
  }
  const join = async (clientId: string, memberId: string, topic: string) => {
    const metadata = kafkajs.AssignerProtocol.MemberMetadata.encode({
      version: 0,
      topics: [topic],
      userData: Buffer.alloc(0),
    })
    const protocols = [{ name: 'range', metadata }]
    const request = {
      memberId,
      sessionTimeoutMs: 30_000,
      rebalanceTimeoutMs: 30_000,
      protocolType: 'consumer',
      protocols,
    }
    const joined = await until(async () => {
      const response = await send(ApiKey.JoinGroup, 3, clientId, request)
      return response.errorCode === 0 ? response : undefined
    })
    await send(ApiKey.SyncGroup, 2, clientId, {
      memberId: joined.memberId,
      generationId: joined.generationId,
      assignments: [],
    })
    return joined.memberId
  }
  await client.send(ApiKey.FindCoordinator, 4, { keyType: 0, coordinatorKeys: ['billing'] })
  const memberId = await join('a', '', 'orders')
  await join('a', memberId, 'orders')
  await join('a', memberId, 'returns')
  await send(ApiKey.LeaveGroup, 5, 'a', { members: [{ memberId, reason: 'closing' }] })
  t.strictSame(
    rebalances().flatMap(({ causes }) => causes),
    [
      'a left: “closing”.',
      'a changed its subscription to returns.',
      'a rejoined first, and its request gives no reason.',
      'a joined.',
    ],
  )
})
