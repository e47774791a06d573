// Runs copy.js through faults, and checks that the output has every committed input record once.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { useBroker } from 'samsa/node-test'
import { Cluster } from './src/cluster.js'
import { Producer } from './src/producer.js'

const COPY = fileURLToPath(new URL('copy.js', import.meta.url))
const GROUP = 'copiers'
const PARTITIONS = [0, 1, 2]
const FREQUENT_HEARTBEATS = {
  'group.consumer.heartbeat.interval.ms': '100',
  'group.consumer.min.heartbeat.interval.ms': '100',
}
const PATIENTLY = { timeoutMs: 60_000 }

const broker = useBroker({ config: FREQUENT_HEARTBEATS })

function recordOf(text) {
  return { timestamp: BigInt(Date.now()), key: null, value: Buffer.from(text), headers: [] }
}

/** An input and an output topic, and the copiers that a test starts. */
class Pipeline {
  /** The values of the committed input records, by partition. */
  #expected = PARTITIONS.map(() => [])

  static async start(isVersion2) {
    const cluster = new Cluster(broker.bootstrapServers, 'source')
    const pipeline = new Pipeline(new Producer(cluster, 'input', 'source'))
    broker.defer(() => {
      for (const { child } of pipeline.copiers) child.kill('SIGKILL')
      cluster.close()
    })
    // A broker without EndTxn v5 does not list the feature transaction.version.
    if (!isVersion2) broker.faults.capVersions('EndTxn', 4)
    assert.equal((await cluster.transactionVersion()) >= 2, isVersion2)
    for (const name of ['input', 'output']) {
      await broker.createTopic(name, { partitions: PARTITIONS.length })
    }
    await pipeline.source.start()
    return pipeline
  }

  constructor(source) {
    this.source = source
    this.copiers = []
  }

  /** Writes an aborted and a committed transaction to every input partition. */
  async addInput() {
    for (const partition of PARTITIONS) await this.source.send(partition, [recordOf('aborted')])
    await this.source.abort()
    for (const [partition, values] of this.#expected.entries()) {
      const added = [0, 1, 2].map((index) => `${partition}-${values.length + index}`)
      await this.source.send(partition, added.map(recordOf))
      values.push(...added)
    }
    await this.source.commit()
  }

  /** Starts copy.js, whose client id is its transactional id. */
  startCopier(id) {
    const args = [COPY, broker.bootstrapServers, 'input', 'output', GROUP, id]
    const child = spawn(process.execPath, args)
    const copier = { child, output: '', exit: once(child, 'close').then(([code]) => code) }
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        copier.output += chunk
      })
    }
    this.copiers.push(copier)
    return copier
  }

  /** Waits until the group has committed all input, and no output transaction is open. */
  async assertCopiedOnce() {
    await broker.waitForProcessed(GROUP, 'input', PATIENTLY)
    await broker.waitForMessages('output', this.#expected.flat().length, PATIENTLY)
    const records = await broker.topic('output').records()
    const valuesOf = (index) =>
      records.filter(({ partition }) => partition === index).map(({ value }) => value)
    assert.deepEqual(PARTITIONS.map(valuesOf), this.#expected)
  }

  /** Copies more input, which also reveals a transaction that was committed late or skipped records. */
  async assertContinues() {
    await this.assertCopiedOnce()
    await this.addInput()
    await this.assertCopiedOnce()
  }
}

/** Stops a copier, and returns its output. */
async function stop(copier) {
  copier.child.kill()
  assert.equal(await copier.exit, 0, copier.output)
  return copier.output
}

for (const isVersion2 of [true, false]) {
  describe(`transaction version ${isVersion2 ? 2 : 0}`, () => {
    test('lost responses', async () => {
      const pipeline = await Pipeline.start(isVersion2)
      const apis = [
        ...['InitProducerId', 'ConsumerGroupHeartbeat', 'OffsetFetch', 'ListOffsets', 'Fetch'],
        ...['Produce', 'TxnOffsetCommit', 'EndTxn'],
        ...(isVersion2 ? [] : ['AddPartitionsToTxn', 'AddOffsetsToTxn']),
      ]
      const faults = apis.map((api) =>
        broker.faults.disconnect(api, 'after', { clientId: 'a' }).times(2),
      )
      await pipeline.addInput()
      const copier = pipeline.startCopier('a')
      for (const fault of faults) await fault.waitForHits(2, PATIENTLY)
      await pipeline.assertContinues()
      assert.doesNotMatch(await stop(copier), /Aborted|Stopped/)
    })

    test('an abort arrives after its retry, during the next transaction', async (t) => {
      await Pipeline.start(isVersion2)
      const cluster = new Cluster(broker.bootstrapServers, 'a')
      t.after(() => cluster.close())
      const { mock } = t.mock.method(cluster, 'send')
      const producer = new Producer(cluster, 'output', 'a')
      await producer.start()
      await producer.send(0, [recordOf('aborted')])
      broker.faults.disconnect('EndTxn', 'before').once()
      await producer.abort()
      await producer.send(0, [recordOf('first')])
      const abort = mock.calls.find((call) => call.arguments[0].name === 'EndTxn')
      await assert.rejects(cluster.send(...abort.arguments), /PRODUCER_FENCED/)
      await producer.send(0, [recordOf('second')])
      await producer.commit()
      const records = await broker.waitForMessages('output', 2, PATIENTLY)
      assert.deepEqual(
        records.map(({ value }) => value),
        ['first', 'second'],
      )
    })

    test('a batch that is written, but reported as failed', async () => {
      const pipeline = await Pipeline.start(isVersion2)
      const selector = { topic: 'output', partition: 1, when: 'after' }
      broker.faults.error('Produce', 'UNKNOWN_SERVER_ERROR', selector).once()
      await pipeline.addInput()
      const copier = pipeline.startCopier('a')
      await pipeline.assertContinues()
      assert.match(await stop(copier), /Aborted, because Produce failed/)
    })

    test('a second instance fences the first', async () => {
      const pipeline = await Pipeline.start(isVersion2)
      const { faults } = broker
      const commit = faults.breakpoint('EndTxn', 'before', { clientId: 'a' })
      await pipeline.addInput()
      const first = pipeline.startCopier('a')
      await commit.waitForHits(1, PATIENTLY)
      pipeline.startCopier('a')
      await broker.waitForGroup(GROUP, { members: 2, ...PATIENTLY })
      await commit.stop()
      assert.equal(await first.exit, 1)
      assert.match(first.output, /Stopped: EndTxn failed: PRODUCER_FENCED/)
      await pipeline.assertContinues()
    })

    test('a member joins during a transaction, and the first one leaves', async () => {
      const pipeline = await Pipeline.start(isVersion2)
      const offsets = broker.faults.breakpoint('TxnOffsetCommit', 'before', { clientId: 'a' })
      await pipeline.addInput()
      const first = pipeline.startCopier('a')
      await offsets.waitForHits(1, PATIENTLY)
      const second = pipeline.startCopier('b')
      await broker.waitForGroup(GROUP, { members: 2, ...PATIENTLY })
      await offsets.stop()
      await broker.waitForGroup(GROUP, { members: 2, state: 'Stable', ...PATIENTLY })
      await pipeline.assertContinues()
      await stop(first)
      await pipeline.assertContinues()
      assert.match(await stop(second), /Committed/)
    })

    test('a member loses its partitions during a transaction', async () => {
      const pipeline = await Pipeline.start(isVersion2)
      const offsets = broker.faults.breakpoint('TxnOffsetCommit', 'before', { clientId: 'a' })
      await pipeline.addInput()
      const first = pipeline.startCopier('a')
      await offsets.waitForHits(1, PATIENTLY)
      await broker.faults.evict(GROUP)
      pipeline.startCopier('b')
      await broker.waitForProcessed(GROUP, 'input', PATIENTLY)
      await offsets.stop()
      await pipeline.assertContinues()
      assert.match(await stop(first), /Aborted, because TxnOffsetCommit failed: UNKNOWN_MEMBER_ID/)
    })
  })
}
