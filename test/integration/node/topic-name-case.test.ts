import { t } from '#tap'
import type { DiskStat } from '../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { BrokerServer } from '../../../src/node/broker-server.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { CaseInsensitiveDisk } from '../../support/case-insensitive-disk.ts'
import { batchOf, createTopic, produceTo } from '../../support/requests/fixtures.ts'
import { dataOf, readPartition } from '../../support/requests/partition-log.ts'
import { type Body, Session } from '../../support/requests/session.ts'
import type { Teardown } from '../../support/teardown.ts'
import { optionsOf } from './broker-options.ts'

const { NONE, INVALID_TOPIC_EXCEPTION, KAFKA_STORAGE_ERROR, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode

async function start(t: Teardown, disk: MemoryDisk): Promise<[Session, BrokerServer]> {
  const server = await BrokerServer.start(optionsOf(disk, { 'log.retention.ms': '-1' }))
  const client = new Session('127.0.0.1', server.endpoints[0]!.port, () => {})
  t.teardown(() => {
    client.close()
    return server.close()
  })
  return [client, server]
}

async function create(client: Session, names: string[], validateOnly = false): Promise<Body[]> {
  const defaults = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const topics = names.map((name) => ({ name, ...defaults }))
  const request = { topics, timeoutMs: 10_000, validateOnly }
  return (await client.requestUnrecorded(ApiKey.CreateTopics, 7, request)).topics
}

const remove = (client: Session, name: string): Promise<Body> =>
  client.requestUnrecorded(ApiKey.DeleteTopics, 5, { topicNames: [name], timeoutMs: 10_000 })

const read = async (client: Session, topic: string): Promise<string[]> =>
  [...dataOf(await readPartition(client, topic, 0))].map(({ value }) => `${value}`)

const errorCodes = (topics: Body[]): number[] => topics.map(({ errorCode }) => errorCode)

t.test('CreateTopics rejects a name that differs only in case', async (t) => {
  const [client] = await start(t, new CaseInsensitiveDisk())
  await createTopic(client, 'orders')
  for (const validateOnly of [true, false]) {
    assertMatch(t, await create(client, ['Orders', 'orders', 'jobs', 'JOBS'], validateOnly), [
      {
        errorCode: INVALID_TOPIC_EXCEPTION,
        errorMessage: /'Orders' collides with topic 'orders'.*case-insensitive file system/,
      },
      { errorCode: ErrorCode.TOPIC_ALREADY_EXISTS },
      { errorCode: NONE },
      { errorCode: INVALID_TOPIC_EXCEPTION },
    ])
  }
})

t.test('the names of internal topics are reserved before they exist', async (t) => {
  const [client] = await start(t, new CaseInsensitiveDisk())
  const onDemand = ['__consumer_offsets', '__transaction_state', '__share_group_state']
  for (const name of ['__cluster_metadata', ...onDemand]) {
    t.strictSame(errorCodes(await create(client, [name.toUpperCase()])), [INVALID_TOPIC_EXCEPTION])
  }
  t.strictSame(errorCodes(await create(client, onDemand)), [NONE, NONE, NONE])
})

t.test('auto-creation reports the collision as a non-retriable error', async (t) => {
  const [client] = await start(t, new CaseInsensitiveDisk())
  await createTopic(client, 'a.b')
  const { topics } = await client.requestUnrecorded(ApiKey.Metadata, 12, {
    topics: [{ name: 'orders' }, { name: 'Orders' }, { name: 'a_b' }],
    allowAutoTopicCreation: true,
  })
  t.strictSame(errorCodes(topics), [NONE, INVALID_TOPIC_EXCEPTION, UNKNOWN_TOPIC_OR_PARTITION])
})

t.test('both names are legal on a case-sensitive disk', async (t) => {
  const [client] = await start(t, new MemoryDisk(64 * 1024 * 1024))
  const names = ['orders', 'Orders', '__CLUSTER_METADATA']
  t.strictSame(errorCodes(await create(client, names)), [NONE, NONE, NONE])
  for (const name of names) await produceTo(client, name, batchOf([name]))
  for (const name of names) t.strictSame(await read(client, name), [name])
})

t.test('deleting a topic frees the other spellings of its name', async (t) => {
  const disk = new CaseInsensitiveDisk()
  const [client, server] = await start(t, disk)
  await createTopic(client, 'orders')
  await produceTo(client, 'orders', batchOf(['one']))
  await remove(client, 'orders')
  await createTopic(client, 'Orders')
  await produceTo(client, 'Orders', batchOf(['two']))
  await server.close()
  const [restarted] = await start(t, disk)
  t.strictSame(await read(restarted, 'Orders'), ['two'])
})

/** Hides its case insensitivity from the probe, so that a test can create colliding topics. */
class UndetectedDisk extends CaseInsensitiveDisk {
  isDetectable = false

  override stat(path: string): DiskStat | undefined {
    return this.isDetectable || !path.endsWith('META.PROPERTIES') ? super.stat(path) : undefined
  }
}

for (const [owner, other] of [
  ['orders', 'Orders'],
  ['Orders', 'orders'],
] as const) {
  t.test(`if the metadata has both names, ${owner} keeps its existing directory`, async (t) => {
    const disk = new UndetectedDisk()
    let [client, server] = await start(t, disk)
    await create(client, ['orders', 'Orders', '__CLUSTER_METADATA'])
    await produceTo(client, owner, batchOf(['one']))
    await server.close()
    disk.isDetectable = true
    ;[client, server] = await start(t, disk)
    for (const name of [other, '__CLUSTER_METADATA']) {
      const message = `produce to ${name}: ${KAFKA_STORAGE_ERROR}`
      await t.rejects(produceTo(client, name, batchOf(['two'])), { message })
      await remove(client, name)
    }
    await produceTo(client, owner, batchOf(['three']))
    await server.close()
    ;[client] = await start(t, disk)
    t.strictSame(await read(client, owner), ['one', 'three'])
  })
}
