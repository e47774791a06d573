import fs from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import { startCluster } from '../../../src/index.js'
import { ApiKey } from '../../../src/protocol/api-keys.js'
import { request } from '../../support/samsa-command.js'
import { temporaryDirectory } from '../../support/teardown.js'

/** Starts two brokers with one replicated record, and stops broker 1. */
async function withStoppedBroker(t: Test) {
  const directory = temporaryDirectory(t)
  const seed = { topics: { orders: { partitions: 1, records: [{ value: 'a' }] } } }
  const cluster = await startCluster({ brokers: 2, directory, seed })
  t.teardown(() => cluster.close())
  await cluster.waitForInSync()
  const stopped = cluster.brokers[1]!
  await stopped.stop()
  const path = (name: string) => join(directory, 'broker-1', name)
  const port = Number(cluster.bootstrapServers.split(',')[0]!.split(':')[1])
  const timeoutMs = 10_000
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [0] }] }]
  return {
    cluster,
    stopped,
    path,
    deleteTopic: () => request(port, ApiKey.DeleteTopics, 4, { topicNames: ['orders'], timeoutMs }),
    reassign: () => request(port, ApiKey.AlterPartitionReassignments, 0, { topics, timeoutMs }),
    /** Starts broker 1, and returns its directories of the topic. */
    logsAfterStart: async () => {
      await stopped.start()
      const names = fs.readdirSync(path('')).filter((name) => name.startsWith('orders-'))
      return names.map((name) => name.replace(/\.\w+/, ''))
    },
  }
}

t.test('a returning broker deletes a deleted topic, but not its restored backup', async (t) => {
  const { stopped, path, deleteTopic, logsAfterStart } = await withStoppedBroker(t)
  fs.cpSync(path('orders-0'), path('../backup'), { recursive: true })
  await deleteTopic()
  t.strictSame(await logsAfterStart(), [])

  await stopped.stop()
  fs.renameSync(path('../backup'), path('orders-0'))
  t.strictSame(await logsAfterStart(), ['orders-0-stray'])
})

t.test('a broker without a metadata log deletes nothing', async (t) => {
  const { path, deleteTopic, logsAfterStart } = await withStoppedBroker(t)
  await deleteTopic()
  fs.rmSync(path('__cluster_metadata-0'), { recursive: true })
  t.strictSame(await logsAfterStart(), ['orders-0-stray'])
})

t.test('a returning broker deletes a reassigned replica', async (t) => {
  const { reassign, logsAfterStart } = await withStoppedBroker(t)
  await reassign()
  t.strictSame(await logsAfterStart(), [])
})

t.test('a reassigned replica is kept if the leader may have lost its records', async (t) => {
  const { cluster, reassign, logsAfterStart } = await withStoppedBroker(t)
  await cluster.brokers[0]!.stop()
  await cluster.brokers[0]!.start()
  await reassign()
  t.strictSame(await logsAfterStart(), ['orders-0-stray'])
})
