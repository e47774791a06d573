import { t } from '#tap'
import { Client } from '../../support/cluster/client.ts'
import { SimulatedCluster } from './cluster.ts'
import { DATA_DIRECTORY, type Machine } from './machine.ts'
import { Ledger } from './operator/ledger.ts'
import { readLog, recordsIn, replaceLog } from './operator/replica-files.ts'

const ORDERS = `${DATA_DIRECTORY}/orders-0`

/** Creates a cluster whose stopped follower has two acknowledged records that its leader has lost. */
async function createCluster() {
  const lines: string[] = []
  const roles = ['controller', 'broker', 'broker'] as const
  const cluster = new SimulatedCluster({ seed: 1, roles, write: (line) => lines.push(line) })
  const { world } = cluster
  const [, leader, follower] = cluster.machines as [Machine, Machine, Machine]
  const client = new Client(cluster, 'client')
  const ledger = new Ledger(client, 'orders')
  await cluster.start()
  await world.run(client.createTopic('orders', 1, 2, { 'min.insync.replicas': 1 }))
  await world.run(ledger.produceWhile(() => ledger.acknowledged.size < 2))
  const backup = readLog(leader, ORDERS)
  await world.run(ledger.produceWhile(() => ledger.acknowledged.size < 4))
  for (const machine of [follower, leader]) await world.run(machine.close())
  replaceLog(leader, ORDERS, backup)
  leader.start()
  await world.runUntil(() => leader.isUp)
  const recover = async (): Promise<string[]> => {
    await world.runUntil(() => follower.broker?.replicas.partition('orders', 0).isInIsr === true)
    return follower.strayLogs.flatMap((path) => recordsIn(readLog(follower, path)))
  }
  const lost = [...ledger.acknowledged].slice(2)
  return { world, follower, recover, lost, log: () => lines.join('\n') }
}

function unfinishedCopies(machine: Machine): string[] {
  const entries = machine.withDisk((disk) => disk.list(DATA_DIRECTORY)!)
  return entries.map(({ name }) => name).filter((name) => name.endsWith('-delete'))
}

t.test('a copy that fails at any step releases its space, and the node starts again', async (t) => {
  for (let delay = 0; delay < 7; delay++) {
    const { world, follower, recover, lost, log } = await createCluster()
    const prefix = `${ORDERS}.`
    follower.diskFault = { directory: DATA_DIRECTORY, prefix, failsReads: false, delay, errors: 1 }
    follower.start()
    await world.runUntil(() => follower.process === undefined)
    t.strictSame(unfinishedCopies(follower), [])
    t.match(log(), /Failed to copy .* to the stray log \/data\/orders-0\.\w+-stray/)
    t.strictSame(await recover(), lost)
  }
})

t.test('a start removes an interrupted copy before it opens the metadata log', async (t) => {
  const { world, follower, recover, lost } = await createCluster()
  follower.start()
  await world.runUntil(() => unfinishedCopies(follower).length > 0)
  follower.kill()
  follower.start()
  await world.runUntil(() => follower.process?.logs !== undefined)
  t.strictSame(unfinishedCopies(follower), [])
  t.strictSame(await recover(), lost)
})

t.test('a follower without space for the copy keeps running, and retries', async (t) => {
  const { world, follower, recover, lost, log } = await createCluster()
  follower.start()
  let usableBytes = 100
  follower.process!.disk.space = () => ({ totalBytes: 2 ** 30, usableBytes })
  await world.pass(10_000)
  t.equal(recordsIn(readLog(follower, ORDERS)).length, 4)
  t.notOk(follower.broker!.replicas.partition('orders', 0).isInIsr)
  t.match(log(), /stray log needs \d+ bytes, but \/data has 100\. Free disk space/)
  usableBytes = 2 ** 30
  t.strictSame(await recover(), lost)
})
