// @timeout 600

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { DescribeLogDirsResponse } from '../../../src/protocol/schema/describe-log-dirs.ts'
import { clientOf, copySteps, PARTITIONS, TOPIC } from '../../support/copier.ts'
import { NODES, NodeProcesses } from '../../support/node-processes.ts'
import { sameLog } from '../../support/same-log.ts'
import { request } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const DISKS = ['a', 'b']
const BULK = 'bulk'
/** Large enough that the throttled move takes several seconds. */
const BULK_BYTES = 5_000_000
const PROPERTIES = {
  'offsets.topic.replication.factor': 3,
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.replication.factor': 3,
  'transaction.state.log.num.partitions': 3,
  'group.initial.rebalance.delay.ms': 0,
  'replica.alter.log.dirs.io.max.bytes.per.second': 1_000_000,
}
const MOVED_WITHIN_MS = 60_000
const moved = [
  { name: BULK, partitions: [0] },
  { name: TOPIC, partitions: PARTITIONS },
]

t.test('replicas move between disks under load while the node is killed', async (t) => {
  const nodes = await NodeProcesses.in(temporaryDirectory(t), t, {
    roles: 'broker,controller',
    properties: PROPERTIES,
    logDirectories: DISKS,
  })
  await nodes.startAll()
  const kafka = clientOf(nodes.bootstrap)
  const producer = kafka.producer()
  const admin = kafka.admin()
  await Promise.all([producer.connect(), admin.connect()])
  t.teardown(() => Promise.all([producer.disconnect(), admin.disconnect()]))
  await admin.createTopics({
    topics: [{ topic: BULK, numPartitions: 1, replicationFactor: 3 }],
    waitForLeaders: true,
  })
  for (let sent = 0; sent < BULK_BYTES; sent += 500_000) {
    await producer.send({ topic: BULK, messages: [{ value: 'x'.repeat(500_000) }] })
  }

  const [id] = NODES
  const port = nodes.ports.get(id!)!
  const disk = (name: string): string => join(nodes.dataDirectory(id!), name)
  /** Lists the future or current replicas in a log directory. */
  const replicasOn = async (path: string, isFuture: boolean): Promise<string[]> => {
    const response = await request(port, ApiKey.DescribeLogDirs, 4, { topics: null })
    const { results } = response as unknown as DescribeLogDirsResponse
    const { topics } = results.find(({ logDir }) => logDir === path)!
    return topics.flatMap(({ name, partitions }) =>
      partitions
        .filter((each) => each.isFutureKey === isFuture)
        .map(({ partitionIndex }) => `${name}-${partitionIndex}`),
    )
  }
  const move = async (path: string): Promise<void> => {
    const topics = moved.map(({ name, partitions }) => ({ name, partitions }))
    const response = await request(port, ApiKey.AlterReplicaLogDirs, 2, {
      dirs: [{ path, topics }],
    })
    t.notMatch(JSON.stringify(response), /"errorCode":[^0]/)
  }
  const areOn = (path: string) => async (): Promise<boolean> => {
    const current = await replicasOn(path, false)
    return moved.every(({ name, partitions }) =>
      partitions.every((partition) => current.includes(`${name}-${partition}`)),
    )
  }
  const [first, second] = DISKS.map(disk) as [string, string]
  await copySteps(t, kafka, 40, [
    {
      step: 10,
      action: async () => {
        const to = existsSync(join(first, `${BULK}-0`)) ? second : first
        await move(to)
        // The small partitions may have finished moving.
        t.ok((await replicasOn(to, true)).includes(`${BULK}-0`), 'the move is in progress')
        await nodes.kill(id!)
        await nodes.start(id!)
        await until(areOn(to), 'the moves to complete after the restart', MOVED_WITHIN_MS)
      },
    },
    { step: 20, action: () => move(first) },
    { step: 21, action: () => move(second) },
    { step: 22, action: () => move(first) },
  ])
  await until(areOn(first), 'the last requested move to complete', MOVED_WITHIN_MS)
  t.strictSame([...(await replicasOn(first, true)), ...(await replicasOn(second, true))], [])
  for (const { name, partitions } of moved) {
    for (const partition of partitions) {
      const log = `${name}-${partition}`
      const directories = NODES.map((node) =>
        DISKS.map((each) => join(nodes.dataDirectory(node), each)).find((each) =>
          existsSync(join(each, log)),
        ),
      )
      t.ok((await sameLog(directories as string[], log)) > 0, `${log} is identical on all replicas`)
    }
  }
})
