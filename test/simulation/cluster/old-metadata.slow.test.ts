import { t } from '#tap'
import { Client } from '../../support/cluster/client.ts'
import { SimulatedCluster } from './cluster.ts'
import type { Machine } from './machine.ts'
import { Ledger } from './operator/ledger.ts'
import { backUp, readLog, recordsIn } from './operator/replica-files.ts'

const METADATA = '/data/__cluster_metadata-0'
const ORDERS = '/data/orders-0'

/** Creates a stopped cluster with the controller 1, in which broker 2 leads and broker 3 follows. */
async function createCluster() {
  const lines: string[] = []
  const roles = ['controller', 'broker', 'broker'] as const
  const cluster = new SimulatedCluster({ seed: 1, roles, write: (line) => lines.push(line) })
  const { world, machines } = cluster
  const client = new Client(cluster, 'client')
  const ledger = new Ledger(client, 'orders')
  const runAndStop = async (running: readonly Machine[]): Promise<void> => {
    for (const machine of running) machine.start()
    await world.pass(5_000)
    await world.run(client.createTopic('orders', 1, 2, { 'min.insync.replicas': 1 }))
    const wanted = ledger.acknowledged.size + 2
    await world.run(ledger.produceWhile(() => ledger.acknowledged.size < wanted))
    for (const machine of running.toReversed()) await world.run(machine.close())
  }
  await runAndStop(machines)
  return { world, machines, runAndStop, log: () => lines.join('\n') }
}

t.test('a follower sets aside the records of a leader epoch that was assigned twice', async (t) => {
  const { machines, runAndStop } = await createCluster()
  const [controller, leader, follower] = machines as [Machine, Machine, Machine]
  const backups = [...machines.map((each) => backUp(each, [METADATA])), backUp(leader, [ORDERS])]
  await runAndStop(machines)
  for (const restore of backups) restore()
  await runAndStop([controller, leader])
  await runAndStop(machines)
  t.strictSame(recordsIn(readLog(follower, ORDERS)), recordsIn(readLog(leader, ORDERS)))
  t.match(`${recordsIn(readLog(follower, follower.strayLogs[0]))}`, /^2 \S+,3 \S+$/)
})

t.test('brokers report a controller that was restored from an older copy', async (t) => {
  const { world, machines, runAndStop, log } = await createCluster()
  const restore = backUp(machines[0]!, [METADATA])
  for (let run = 0; run < 3; run++) await runAndStop(machines)
  restore()
  for (const machine of machines) machine.start()
  await world.pass(20_000)
  t.match(log(), /Still waiting for the metadata log.*move its __cluster_metadata-0/)
  for (const broker of machines.slice(1)) {
    broker.kill()
    broker.withDisk((disk) => disk.remove(METADATA))
    broker.start()
  }
  await t.rejects(world.pass(20_000), /orders-0 have later leader epochs than the metadata/)
})
