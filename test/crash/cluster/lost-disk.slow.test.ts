// @timeout 600

import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { clientOf, copySteps, PARTITIONS, TOPIC } from '../../support/copier.ts'
import { NODES, NodeProcesses } from '../../support/node-processes.ts'
import { sameLog } from '../../support/same-log.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const PROPERTIES = {
  'offsets.topic.replication.factor': 3,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.replication.factor': 3,
  'transaction.state.log.min.isr': 2,
  'transaction.state.log.num.partitions': 3,
  'min.insync.replicas': 2,
  'group.initial.rebalance.delay.ms': 0,
}
/** The first directory also holds the metadata log. */
const [METADATA, OTHER] = ['a', 'b']

t.test('a node recovers the data of a lost disk from other replicas', async (t) => {
  const nodes = await NodeProcesses.in(temporaryDirectory(t), t, {
    roles: 'broker,controller',
    properties: PROPERTIES,
    logDirectories: [METADATA!, OTHER!],
  })
  await nodes.startAll()
  const kafka = clientOf(nodes.bootstrap)
  const admin = kafka.admin()
  await admin.connect()
  t.teardown(() => admin.disconnect())
  const allInSync = async (): Promise<boolean> => {
    const { topics } = await admin.fetchTopicMetadata()
    return topics.every(({ partitions }) => partitions.every(({ isr }) => isr.length === 3))
  }
  /** Kills a node, wipes the given disks, restarts it and waits until it catches up. */
  const loseDisks = async (id: number, ...disks: string[]): Promise<void> => {
    await until(allInSync, 'all replicas to be in sync', 60_000)
    await nodes.kill(id)
    for (const disk of disks) {
      const path = join(nodes.dataDirectory(id), disk)
      t.ok(readdirSync(path).length > 1, `node ${id} had data in ${disk}`)
      rmSync(path, { recursive: true })
    }
    await nodes.start(id)
    await until(allInSync, `node ${id} to catch up`, 60_000)
  }
  await copySteps(t, kafka, 40, [
    { step: 10, action: () => loseDisks(1, OTHER!) },
    { step: 20, action: () => loseDisks(2, METADATA!) },
    { step: 30, action: () => loseDisks(3, METADATA!, OTHER!) },
  ])

  for (const partition of PARTITIONS) {
    const name = `${TOPIC}-${partition}`
    const directories = NODES.map((id) => {
      const disks = [METADATA!, OTHER!].map((disk) => join(nodes.dataDirectory(id), disk))
      return disks.find((disk) => existsSync(join(disk, name)))!
    })
    t.ok((await sameLog(directories, name)) >= 40, `${name} is identical on all replicas`)
  }
})
