import { cpSync, readFileSync, rmSync, truncateSync } from 'node:fs'
import { join } from 'node:path'
import { deserialize } from 'node:v8'
import { Kafka } from 'kafkajs'
import { t } from '#tap'
import { type BrokerSnapshot, type RunningBroker, startBroker } from '../../../../src/index.ts'
import { batchesOf } from '../../../../src/protocol/records/batch.ts'
import { contentOf, TOPICS } from '../../../golden/released/content.ts'
import { type Teardown, temporaryDirectory } from '../../../support/teardown.ts'
import { until } from '../../../support/until.ts'

const RELEASED = 'test/golden/released'
const LOG = '00000000000000000000.log'
/** Nothing expires, however old the data is by now. */
const NO_EXPIRATION = {
  'log.retention.ms': '-1',
  'offsets.retention.minutes': '2147483647',
  'transactional.id.expiration.ms': '2147483647',
}

const content = JSON.parse(readFileSync(`${RELEASED}/content.json`, 'utf8'))

function copyOfData(t: Teardown): string {
  const directory = join(temporaryDirectory(t), 'data')
  cpSync(`${RELEASED}/data`, directory, { recursive: true })
  return directory
}

async function open(t: Teardown, directory?: string): Promise<RunningBroker> {
  const broker = await startBroker({
    ...(directory === undefined ? {} : { directory, seed: `${RELEASED}/seed.yaml` }),
    clock: 'virtual',
    config: NO_EXPIRATION,
  })
  t.teardown(() => broker.close())
  return broker
}

/** Takes the last batch off a log's only segment. */
function removeLastBatch(log: string): void {
  const path = join(log, LOG)
  truncateSync(path, [...batchesOf(readFileSync(path))].at(-1)!)
}

t.test('reads and appends to a directory from the first release', async (t) => {
  const directory = copyOfData(t)
  const broker = await open(t, directory)
  t.strictSame(await contentOf(broker), content)

  const kafka = new Kafka(broker.clients.kafkajs())
  // Reusing the transactional id aborts the transaction that the fixture left open.
  const producer = kafka.producer({ transactionalId: 'open', maxInFlightRequests: 1 })
  await producer.connect()
  const transaction = await producer.transaction()
  const messages = [{ key: 'new', value: 'new' }]
  await transaction.sendBatch({ topicMessages: TOPICS.map((topic) => ({ topic, messages })) })
  await transaction.commit()
  await producer.disconnect()

  const consumer = kafka.consumer({ groupId: 'classic' })
  const values: (string | undefined)[] = []
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders' })
  await consumer.run({
    eachMessage: async ({ message }) => {
      values.push(message.value?.toString())
    },
  })
  await until(() => values.length > 0, 'records after the committed offsets')
  await consumer.disconnect()
  t.strictSame(values, ['new'])

  const counts = () => Promise.all(TOPICS.map((name) => broker.topic(name).count()))
  const written = content.topics.map(({ committed }: { committed: number }) => committed + 1)
  t.strictSame(await counts(), written)
  await broker.restart()
  t.strictSame(await counts(), written)
})

t.test('recovers a first-release directory that crashed with a prepared transaction', async (t) => {
  const directory = copyOfData(t)
  rmSync(join(directory, '.kafka_cleanshutdown'))
  for (const log of ['prepared-0', '__transaction_state-0']) removeLastBatch(join(directory, log))
  const broker = await open(t, directory)
  const prepared = broker.topic('prepared')
  await until(async () => (await prepared.count()) === 2, 'the transaction to be committed')
  t.strictSame(await contentOf(broker), content)
})

t.test('restores a snapshot from the first release', async (t) => {
  const broker = await open(t)
  const snapshot: BrokerSnapshot = deserialize(readFileSync(`${RELEASED}/snapshot.bin`))
  await broker.restore(snapshot)
  const restored = (await contentOf(broker)) as typeof content
  t.strictSame(restored.configs, content.configs)
  for (const [i, name] of TOPICS.entries()) {
    t.equal(restored.topics[i].committed, content.topics[i].committed, name)
  }
  const offsets = ({ groupId, offsets }: typeof content) => [groupId, offsets]
  t.strictSame(restored.groups.map(offsets), content.groups.map(offsets))
})
