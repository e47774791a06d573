import { t } from '#tap'
import type { BrokerServer } from '../../../src/node/broker-server.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { buildBatch } from '../../../src/protocol/records/index.ts'
import { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { Client } from '../../support/cluster/client.ts'
import { SimulatedCluster } from './cluster.ts'

/** Starts a cluster with one partition, which has a record and a replica on every broker. */
async function startWithRecord(replicas: number, minIsr: number) {
  const brokers = Array.from({ length: replicas }, () => 'broker' as const)
  const cluster = new SimulatedCluster({ seed: 1, roles: ['controller', ...brokers] })
  const { world, machines } = cluster
  await cluster.start()
  world.network.latencyMs = () => 2
  const client = new Client(cluster, 'client')
  await world.run(client.createTopic('orders', 1, replicas, { 'min.insync.replicas': minIsr }))
  const { id, leaders } = await world.run(client.topic('orders'))
  const leaderId = leaders.get(0)!
  const produce = async (acks: number) => {
    const records = buildBatch({ records: [{ value: Buffer.from('v') }], timestamp: client.now() })
    const response = await client.request(leaderId, ProduceRequest, ProduceResponse, {
      acks,
      timeoutMs: 3_000,
      topicData: [{ name: 'orders', topicId: id, partitionData: [{ index: 0, records }] }],
    })
    return response!.responses[0]!.partitionResponses[0]!
  }
  await world.pass(1_500)
  await world.run(produce(-1))
  const leader = machines[leaderId - 1]!
  const followers = machines.filter((each) => each.hasBroker && each !== leader)
  /** Stops a broker, and returns whether that took less simulated time than a drain timeout. */
  const stopsWithoutTimeout = async (machine: typeof leader): Promise<boolean> => {
    const startMs = client.now()
    await world.run(machine.close())
    return client.now() - startMs < 1_000
  }
  return { world, leaderId, leader, followers, produce, stopsWithoutTimeout }
}

t.test('a stopping leader rejects a write only when it can name the new leader', async (t) => {
  const { world, leaderId, leader, followers, produce } = await startWithRecord(3, 2)
  const [, response] = await world.run(Promise.all([leader.close(), produce(-1)]))
  t.equal(response.errorCode, ErrorCode.NOT_LEADER_OR_FOLLOWER)
  t.not(response.currentLeader.leaderId, leaderId)
  const replica = followers[0]!.broker!.replicas.partition('orders', 0)
  t.equal(response.currentLeader.leaderId, replica.leader)
  t.equal(replica.log.nextOffset, 1)
})

t.test('idle brokers stop without a timeout below min.insync.replicas', async (t) => {
  for (const minIsr of [2, 3]) {
    const { leader, followers, stopsWithoutTimeout } = await startWithRecord(3, minIsr)
    for (const machine of [leader, ...followers]) t.ok(await stopsWithoutTimeout(machine))
  }
})

t.test('a leader does not wait for an eligible replica that has stopped', async (t) => {
  const { world, leader, followers, produce, stopsWithoutTimeout } = await startWithRecord(2, 2)
  t.ok(await stopsWithoutTimeout(followers[0]!))
  await world.pass(1_000)
  t.equal((await world.run(produce(1))).errorCode, ErrorCode.NONE)
  t.ok(await stopsWithoutTimeout(leader))
})

t.test('the waits of a stop for an unresponsive node share one deadline', async (t) => {
  const roles = Array.from({ length: 3 }, () => 'broker,controller' as const)
  // Kafka's defaults, with which the node stays in the cluster during the stop.
  const settings = {
    'broker.session.timeout.ms': 9_000,
    'replica.lag.time.max.ms': 30_000,
    'controller.quorum.request.timeout.ms': 2_000,
  }
  const cluster = new SimulatedCluster({ seed: 1, roles, settings })
  const { world, machines } = cluster
  await cluster.start()
  const client = new Client(cluster, 'client')
  await world.run(client.createTopic('orders', 3, 3, { 'min.insync.replicas': 3 }))
  await world.pass(1_500)
  const active = machines.find(
    ({ process }) => (process!.server as BrokerServer).isActiveController,
  )!
  const paused = machines.find((each) => each !== active)!
  for (const { name } of machines) world.network.cut(paused.name, name)
  const led = active.broker!.replicas.onlinePartitions().find(({ isLeader }) => isLeader)!
  const records = buildBatch({ records: [{ value: Buffer.from('v') }], timestamp: client.now() })
  const { id } = active.broker!.metadata.topicsByName.get('orders')!
  const topicData = [
    { name: 'orders', topicId: id, partitionData: [{ index: led.partition, records }] },
  ]
  await world.run(
    client.request(active.id, ProduceRequest, ProduceResponse, {
      acks: 1,
      timeoutMs: 1_000,
      topicData,
    }),
  )
  const { clock } = active.process!
  const startMs = clock.monotonicMs()
  await world.run(active.close())
  t.equal(Math.floor((clock.monotonicMs() - startMs) / 1000), 7, 'simulated seconds')
  t.ok(active.withDisk((disk) => disk.stat('/data/.kafka_cleanshutdown')))
})
