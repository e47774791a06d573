import fs from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { startBroker, startCluster } from '../../support/full-waits.ts'
import { ageMetadataLog } from '../../support/storage/aged-metadata-log.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const records = [0, 1, 2, 3].map((partition) => ({ partition, value: 'v' }))
const seed = { topics: { orders: { partitions: 4, records } } }
const unused = { topics: { unused: { partitions: 2 } } }
const isTopicLog = (name: string): boolean => /^(orders|unused)-/.test(name)

function collectWarnings() {
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, text: string) => void warnings.push(text) }
  return { logger, text: () => warnings.join('\n') }
}

async function countRecords(starting: ReturnType<typeof startBroker | typeof startCluster>) {
  const running = await starting
  try {
    if ('waitForInSync' in running) await running.waitForInSync()
    // A replica in a new directory is elected once the controller has recorded that directory.
    const read = () =>
      running
        .topic('orders')
        .records()
        .catch(() => undefined)
    return (await until(read, 'leaders')).length
  } finally {
    await running.close()
  }
}

t.test('a missing log directory prevents the start until its loss is accepted', async (t) => {
  const directory = temporaryDirectory(t)
  const { logger, text } = collectWarnings()
  const start = (names: string, more = {}, seeds: object[] = []) => {
    const config = { 'log.dirs': [...names].map((name) => join(directory, name)).join(), ...more }
    return countRecords(startBroker({ directory, config, logger, seed: seeds }))
  }
  t.equal(await start('AB', {}, [seed]), 4)
  const message = await start('AC').catch((error) => error.message)
  t.match(
    message,
    /C is new or was empty. This node is the only replica of orders-1, orders-3\..* may hold/,
  )
  t.notOk(fs.existsSync(join(directory, 'C')), 'the refused start leaves no directory')
  await t.rejects(start('AC'), /only replica/)
  await t.rejects(start('A', { 'samsa.lost.log.dirs': 'other' }), /log.dirs has only/)
  t.equal(await start('ABC'), 4, 'a directory can be added')
  t.equal(text(), '')
  const id = /--set samsa.lost.log.dirs=(\S+)/.exec(message)![1]
  t.equal(await start('AC', { 'samsa.lost.log.dirs': id }), 2)
  t.match(text(), /start empty: orders-1, orders-3/)
})

t.test('an empty broker never replaces the records of the other replicas', async (t) => {
  const directory = temporaryDirectory(t)
  const { logger, text } = collectWarnings()
  const options = { brokers: 2, directory, logger }
  const stopInOrder = async (cluster: Awaited<ReturnType<typeof startCluster>>) => {
    await cluster.waitForInSync()
    await cluster.brokers[0]!.stop()
    await cluster.close()
  }
  await stopInOrder(await startCluster({ ...options, seed: [seed, unused] }))
  fs.rmSync(join(directory, 'broker-0'), { recursive: true })
  await stopInOrder(await startCluster(options))
  t.match(text(), /Replicating from other brokers: orders-0/)

  fs.rmSync(join(directory, 'broker-1'), { recursive: true })
  await t.rejects(
    countRecords(startCluster(options)),
    /only in-sync replica of orders-0(?!.*election).*copy/,
  )
  const path = (id: number, name = '') => join(directory, `broker-${id}`, name)
  const copy = (name: string) => fs.cpSync(path(0, name), path(1, name), { recursive: true })
  const names = fs.readdirSync(path(0)).filter(isTopicLog)
  for (const name of names.filter((name) => name !== 'orders-2')) copy(name)
  await t.rejects(countRecords(startCluster(options)), /only in-sync replica of orders-2\. /)
  copy('orders-2')
  await stopInOrder(await startCluster(options))

  fs.rmSync(path(1, 'orders-3'), { recursive: true })
  await t.rejects(countRecords(startCluster(options)), /are missing from .* replica of orders-3\. /)
  copy('orders-3')
  t.equal(await countRecords(startCluster(options)), 4)
})

t.test('all logs can be moved to another directory, but none can be forgotten', async (t) => {
  const directory = temporaryDirectory(t)
  const [a, b] = [join(directory, 'A'), join(directory, 'B')]
  const start = (dirs: string, seeds: object[] = []) =>
    countRecords(startBroker({ directory, config: { 'log.dirs': dirs }, seed: seeds }))
  const move = (name: string) => fs.renameSync(join(b, name), join(a, name))
  await start(`${a},${b}`, [seed, unused])
  const [forgotten, ...others] = fs.readdirSync(b).filter(isTopicLog).sort()
  for (const name of others) move(name)
  await t.rejects(start(a), new RegExp(`only replica of ${forgotten}\\. `))
  move(forgotten!)
  t.equal(await start(a), 4)
})

t.test('a cluster that stops under load leaves equal replicas', async (t) => {
  const directory = temporaryDirectory(t)
  await using cluster = await startCluster({ brokers: 2, directory, seed })
  const options = {
    ...cluster.clients.kafkajs(),
    retry: { retries: 0 },
    logLevel: logLevel.NOTHING,
  }
  const producer = new Kafka(options).producer()
  await producer.connect()
  let sent = 0
  const produce = async (): Promise<void> => {
    for (; ; sent++) await producer.send({ topic: 'orders', acks: 1, messages: records })
  }
  const producing = t.rejects(produce())
  await until(() => sent > 10)
  await cluster.close()
  await producing
  await producer.disconnect()
  const sizesOn = (broker: string) =>
    records.map(
      ({ partition }) =>
        fs.statSync(join(directory, broker, `orders-${partition}`, `${'0'.repeat(20)}.log`)).size,
    )
  t.strictSame(sizesOn('broker-0'), sizesOn('broker-1'))
})

t.test('a single broker starts without a deleted partition', async (t) => {
  const directory = temporaryDirectory(t)
  const { logger, text } = collectWarnings()
  await countRecords(startBroker({ directory, seed }))
  fs.rmSync(join(directory, 'orders-1'), { recursive: true })
  t.equal(await countRecords(startBroker({ directory, logger })), 3)
  t.equal(await countRecords(startBroker({ directory, logger })), 3)
  t.match(text(), /^.*These partitions start empty: orders-1$/, 'and warns once')
})

t.test('the metadata log of earlier runs is read only once', async (t) => {
  const directory = temporaryDirectory(t)
  const path = (name = '') => join(directory, '__cluster_metadata-0', name)
  const offsets = (suffix: string) =>
    fs
      .readdirSync(path())
      .flatMap((name) => (name.endsWith(suffix) ? Number.parseInt(name, 10) : []))
  await (await startBroker({ directory, seed })).close()
  ageMetadataLog(directory, 2.1)
  const broker = await startBroker({ directory })
  await until(() => offsets('.checkpoint').some((offset) => offset > 15_000), 'a snapshot')
  await broker.close()
  t.equal(offsets('.log').length, 2)

  // A scan would truncate the segment at this damage.
  const first = path(`${'0'.repeat(20)}.log`)
  const damaged = fs.readFileSync(first).fill(0, 500_000, 500_100)
  fs.writeFileSync(first, damaged)
  t.equal(await countRecords(startBroker({ directory })), 4)
  t.equal(fs.statSync(first).size, damaged.length)

  fs.rmSync(path('leader-epoch-checkpoint'))
  t.equal(await countRecords(startBroker({ directory })), 4, 'the leader epochs can be missing')
})

t.test('a directory that does not fit the number of brokers is reported', async (t) => {
  const [single, directory] = [temporaryDirectory(t), temporaryDirectory(t)]
  const { logger, text } = collectWarnings()
  const run = async (brokers: number) =>
    (await startCluster({ brokers, directory, logger, profile: 'kafka' })).close()
  await (await startBroker({ directory: single })).close()
  await t.rejects(startCluster({ directory: single }), /holds the data of a single broker/)
  await run(2)
  await t.rejects(startBroker({ directory }), /add --brokers N/)
  await run(1)
  t.match(text(), /^.* was used with 2 brokers.*$/, 'and no registration is a duplicate')

  fs.renameSync(join(directory, 'controller-3000'), join(single, 'controller-3000'))
  await t.rejects(run(2), /controller-3000 is missing/)
  await (await startBroker({ directory: single })).close()
  t.ok(fs.existsSync(join(single, 'controller-3000')), 'it is not a stray log')
})
