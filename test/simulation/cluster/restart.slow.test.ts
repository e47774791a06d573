import { t } from '#tap'
import type { BrokerServer } from '../../../src/node/broker-server.ts'
import { Client } from '../../support/cluster/client.ts'
import { ProducedRecords, RETRYING_PREFIX } from '../../support/cluster/produced-records.ts'
import { Producer } from '../../support/cluster/producer.ts'
import { Workload } from '../../support/cluster/workload.ts'
import { SimulatedCluster } from './cluster.ts'
import type { Machine } from './machine.ts'
import { Ledger } from './operator/ledger.ts'

t.test('a broker keeps logs that are newer than its latest snapshot', async (t) => {
  const combined = 'broker,controller'
  const roles = [combined, combined, combined] as const
  const settings = { 'metadata.log.max.snapshot.interval.ms': 10_000 }
  const cluster = new SimulatedCluster({ seed: 1, roles, settings })
  const { world } = cluster
  await cluster.start()
  await world.pass(12_000)
  await world.run(
    new Workload(cluster, { partitions: 2, pauseMs: 100, recordsMax: 50 }).createTopics(),
  )
  const producer = new Producer({
    client: new Client(cluster, RETRYING_PREFIX),
    produced: new ProducedRecords(),
    topic: 'orders',
    partitions: 2,
    acks: -1,
    pauseMs: 10,
  })
  const produced = producer.run()
  await world.runUntil(() => producer.acknowledged >= 10)
  producer.stop()
  await world.run(produced)

  const serverOf = (machine: Machine) => machine.process!.server as BrokerServer
  const machine = cluster.machines.find((each) => !serverOf(each).isActiveController)!
  const endOffsets = (): string[] => {
    const { services } = serverOf(machine)
    return [...services.logs.logs()].map((log) => `${log.directory} ${log.logEndOffset}`).sort()
  }
  const before = endOffsets()
  t.equal(before.length, 4)
  machine.kill()
  machine.start()
  await world.runUntil(() => machine.isUp)
  t.strictSame(endOffsets(), before)
})

t.test('a follower that stops before its busy leader can lead without a loss', async (t) => {
  const cluster = new SimulatedCluster({ seed: 1, roles: ['controller', 'broker', 'broker'] })
  const { world, machines } = cluster
  await cluster.start()
  world.network.latencyMs = () => 15
  const admin = new Client(cluster, 'admin')
  await world.run(admin.createTopic('orders', 1, 2, { 'min.insync.replicas': 2 }))
  const { leaders } = await world.run(admin.topic('orders'))
  const leader = machines[leaders.get(0)! - 1]!
  const follower = machines.find((each) => each.hasBroker && each !== leader)!
  for (let index = 0; index < 20; index++) {
    const ledger = new Ledger(new Client(cluster, `producer-${index}`), 'orders')
    void ledger.produceWhile(() => leader.isUp)
  }
  await world.pass(1_500)
  for (const machine of [follower, leader]) await world.run(machine.close())
  for (const machine of [follower, leader]) {
    machine.start()
    await world.runUntil(() => machine.broker?.replicas.partition('orders', 0).isInIsr === true)
  }
  t.strictSame(leader.strayLogs, [])
})
