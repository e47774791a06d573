import { t } from '#tap'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { DataPlane, NODE_ID } from '../../support/broker/data-plane-fixture.ts'
import { batchOf } from '../../support/broker/fetch-fixture.ts'
import { CaseInsensitiveDisk } from '../../support/case-insensitive-disk.ts'
import { valuesOf } from '../../support/storage/storage-fixture.ts'
import type { Teardown } from '../../support/teardown.ts'

// These tests replay metadata from a controller that accepts both names.

const COLLISION = { code: ErrorCode.KAFKA_STORAGE_ERROR, message: /case-insensitive file system/ }

const start = (t: Teardown, paths = ['/a'], disk = new CaseInsensitiveDisk()): Promise<DataPlane> =>
  DataPlane.start(t, {}, disk, paths)

const read = (plane: DataPlane, topic: string, partition = 0): Promise<string[]> =>
  valuesOf(plane.logs.log(topic, partition)!)

t.test('a colliding replica fails alone, even if the first topic is still unused', async (t) => {
  const plane = await start(t)
  plane.createTopic('orders')
  const second = plane.createTopic('Orders', 2)
  t.throws(() => plane.partition('Orders'), COLLISION)
  await plane.append('orders', batchOf('one'))
  await plane.append('Orders', batchOf('two'), 1)
  plane.deleteTopic(second)
  t.strictSame(await read(plane, 'orders'), ['one'])
  await plane.logs.close()
  t.ok(plane.disk.stat('/a/orders-0'))
  t.notOk(plane.logs.directories[0]!.offline)
})

for (const removal of ['deleted', 'reassigned']) {
  t.test(`a colliding follower opens when the first replica is ${removal}`, async (t) => {
    const plane = await start(t)
    const first = plane.createTopic('orders')
    await plane.append('orders', batchOf('one'))
    plane.createTopic('Orders', 1, {}, 2, [2, NODE_ID])
    t.equal(plane.logs.log('Orders', 0), undefined)
    if (removal === 'deleted') plane.deleteTopic(first)
    else plane.electLeader(first, 0, 2, [2])
    t.equal(plane.logs.log('Orders', 0)?.logEndOffset, 0)
  })
}

t.test('a new log does not write into a directory that is waiting for removal', async (t) => {
  const disk = new CaseInsensitiveDisk()
  const plane = await start(t, ['/a'], disk)
  const first = plane.createTopic('orders', 40)
  await plane.append('orders', batchOf('one'), 39)
  plane.createTopic('Orders', 40)
  plane.deleteTopic(first)
  await plane.append('Orders', batchOf('two'), 39)
  await plane.logs.close()
  const restarted = await start(t, ['/a'], disk)
  t.strictSame(await read(restarted, 'Orders', 39), ['two'])
  t.equal(restarted.logs.log('orders', 39), undefined)
})

t.test('colliding replicas use separate log directories and cannot move into one', async (t) => {
  const plane = await start(t, ['/a', '/b'])
  for (const name of ['orders', 'other', 'Orders']) {
    plane.createTopic(name)
    await plane.append(name, batchOf(name))
  }
  const second = plane.partition('Orders')
  t.equal(second.log.directory, '/b/Orders-0')
  t.throws(() => plane.replicas.moves.begin(second, plane.logs.directories[0]!), COLLISION)
  for (const name of ['orders', 'Orders']) t.strictSame(await read(plane, name), [name])
})

t.test('a future log reserves its final name', async (t) => {
  const plane = await start(t, ['/a', '/b'])
  plane.createTopic('orders')
  plane.replicas.moves.begin(plane.partition('orders'), plane.logs.directories[1]!)
  plane.createTopic('Orders')
  t.throws(() => plane.partition('Orders'), COLLISION)
  plane.replicas.moves.cancelMove(plane.partition('orders'))
  t.equal(plane.partition('Orders').log.directory, '/b/Orders-0')
})

t.test('a colliding future log found at startup is not promoted', async (t) => {
  const disk = new CaseInsensitiveDisk()
  const plane = await start(t, ['/a', '/b'], disk)
  for (const name of ['orders', 'Orders']) {
    plane.createTopic(name)
    await plane.append(name, batchOf(name))
  }
  await plane.logs.close()
  disk.makeDirectory(`/a/Orders-0.${'0'.repeat(32)}-future`)
  const restarted = await start(t, ['/a', '/b'], disk)
  t.throws(() => restarted.logs.futures.promote('Orders', 0), COLLISION)
  for (const name of ['orders', 'Orders']) t.strictSame(await read(restarted, name), [name])
})
