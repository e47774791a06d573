import { t } from '#tap'
import { MemoryDisk } from '../../../../../src/env/disk/memory-disk.ts'
import {
  WriteShareGroupStateRequest,
  WriteShareGroupStateResponse,
} from '../../../../../src/protocol/schema/write-share-group-state.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { type DiagramState, leaderOf } from '../../../../../src/tools/console/diagram/model.ts'
import { loadConsole } from '../../../../../src/tools/console/load-console.ts'
import {
  type GroupDetail,
  groupDetail,
} from '../../../../../src/tools/diagnostics/diagnosis/evidence/group-detail.ts'
import { EmbeddedBroker } from '../../../../../src/tools/embedded/embedded-broker.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import {
  kafkaAt,
  produceTo,
  startKafka,
  startKafkaCluster,
} from '../../../../support/client/kafka-fixture.ts'
import { freePort } from '../../../../support/ports.ts'
import { until } from '../../../../support/until.ts'

const shareGroups = { s: { offsets: { t: 1 } } }
const recordsIn = (...partitions: number[]) =>
  partitions.flatMap((partition) => ['a', 'b', 'c'].map((value) => ({ partition, value })))

async function run(command: string): Promise<string> {
  const [name, ...args] = command.split(' ')
  return (await runCommand(name!, args, {})).join('\n')
}

t.test("a share coordinator's unknown lag is not 0", async (t) => {
  const seed = { topics: { t: { partitions: 2, records: recordsIn(0, 1) } }, shareGroups }
  const { broker, kafka } = await startKafka(t, { controlPort: 0, seed })
  const [topic] = await kafka.brokers.topics(['t'])
  // Version 0 has no count of completed deliveries.
  const state = { partition: 0, stateEpoch: 100, leaderEpoch: 0, startOffset: 2, stateBatches: [] }
  await kafka.brokers.client.send(WriteShareGroupStateRequest, WriteShareGroupStateResponse, 0, {
    groupId: 's',
    topics: [{ topicId: topic!.topicId, partitions: [state] }],
  })
  t.match(
    await run(`groups offsets s --bootstrap ${broker.bootstrapServers}`),
    /\nt +0 +2 +- +unavailable\nt +1 +1 +2$/,
  )
  t.equal((await kafka.offsets('s')).lag, null)
  const { partitions } = await groupDetail(kafka.brokers, 's')
  assertMatch(t, partitions[0], { committed: 2, lag: null, isLagUnreported: true })
  t.match(await (await fetch(`${broker.controlUrl}/console/api/groups`)).text(), /"lag":null/)
  t.match(await broker.report(), /lag at least 2/)
})

t.test('the start offset of a share partition without a leader is not 0', async (t) => {
  const { cluster, kafka } = await startKafkaCluster(t, { controlPort: 0 })
  await kafka.createTopic({ name: 't', partitions: 3, replicationFactor: 1 })
  await produceTo(kafka, 't', recordsIn(0, 1, 2))
  await cluster.seed({ shareGroups })
  const coordinators = ['__consumer_offsets', '__share_group_state'].map(
    (name) => cluster.leaderOf(name)!.nodeId,
  )
  const { partition, leader } = cluster
    .topic('t')
    .partitions()
    .find((each) => !coordinators.includes(each.leader))!
  await cluster.brokers[leader]!.stop()
  const response = await fetch(`${cluster.controlUrl}/console/api/groups/s`)
  const { partitions } = (await response.json()) as GroupDetail
  assertMatch(t, partitions[partition], { committed: null, lag: null, isLagUnreported: true })
})

t.test("a separately started node marks its followers' offsets", async (t) => {
  const controller = `127.0.0.1:${await freePort()}`
  const start = async (id: number, roles: string, listeners: string) => {
    const properties = {
      'node.id': String(id),
      'process.roles': roles,
      listeners,
      'log.dirs': '/data',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `1@${controller}`,
      'offsets.topic.num.partitions': '1',
      'offsets.topic.replication.factor': '1',
      'transaction.state.log.replication.factor': '1',
      'share.coordinator.state.topic.num.partitions': '1',
      'share.coordinator.state.topic.replication.factor': '1',
      'share.coordinator.state.topic.min.isr': '1',
    }
    const node = await EmbeddedBroker.start({ controlPort: 0 }, loadConsole, {
      properties: new Map(Object.entries(properties)),
      disk: new MemoryDisk(2 ** 30),
      clusterId: 'c2Ftc2EtdGVzdC1jbHVzdA',
      opensControllerListeners: true,
    })
    t.teardown(() => node.close())
    return node
  }
  const listener = 'PLAINTEXT://127.0.0.1:0'
  const node = await start(1, 'broker,controller', `${listener},CONTROLLER://${controller}`)
  // Places the coordinators on the first node.
  await node.seed({ topics: { a: {} }, shareGroups: { a: { offsets: { a: 0 } } } })
  await start(2, 'broker', listener)
  const kafka = await kafkaAt(t, node.bootstrapServers)
  await kafka.createTopic({ name: 't', partitions: 2, replicationFactor: 2 })
  await produceTo(kafka, 't', recordsIn(0, 1))
  await until(() =>
    node
      .topic('t')
      .partitions()
      .every((each) => each.highWatermark === 3),
  )
  await node.seed({ shareGroups, groups: { g: { offsets: { t: 1 } } } })
  const control = async (path: string) =>
    JSON.parse(await (await fetch(`${node.controlUrl}/${path}`)).text())
  const { partitions } = await control('topics/t')
  assertMatch(
    t,
    partitions.filter((each: { isLocalReplica?: true }) => each.isLocalReplica),
    [{ leader: 2 }],
  )
  assertMatch(t, await control('groups/g/offsets'), { usesLocalReplicas: true })
  assertMatch(t, await control('groups/s/offsets'), { lag: null })
  t.match(
    await run(`topics --control ${node.controlUrl}`),
    /\nt +2 +6$/,
    'a command asks the leaders',
  )

  // The console requests the offsets from the other node.
  const api = async (path: string) => (await fetch(`${node.controlUrl}/console/api/${path}`)).json()
  assertMatch(t, await api('topics/t'), { messages: 6, unavailable: 0 })
  assertMatch(t, await api('groups/g'), { partitions: [{ lag: 2 }, { lag: 2 }] })
  await until(async () => {
    const { partitions } = (await api('diagram?topics=t')) as DiagramState
    return partitions.map((each) => leaderOf(each)?.offsets?.highWatermark).join() === '3,3'
  })
})
