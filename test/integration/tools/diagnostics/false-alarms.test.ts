import { t } from '#tap'
import { startBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { encodeVersioned } from '../../../../src/protocol/consumer-protocol.ts'
import { CompressionType } from '../../../../src/protocol/records/batch.ts'
import { buildBatch } from '../../../../src/protocol/records/builder.ts'
import { ConsumerProtocolAssignment } from '../../../../src/protocol/schema/consumer-protocol.ts'
import { Fixture } from '../../../support/broker-fixture.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { until } from '../../../support/until.ts'
import { Client, historyOf, records, start } from './scripted-client.ts'

t.test(
  'a consumer that has committed a record of a codec has it for every partition',
  async (t) => {
    for (const hasCommitted of [true, false]) {
      await using broker = await startBroker({ seed: { topics: { a: { partitions: 2 } } } })
      const client = new Client(broker, 'peek')
      const values = [{ value: Buffer.from('x') }, { value: Buffer.from('y') }]
      const batch = buildBatch({
        timestamp: Date.now(),
        compression: CompressionType.LZ4,
        records: values,
      })
      const partitionData = [0, 1].map((index) => ({ index, records: batch }))
      await client.send(ApiKey.Produce, 11, {
        acks: -1,
        timeoutMs: 10_000,
        topicData: [{ name: 'a', partitionData }],
      })
      await client.join(
        {},
        encodeVersioned(ConsumerProtocolAssignment, {
          assignedPartitions: [{ topic: 'a', partitions: [0, 1] }],
          userData: null,
        }),
      )
      await client.fetch(0, 0)
      await client.fetch(0, 1)
      if (hasCommitted) await client.commit(1)
      await client.leave()
      const { problems, notes } = await diagnoseLater(broker, 60_000)
      t.strictSame(problems, [])
      const { cause } = notes.find(({ rule }) => rule === 'left-uncommitted')!
      t.equal(/handler .* may fail .* or .* may lack the lz4 codec/.test(cause), !hasCommitted)
    }
  },
)

t.test('a repeated assignment is no rebalance', async (t) => {
  const fixture = await Fixture.start(t, { profile: 'fast', seed: { topics: { a: { records } } } })
  const client = fixture.client()
  await until(async () => !(await client.request('FindCoordinator', 1, { key: 'g' })).errorCode)
  let memberEpoch = 0
  const heartbeat = async () => {
    const response = await client.request('ConsumerGroupHeartbeat', 1, {
      groupId: 'g',
      memberId: 'm',
      memberEpoch,
      rebalanceTimeoutMs: 30_000,
      subscribedTopicNames: ['a'],
      topicPartitions: [],
    })
    memberEpoch = response.memberEpoch
    return response.assignment?.topicPartitions.length
  }
  await until(heartbeat, 'the assignment')
  const [member] = historyOf(fixture.broker).members.all
  const before = member!.assignments
  for (let i = 0; i < 12; i++) t.equal(await heartbeat(), 1)
  t.equal(member!.assignments, before)
})

t.test("a client that has requested a topic's offsets has the right address", async (t) => {
  const broker = await start(t)
  const client = new Client(broker, 'billing')
  const advice = async () => (await diagnoseLater(broker)).hints.map(({ text }) => text).join()
  await until(
    async () => !(await client.send(ApiKey.FindCoordinator, 1, { key: 'billing' })).errorCode,
  )
  await client.commit(0)
  t.match(await advice(), /check that its bootstrap address/)
  const partitions = [{ partitionIndex: 0, timestamp: -2n }]
  await client.send(ApiKey.ListOffsets, 5, { replicaId: -1, topics: [{ name: 'a', partitions }] })
  t.notMatch(await advice(), /check that its bootstrap address/)
})
