import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import kafkajs, { type EachMessageHandler } from 'kafkajs'
import { uncompress } from 'snappyjs'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { CompressionType } from '../../../src/protocol/records/batch.ts'
import { ProblemMonitor } from '../../../src/tools/diagnostics/diagnosis/report/monitor.ts'
import { Fixture, FixtureClient } from '../../support/broker-fixture.ts'
import { startKafka } from '../../support/client/kafka-fixture.ts'
import { disconnectPermanently } from '../../support/clients/kafkajs.ts'
import { startBroker } from '../../support/full-waits.ts'
import { freePort } from '../../support/ports.ts'
import { run } from '../../support/run.ts'
import { ShareMember } from '../../support/share-member.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { WireClient } from '../../support/wire-client.ts'
import {
  type Case,
  type Cases,
  ODD_NAME,
  OPTIONS,
  type Program,
  RECORDS,
  type Stage,
} from './stage.ts'

const RELEASE = 2
const NO_RESTART = { retry: { retries: 0, restartOnFailure: async () => false } }

async function crashTwice(
  stage: Stage,
  options: { eachMessage?: EachMessageHandler },
): Promise<void> {
  for (let i = 0; i < 2; i++) {
    const consumer = await stage.consume({ ...NO_RESTART, ...options })
    await new Promise((resolve) => consumer.on(consumer.events.CRASH, resolve))
  }
}

/** Starts a librdkafka consumer of `orders`. */
function member(stage: Stage, settings: readonly string[] = [], groupId = 'billing'): Program {
  const all = ['auto.offset.reset=earliest', 'heartbeat.interval.ms=200', ...settings]
  return stage.kcat(`-X ${all.join(' -X ')} -G ${groupId} orders`)
}

const python = (stage: Stage, seconds: number, setting: string): Program =>
  stage.spawn(process.env.SAMSA_TEST_PYTHON!, [
    'test/compat/remedies/consumer.py',
    stage.address,
    `${seconds}`,
    setting,
  ])

const committedAt = (offset: number, groupId = 'billing') => ({
  seed: { ...OPTIONS.seed, groups: { [groupId]: { offsets: { orders: offset } } } },
})

const failAtOffset2: EachMessageHandler = async ({ message }) => {
  if (message.offset === '2') throw new Error('Poison record')
}

/** Commits as a consumer with a manual assignment does. */
async function commitAsOutsider(
  { address }: Stage,
  groupId: string,
  offset: number,
): Promise<void> {
  const client = WireClient.to(address)
  const topics = [
    { name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: BigInt(offset) }] },
  ]
  await client.send(ApiKey.OffsetCommit, 5, {
    groupId,
    memberId: '',
    generationIdOrMemberEpoch: -1,
    topics,
  })
  client.close()
}

const outOfRange =
  (reset: string): Case =>
  async (stage) => {
    const broker = await stage.start(committedAt(0))
    await commitAsOutsider(stage, 'billing', 1000)
    const consumer = python(stage, 0, `auto.offset.reset=${reset}`)
    return async (problem) => {
      await consumer.stop()
      await broker.waitForGroup('billing', { members: 0 })
      await stage.follow(problem)
      await member(stage, [`auto.offset.reset=${reset}`]).printed()
    }
  }

const expiredSession =
  (sessionTimeout: number, sendsHeartbeats: boolean): Case =>
  async (stage) => {
    const broker = await stage.start(committedAt(RECORDS - 1))
    const slow = await stage.consume({ sessionTimeout: 2000, eachMessage: () => sleep(3000) })
    return async () => {
      await disconnectPermanently(slow)
      await stage.find('session-expired')
      await stage.consume({
        sessionTimeout,
        eachMessage: async ({ heartbeat }) => {
          for (let i = 0; i < 10; i++)
            await Promise.all([sleep(300), sendsHeartbeats && heartbeat()])
        },
      })
      await broker.waitForProcessed('billing', 'orders', { timeoutMs: 30_000 })
    }
  }

const exceededPollInterval =
  (seconds: number, intervalMs: number): Case =>
  async (stage) => {
    await stage.start()
    const slow = python(stage, 60, 'max.poll.interval.ms=3000')
    return async () => {
      await slow.stop()
      await python(stage, seconds, `max.poll.interval.ms=${intervalMs}`).printed()
    }
  }

const shortCommit =
  (isTransactional: boolean): Case =>
  async (stage) => {
    await stage.start(committedAt(RECORDS - 1))
    const commitInTransaction = async (offset: string): Promise<void> => {
      const transaction = await (await stage.producer({ transactionalId: 'copier' })).transaction()
      await transaction.send({ topic: 'copies', messages: [{ value: 'x' }] })
      const topics = [{ topic: 'orders', partitions: [{ partition: 0, offset }] }]
      await transaction.sendOffsets({ consumerGroupId: 'billing', topics })
      await transaction.commit()
    }
    const commitPlus = async (increment: number): Promise<void> => {
      let isCommitted = false
      const consumer = await stage.consume({
        autoCommit: false,
        eachMessage: async ({ topic, partition, message }) => {
          const offset = `${Number(message.offset) + increment}`
          if (isTransactional) await commitInTransaction(offset)
          else await consumer.commitOffsets([{ topic, partition, offset }])
          isCommitted = true
        },
      })
      await until(() => isCommitted)
      await consumer.disconnect()
    }
    await commitPlus(0)
    await commitPlus(0)
    return () => commitPlus(1)
  }

export const CONSUMER_CASES: Cases = {
  'recreated-topic': async (stage) => {
    const broker = await stage.start()
    const program = join(temporaryDirectory(stage.t), 'compat')
    const options = { cwd: 'test/compat/go', timeoutMs: 400_000 }
    stage.t.match(await run('go', ['build', '-o', program, '.'], options), { code: 0 })
    const start = (): Program =>
      stage.spawn(program, [stage.address, 'franz-go', 'reader', 'orders'])
    const stale = start()
    await stale.printed()
    await broker.reset()
    return async () => {
      await stale.stop('SIGKILL')
      await start().printed()
    }
  },
  'lost-group': async (stage) => {
    const port = await freePort()
    const first = await startBroker({ ...OPTIONS, port })
    stage.use(first)
    const lost = python(stage, 0, 'group.protocol=consumer')
    await lost.printed().finally(() => first.close())
    await stage.start({ port })
    return async () => {
      await lost.stop('SIGKILL')
      await python(stage, 0, 'group.protocol=consumer').printed()
    }
  },
  'misspelled-topic': async (stage) => {
    await stage.start()
    const consumer = await stage.consume({ topic: 'ordres' })
    return async ({ title }) => {
      stage.t.match(title, /may/)
      await consumer.disconnect()
      await stage.consume()
    }
  },
  'inconsistent-protocol': async (stage) => {
    await stage.start()
    await stage.consume()
    stage.clientId = 'shipping'
    const rejected = member(stage)
    return async () => {
      await rejected.stop('SIGKILL')
      await member(stage, [], 'shipping').printed()
    }
  },
  'duplicate-instance-id': async (stage) => {
    await stage.start()
    const fenced = member(stage, ['group.instance.id=one'])
    await fenced.printed()
    member(stage, ['group.instance.id=one'])
    return async () => {
      await fenced.stop('SIGKILL')
      member(stage, ['group.instance.id=two'])
    }
  },
  'invalid-session-timeout': async (stage) => {
    await stage.start()
    const rejected = member(stage, ['session.timeout.ms=500'])
    return async () => {
      await rejected.stop('SIGKILL')
      await member(stage, ['session.timeout.ms=6000']).printed()
    }
  },
  'session-expired': {
    'a longer timeout': expiredSession(30_000, false),
    'heartbeats in the handler': expiredSession(2000, true),
  },
  'poll-interval-exceeded': {
    'a longer interval': exceededPollInterval(60, 300_000),
    'less work between polls': exceededPollInterval(0, 3000),
  },
  'disconnected-member': async (stage) => {
    const broker = await stage.start({
      profile: 'kafka',
      config: { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.replication.factor': '1' },
    })
    const killed = member(stage, ['session.timeout.ms=6000'])
    await killed.printed()
    await killed.stop('SIGKILL')
    await broker.topic('orders').produce('x')
    const closing = member(stage)
    return async () => {
      await closing.printed()
      stage.t.match((await stage.find('disconnected-member')).title, /^Group waited/)
      await closing.stop()
      member(stage)
    }
  },
  'commit-rejected': async (stage) => {
    await stage.start()
    await stage.consume()
    await commitAsOutsider(stage, 'billing', 1)
    return () => commitAsOutsider(stage, 'manual', 1)
  },
  'unowned-partition': async (stage) => {
    await stage.start()
    await stage.consume()
    await stage.produce({ topic: 'emails' })
    const other = await stage.consume({ topic: 'emails' })
    return async () => {
      await other.disconnect()
      await stage.consume({ topic: 'emails', groupId: 'mailer' })
    }
  },
  'consumer-loop': async (stage) => {
    const broker = await stage.start()
    const options = {
      groupId: ODD_NAME,
      eachMessage: failAtOffset2,
      retry: { retries: 1000, maxRetryTime: 100 },
    }
    const looping = await stage.consume(options)
    return async (problem) => {
      await disconnectPermanently(looping)
      stage.t.match(problem.remedy, / orders:0=3/)
      await stage.follow(problem)
      await stage.consume(options)
      await broker.waitForCommit(ODD_NAME, { topic: 'orders', partition: 0, offset: RECORDS })
    }
  },
  'abandoned-batch': {
    'a corrected handler': async (stage) => {
      const broker = await stage.start(committedAt(2))
      await crashTwice(stage, { eachMessage: failAtOffset2 })
      return async () => {
        await stage.consume()
        await broker.waitForProcessed('billing', 'orders')
      }
    },
    'a codec': async (stage) => {
      const broker = await stage.start(committedAt(RECORDS))
      await stage.kcat('-P -t orders -z snappy', `${'x'.repeat(500)}\n`).ended
      await crashTwice(stage, {})
      return async (problem) => {
        stage.t.match(problem.remedy, /handler or deserializer.*CompressionCodecs/)
        kafkajs.CompressionCodecs[CompressionType.SNAPPY] = () => ({ decompress: uncompress })
        await stage.consume()
        await broker.waitForProcessed('billing', 'orders')
      }
    },
  },
  'commit-one-short': {
    'a higher commit': shortCommit(false),
    'a higher commit in a transaction': shortCommit(true),
  },
  'offset-out-of-range': outOfRange('error'),
  'offset-deleted': outOfRange('latest'),
  'growing-lag': async (stage) => {
    const { broker, kafka } = await startKafka(stage.t, committedAt(0))
    const clock = new ManualClock()
    const source = () => ({ brokers: kafka.brokers, wallMs: clock.now() })
    const monitor = new ProblemMonitor({ clock, source, journal: () => [] })
    stage.address = broker.bootstrapServers
    stage.diagnose = async () => (await monitor.observe()).diagnosis
    const consumer = await stage.consume({ autoCommit: false })
    const processUpTo = async (offset: number): Promise<void> => {
      await stage.produce({ messages: Array.from({ length: 20 }, () => ({ value: 'x' })) })
      await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: `${offset}` }])
      clock.advance(30_000)
      await until(() => clock.pendingTimers > 0, 'a sample')
    }
    await monitor.observe()
    for (const offset of [5, 10, 15, 20]) await processUpTo(offset)
    return () => processUpTo(100)
  },
  'delivery-limit': async (stage) => {
    const fixture = await Fixture.start(stage.t, OPTIONS)
    stage.use(fixture.broker)
    await stage.samsa(
      'configs',
      'set',
      'group',
      'workers',
      'share.auto.offset.reset=earliest',
      'share.delivery.count.limit=2',
    )
    const all = { topic: 'orders', first: 0, last: RECORDS - 1 }
    const connection = WireClient.to(stage.address)
    const failing = new ShareMember(new FixtureClient(connection, 'test'), 'workers', 'failing', [
      'orders',
    ])
    await failing.join()
    for (let i = 0; i < 2; i++) {
      await until(async () => (await failing.fetch()).length > 0)
      await failing.acknowledge({ ...all, type: RELEASE })
    }
    return async (problem) => {
      await failing.leave()
      connection.close()
      await stage.follow(problem)
      const fixed = new ShareMember(fixture.client(), 'workers', 'fixed', ['orders'])
      await fixed.join()
      await until(async () => (await fixed.fetch()).length === RECORDS)
      await fixed.acknowledge(all)
    }
  },
}
