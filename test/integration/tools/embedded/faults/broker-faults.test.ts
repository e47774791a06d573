import { t } from '#tap'
import { DiskError } from '../../../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../../../src/env/disk/memory-disk.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'
import { FaultyDisk } from '../../../../../src/tools/embedded/faults/faulty-disk.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { Fixture, metadataBody } from '../../../../support/broker-fixture.ts'
import { until } from '../../../../support/until.ts'

t.test('down closes connections and refuses new ones until up', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  await fixture.createTopic('orders')
  const client = fixture.client()
  await client.produce({ orders: [0] })
  const address = broker.bootstrapServers
  const down = await broker.faults.down()
  t.match(await client.send('Metadata', 9, metadataBody([])), { kind: 'closed' })
  await t.rejects(fixture.client().request('Metadata', 9, metadataBody([])), /ECONNREFUSED/)
  t.equal(await broker.topic('orders').count(), 1, 'inspection still works')
  t.ok(down.isActive)
  await broker.faults.up()
  t.notOk(down.isActive)
  t.equal(broker.bootstrapServers, address)
  await fixture.client().produce({ orders: [0] })
  t.equal(await broker.topic('orders').count(), 2)
})

t.test('a fenced broker leads no partitions until it is unfenced', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  await fixture.createTopic('orders')
  const client = fixture.client()
  const fault = await broker.faults.fenceBroker()
  const fenced = await client.request('Metadata', 9, metadataBody(['orders']))
  assertMatch(t, fenced, { brokers: { length: 0 }, topics: [{ partitions: [{ leaderId: -1 }] }] })
  await fault.stop()
  const { topics } = await client.request('Metadata', 9, metadataBody(['orders']))
  assertMatch(t, topics, [{ partitions: [{ leaderId: broker.nodeId, leaderEpoch: 2 }] }])
  await client.produce({ orders: [0] })
  t.equal(await broker.topic('orders').count(), 1)
})

t.test('down and fenceBroker faults survive a restart', async (t) => {
  const fixture = await Fixture.start(t)
  const { broker } = fixture
  const requestMetadata = () => fixture.client().request('Metadata', 9, metadataBody([]))
  const down = await broker.faults.down()
  await broker.restart()
  await t.rejects(requestMetadata(), /ECONNREFUSED/)
  await down.stop()
  const fenced = await broker.faults.fenceBroker()
  await broker.restart()
  t.match(await fixture.client().request('Metadata', 9, metadataBody([])), {
    brokers: { length: 0 },
  })
  await fenced.stop()
  t.match(await fixture.client().request('Metadata', 9, metadataBody([])), {
    brokers: { length: 1 },
  })
})

t.test('fences a producer', async (t) => {
  const fixture = await Fixture.start(t)
  const client = fixture.client()
  await fixture.createTopic('orders')
  await client.request('FindCoordinator', 4, { keyType: 1, coordinatorKeys: ['payer'] })
  const request = { transactionalId: 'payer', transactionTimeoutMs: 10_000 }
  const { producerId, producerEpoch } = await until(async () => {
    const response = await client.request('InitProducerId', 2, request)
    return response.errorCode === ErrorCode.NONE ? response : undefined
  }, 'the coordinator')
  const fencing = await fixture.broker.faults.fenceProducer('payer')
  t.equal(fencing.producerId, producerId)
  t.ok(fencing.producerEpoch > producerEpoch)
  const response = await client.request('AddPartitionsToTxn', 2, {
    v3AndBelowTransactionalId: 'payer',
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: [{ name: 'orders', partitions: [0] }],
  })
  assertMatch(t, response.resultsByTopicV3AndBelow[0].resultsByPartition, [
    { partitionErrorCode: ErrorCode.PRODUCER_FENCED },
  ])
})

t.test('a full disk fails produce requests and reports the broker failure', async (t) => {
  const failures: Error[] = []
  const fixture = await Fixture.start(t, { onFailure: (error) => failures.push(error) })
  const { broker } = fixture
  await fixture.createTopic('orders')
  await fixture.client().produce({ orders: [0] })
  const fault = broker.faults.diskFull({ path: '/orders-0/' })
  const { responses } = await fixture.client().produce({ orders: [0] })
  assertMatch(t, responses[0].partitionResponses, [{ errorCode: ErrorCode.KAFKA_STORAGE_ERROR }])
  t.ok(fault.hits > 0)
  await until(() => failures.length > 0, 'the failure')
  await fault.stop()
  await broker.restart()
  await fixture.client().produce({ orders: [0] })
  t.equal(await broker.topic('orders').count(), 2, 'a restart recovers the broker')
})

t.test('the broker survives the failure of one of two log directories', async (t) => {
  const fixture = await Fixture.start(t, { config: { 'log.dirs': '/first,/second' } })
  const { broker } = fixture
  for (let n = 0; n < 4; n++) await fixture.createTopic(`t${n}`)
  const produceTo = async (topic: string) => {
    const { responses } = await fixture.client().produce({ [topic]: [0] })
    return responses[0].partitionResponses[0].errorCode
  }
  for (let n = 0; n < 4; n++) t.equal(await produceTo(`t${n}`), ErrorCode.NONE)
  broker.faults.ioError({ operation: 'write', path: '/^.second/' })
  const codes = new Set<number>()
  for (let n = 0; n < 4; n++) codes.add(await produceTo(`t${n}`))
  t.ok(
    codes.has(ErrorCode.KAFKA_STORAGE_ERROR) && codes.has(ErrorCode.NONE),
    'only some partitions fail',
  )
})

t.test('injected disk failures complete in submission order', async (t) => {
  const slow = new SlowDisk(1_000_000)
  const disk = new FaultyDisk(slow)
  disk.makeDirectory('/data')
  const file = disk.open('/data/log', { create: true })
  const completed: string[] = []
  const write = (name: string, at: number) =>
    file.write([Buffer.from(name)], at, (error) =>
      completed.push(`${name} ${error?.code ?? 'done'}`),
    )
  write('a', 0)
  let operations = 0
  const stop = disk.add((operation, path) => {
    operations++
    t.equal(path, '/data/log')
    return operation === 'write' ? new DiskError('ENOSPC', 'full') : undefined
  })
  write('b', 1)
  stop()
  write('c', 2)
  t.strictSame(completed, [])
  slow.finish()
  t.strictSame(completed, ['a done', 'b ENOSPC', 'c done'])
  t.equal(operations, 1)
  t.throws(
    () => {
      const end = disk.add(() => new DiskError('EIO', 'broken'))
      try {
        disk.writeFile('/data/other', Buffer.alloc(1))
      } finally {
        end()
      }
    },
    { code: 'EIO' },
  )
  t.equal(disk.stat('/data/other'), undefined)
})

/** A disk whose writes complete only when `finish` is called. */
class SlowDisk extends MemoryDisk {
  readonly #waiting: (() => void)[] = []

  finish(): void {
    for (const end of this.#waiting.splice(0)) end()
  }

  override open(...args: Parameters<MemoryDisk['open']>) {
    const file = super.open(...args)
    const { write } = file
    file.write = (buffers, position, done) => {
      this.#waiting.push(() => write.call(file, buffers, position, done))
    }
    return file
  }
}
