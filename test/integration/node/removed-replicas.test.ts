import fs from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { startCluster } from '../../support/full-waits.ts'
import { skipOnWindows } from '../../support/platform.ts'
import { request } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const SEGMENT = '00000000000000000000.log'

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
    stopped,
    path,
    deleteTopic: () => request(port, ApiKey.DeleteTopics, 4, { topicNames: ['orders'], timeoutMs }),
    reassign: () => request(port, ApiKey.AlterPartitionReassignments, 0, { topics, timeoutMs }),
    readStraySegment: () => {
      const stray = fs.readdirSync(path('')).find((name) => name.endsWith('-stray'))
      return fs.readFileSync(path(`${stray}/${SEGMENT}`))
    },
    /** Starts broker 1, and returns its directories of the topic. */
    logsAfterStart: async () => {
      await stopped.start()
      const names = fs.readdirSync(path('')).filter((name) => name.startsWith('orders-'))
      return names.map((name) => name.replace(/\.\w+/, ''))
    },
  }
}

for (const removal of ['deleteTopic', 'reassign'] as const) {
  t.test(`a returning broker keeps a stray log after a missed ${removal}`, async (t) => {
    const broker = await withStoppedBroker(t)
    const segment = fs.readFileSync(broker.path(`orders-0/${SEGMENT}`))
    await broker[removal]()
    t.strictSame(await broker.logsAfterStart(), ['orders-0-stray'])
    await broker.stopped.stop()
    await broker.stopped.start()
    t.strictSame(broker.readStraySegment(), segment, 'also after another start')
  })
}

t.test(
  'a linked log becomes a stray link',
  skipOnWindows('symbolic links need a privilege'),
  async (t) => {
    const { path, deleteTopic, logsAfterStart, readStraySegment } = await withStoppedBroker(t)
    const target = join(temporaryDirectory(t), 'target')
    fs.renameSync(path('orders-0'), target)
    fs.symlinkSync(target, path('orders-0'))
    await deleteTopic()
    t.strictSame(await logsAfterStart(), ['orders-0-stray'])
    t.strictSame(readStraySegment(), fs.readFileSync(join(target, SEGMENT)))
  },
)

t.test('a start completes a removal that release 0.6.0 left unfinished', async (t) => {
  const { path, deleteTopic, logsAfterStart } = await withStoppedBroker(t)
  await deleteTopic()
  fs.writeFileSync(path('.samsa_removing'), '')
  fs.rmSync(path(`orders-0/${SEGMENT}`))
  fs.renameSync(path('orders-0'), path(`orders-0.${'a'.repeat(32)}-delete`))
  t.strictSame(await logsAfterStart(), [])
})
