// A diagnosis names a cause only if the broker has recorded it.

import { t } from '#tap'
import {
  type ClusterBroker,
  type RunningBroker,
  startBroker,
  startCluster,
} from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ZERO_UUID } from '../../../../src/protocol/codec/index.ts'
import type { Diagnosis } from '../../../../src/tools/diagnostics/diagnosis/report/diagnose.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { fetchBody } from '../../../support/requests/fetch-requests.ts'
import { until } from '../../../support/until.ts'
import { Client, END, historyOf, idsOf, records, start } from './scripted-client.ts'

const doctor = async ({ controlUrl }: Pick<RunningBroker, 'controlUrl'>): Promise<Diagnosis> =>
  (await fetch(`${controlUrl}/console/api/diagnosis`)).json() as Promise<Diagnosis>
const findCoordinator = (client: Client, key: string, keyType = 0) =>
  until(async () => !(await client.send(ApiKey.FindCoordinator, 1, { key, keyType })).errorCode)

t.test('an offset that a fetch session retains is no failing record', async (t) => {
  for (const isListed of [true, false]) {
    const broker = await start(t)
    const client = await new Client(broker, 'same').join()
    const first = fetchBody(11, { topic: 'a' }, [{ fetchOffset: 0 }])
    const { sessionId } = await client.send(ApiKey.Fetch, 11, { ...first, sessionEpoch: 0 })
    for (let sessionEpoch = 1; sessionEpoch < 8; sessionEpoch++) {
      const session = { sessionId, sessionEpoch, ...(!isListed && { topics: [] }) }
      await client.send(ApiKey.Fetch, 11, { ...first, ...session })
    }
    assertMatch(t, (await diagnoseLater(broker)).problems, [
      isListed
        ? { rule: 'consumer-loop', cause: /may fail there/, remedy: /groups commit/ }
        : { rule: 'consumer-loop', cause: /session retains/, remedy: /^(?!.*groups commit)/ },
    ])
  }
})

t.test('a topic id that was never deleted is not called deleted', async (t) => {
  for (const topicId of [ZERO_UUID, 'dCKJOkALQlOPIkOV0GU_SA']) {
    const broker = await start(t)
    const client = new Client(broker, 'own')
    await client.send(ApiKey.Metadata, 12, { topics: [{ name: 'a' }] })
    for (let i = 0; i < 2; i++) {
      historyOf(broker).advance(6000)
      await client.send(ApiKey.Fetch, 13, fetchBody(13, { topicId }, [{}]))
    }
    const { problems, activity } = await diagnoseLater(broker)
    const title = topicId === ZERO_UUID ? /failed with UNKNOWN_TOPIC_ID/ : /an unknown topic id/
    assertMatch(t, problems, [{ title }])
    t.notMatch(activity[0]!.text, /deleted/)
  }
})

t.test('a member that keeps a revoked partition is named until it releases it', async (t) => {
  await using broker = await startBroker({ seed: { topics: { a: { partitions: 2 } } } })
  const memberOf = (memberId: string) => {
    const client = new Client(broker, memberId)
    const state = { memberEpoch: 0, assigned: [] as { partitions: number[] }[] }
    return async (acknowledges: boolean): Promise<number> => {
      const { memberEpoch } = state
      const response = await client.send(ApiKey.ConsumerGroupHeartbeat, 1, {
        groupId: 'g',
        memberId,
        memberEpoch,
        rebalanceTimeoutMs: 300_000,
        subscribedTopicNames: ['a'],
        topicPartitions: acknowledges || memberEpoch === 0 ? state.assigned : null,
      })
      state.memberEpoch = response.memberEpoch as number
      const assignment = response.assignment as { topicPartitions: [] } | null
      state.assigned = assignment?.topicPartitions ?? state.assigned
      return state.assigned.flatMap(({ partitions }) => partitions).length
    }
  }
  await findCoordinator(new Client(broker, 'g'), 'g')
  const [stuck, waiting] = [memberOf('stuck'), memberOf('waiting')]
  await until(async () => (await stuck(false)) === 2)
  await until(async () => (await waiting(true)) === 0 && (await stuck(false)) === 1)
  t.strictSame((await diagnoseLater(broker)).notes, [], 'a recent revocation')
  const text = /^stuck has not acknowledged the revocation of a-\d for [78]\d.* in 3 min/
  assertMatch(t, (await diagnoseLater(broker, 75_000)).notes, [{ findings: [{ text }] }])
  await stuck(true)
  t.strictSame((await diagnoseLater(broker, 75_000)).notes, [])
})

t.test('an injected outage is the cause while it lasts', async (t) => {
  const broker = await start(t)
  const fault = await broker.faults.down()
  assertMatch(t, (await doctor(broker)).problems, [
    { title: /^Injected fault/, findings: [{ text: /refuses connections/ }] },
  ])
  await fault.stop()
  t.strictSame((await doctor(broker)).problems, [])
})

t.test('a consumer whose connection the broker has closed has not exited', async (t) => {
  const broker = await start(t)
  const client = await new Client(broker, 'running').join()
  await client.fetch(0)
  await broker.restart()
  const { problems, notes } = await diagnoseLater(broker, 5000)
  t.strictSame(
    idsOf([...problems, ...notes]).filter((id) => !id.startsWith('no-committed')),
    [],
  )
})

t.test('a member keeps its history when its coordinator moves', async (t) => {
  await using cluster = await startCluster({ controlPort: 0, seed: { topics: { a: { records } } } })
  const groupId = 'moving'
  const running = () => cluster.brokers.filter(({ state }) => state === 'running')
  const connect = ({ address }: ClusterBroker, id = groupId) =>
    new Client({ bootstrapServers: address } as RunningBroker, id)
  const coordinator = () =>
    until(async () => {
      const found = await connect(running()[0]!, 'admin').send(ApiKey.FindCoordinator, 1, {
        key: groupId,
      })
      return running().find(({ nodeId }) => nodeId === found.nodeId)
    })
  const first = await coordinator()
  const client = await connect(first).join()
  const { memberId } = (await cluster.group(groupId).describe()).members[0]!
  await client.commit(END)
  await first.stop()
  const moved = connect(await coordinator())
  await until(
    async () => !(await moved.send(ApiKey.Heartbeat, 1, { memberId, generationId: 1 })).errorCode,
  )
  const { activity } = await doctor(cluster)
  assertMatch(
    t,
    activity.filter((each) => each.memberId === memberId),
    [{ isConnected: true }],
  )
})
