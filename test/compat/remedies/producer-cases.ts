import type { Producer, ProducerRecord } from 'kafkajs'
import { buildBatch } from '../../../src/protocol/records/index.ts'
import { Fixture } from '../../support/broker-fixture.ts'
import { type Case, type Cases, ODD_NAME, OPTIONS, type Stage } from './stage.ts'

const LARGE = { messages: [{ value: Buffer.alloc(2_000_000) }] }
const KEYS = Array.from({ length: 20 }, (_, i) => `user-${i}`)
const at = (timestamp: number) => ({ messages: [{ value: 'x', timestamp: `${timestamp}` }] })

const corrected =
  (wrong: Partial<ProducerRecord>): Case =>
  async (stage) => {
    await stage.start()
    await stage.t.rejects(stage.produce(wrong, { allowAutoTopicCreation: false }))
    return () => stage.produce()
  }

export async function begin(producer: Producer) {
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'orders', messages: [{ value: 'x' }] })
  return transaction
}

export async function commitAs(stage: Stage, transactionalId: string): Promise<void> {
  await (await begin(await stage.producer({ transactionalId }))).commit()
}

/** Returns a function that writes batches which no client library writes on demand. */
async function batchWriter(stage: Stage, transactional: boolean) {
  const config = { 'transaction.partition.verification.enable': 'false' }
  const fixture = await Fixture.start(stage.t, { ...OPTIONS, config })
  stage.use(fixture.broker)
  return (producerId: number, baseSequence: number) => {
    const records = buildBatch({
      timestamp: Date.now(),
      producerId,
      producerEpoch: 0,
      baseSequence,
      transactional,
      records: [{ value: Buffer.from('x') }],
    })
    return fixture.client().request('Produce', 11, {
      transactionalId: transactional ? 'gone' : null,
      acks: -1,
      timeoutMs: 10_000,
      topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
    })
  }
}

export const PRODUCER_CASES: Cases = {
  'missing-topic': {
    'a correction of the name': corrected({ topic: 'ordres' }),
    'its command': async (stage) => {
      await stage.start()
      await stage.t.rejects(stage.produce({ topic: '-new' }, { allowAutoTopicCreation: false }))
      return (problem) => stage.follow(problem)
    },
  },
  'invalid-topic': corrected({ topic: 'two words' }),
  'invalid-timestamp': corrected(at(Date.now() * 1000)),
  'record-too-large': {
    'a smaller record': corrected(LARGE),
    'its command': async (stage) => {
      await stage.start()
      await stage.t.rejects(stage.produce(LARGE))
      return async (problem) => {
        await stage.follow(problem)
        await stage.produce(LARGE)
      }
    },
  },
  'invalid-record': async (stage) => {
    const broker = await stage.start()
    await broker.createTopic('users', { configs: { 'cleanup.policy': 'compact' } })
    await stage.t.rejects(stage.produce({ topic: 'users' }))
    return () => stage.produce({ topic: 'users', messages: [{ key: 'a', value: 'x' }] })
  },
  'timestamp-in-seconds': async (stage) => {
    await stage.start()
    await stage.produce(at(Math.floor(Date.now() / 1000)))
    return () => stage.produce(at(Date.now()))
  },
  'unacknowledged-write': async (stage) => {
    await stage.start()
    await (await stage.producer()).send({ topic: 'orders', ...LARGE, acks: 0 })
    return async () => {
      await stage.produce({ acks: 0 })
      await stage.find('unacknowledged-write')
      await stage.t.rejects(stage.produce({ ...LARGE, acks: -1 }))
      await stage.follow(await stage.find('record-too-large'))
      await stage.produce(LARGE)
    }
  },
  'out-of-order-sequence': async (stage) => {
    const write = await batchWriter(stage, false)
    await write(4711, 0)
    await write(4711, 2)
    return () => write(4712, 0)
  },
  'mixed-partitioners': async (stage) => {
    await (await stage.start()).createTopic('users', { partitions: 6 })
    const lines = KEYS.map((key) => `${key}:x\n`).join('')
    // A restart without the remedy ends nothing.
    for (let i = 0; i < 2; i++) {
      await stage.kcat('-P -t users -K:', lines).ended
      await stage.produce({ topic: 'users', messages: KEYS.map((key) => ({ key, value: 'x' })) })
    }
    return ({ remedy }) => stage.kcat(`-P -t users -K: -X ${remedy.split('`')[1]}`, lines).ended
  },
  'retry-without-idempotence': async (stage) => {
    const { faults } = await stage.start()
    faults.disconnect('Produce', 'after').once()
    await stage.produce()
    return () => stage.produce({}, { idempotent: true })
  },
  'discarded-write': async (stage) => {
    const { faults } = await stage.start()
    const config = { idempotent: true, retry: { retries: 1 } }
    const failedProducer = async () => {
      const producer = await stage.producer(config)
      const fault = faults.disconnect('Produce', 'after')
      await stage.t.rejects(producer.send({ topic: 'orders', messages: [{ value: 'failed' }] }))
      await fault.stop()
      return producer
    }
    await (await failedProducer()).send({ topic: 'orders', messages: [{ value: 'lost' }] })
    return async () => {
      await (await failedProducer()).disconnect()
      await stage.produce({}, config)
    }
  },
  'repeated-partition': async (stage) => {
    const fixture = await Fixture.start(stage.t, OPTIONS)
    stage.use(fixture.broker)
    await fixture.client().produce({ orders: [0, 0] })
    return () => fixture.client().produce({ orders: [0] })
  },
  'producer-fenced': async (stage) => {
    await stage.start()
    const older = await stage.producer({ transactionalId: 'shop' })
    const transaction = await begin(older)
    await commitAs(stage, 'shop')
    await stage.t.rejects(transaction.commit())
    return async () => {
      await older.disconnect()
      await commitAs(stage, 'shop-2')
    }
  },
  'transaction-timed-out': async (stage) => {
    await stage.start({
      config: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200' },
    })
    const slow = await stage.producer({ transactionalId: 'shop', transactionTimeout: 2000 })
    const transaction = await begin(slow)
    return async () => {
      await stage.t.rejects(transaction.commit())
      await slow.disconnect()
      await commitAs(stage, 'shop')
    }
  },
  'invalid-transaction-timeout': async (stage) => {
    await stage.start()
    const config = { transactionalId: 'shop', transactionTimeout: 3_600_000 }
    await stage.t.rejects(stage.producer(config).then(begin))
    return () => commitAs(stage, 'shop')
  },
  'hanging-transaction': async (stage) => {
    const write = await batchWriter(stage, true)
    await write(4711, 0)
    return (problem) => stage.follow(problem)
  },
  'blocking-transaction': async (stage) => {
    await stage.start()
    const producer = await stage.producer({ transactionalId: ODD_NAME })
    await begin(producer)
    await producer.disconnect()
    return async (problem) => {
      const abort = (offset: string) => stage.samsa('transactions', 'abort', 'orders', '0', offset)
      await stage.t.rejects(abort('4'), /no open transaction starts at offset 4 of orders-0/)
      await stage.t.rejects(abort('5'), /is not hanging/)
      await stage.follow(problem)
    }
  },
  'offsets-outside-transaction': async (stage) => {
    const broker = await stage.start()
    const copy = async (commitsTwice: boolean) => {
      const producer = await stage.producer({
        transactionalId: 'copier',
        retry: { initialRetryTime: 30 },
      })
      const consumer = await stage.consume({
        autoCommit: false,
        eachMessage: async ({ topic, partition, message }) => {
          const offset = `${Number(message.offset) + 1}`
          const transaction = await producer.transaction()
          const topics = [{ topic, partitions: [{ partition, offset }] }]
          await transaction.sendOffsets({ consumerGroupId: 'billing', topics })
          if (commitsTwice) await consumer.commitOffsets([{ topic, partition, offset }])
          await transaction.commit()
        },
      })
      await broker.waitForProcessed('billing', 'orders', { timeoutMs: 30_000 })
      await consumer.disconnect()
    }
    await copy(true)
    return async () => {
      await stage.produce()
      await copy(false)
    }
  },
}
