// @tools kafka-connect
// @weight 2

import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { clientOf, producerOf, readAll } from '../../support/clients/kafkajs.ts'
import { watchProblems } from '../../support/problems.ts'
import { until } from '../../support/until.ts'
import { stackTraces, startProgram } from './worker.ts'

const TIMEOUT_MS = 150_000
const RECORDS = 1000
const TOPIC = 'orders'
const MIRRORED = 'source.orders'
const GROUP = 'billing'

const INTERNAL_TOPICS = [
  'checkpoints.topic',
  'heartbeats.topic',
  'offset-syncs.topic',
  'config.storage',
  'offset.storage',
  'status.storage',
]

t.test('MirrorMaker 2 copies topics and offsets from one broker to another', async (t) => {
  await using source = await startBroker({ profile: 'kafka', controlPort: 0 })
  await using target = await startBroker({ profile: 'kafka', controlPort: 0 })
  const watches = [watchProblems(source), watchProblems(target)]
  const from = clientOf(source.bootstrapServers)
  const to = clientOf(target.bootstrapServers)

  const admin = from.admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: 2 }] })
  const producer = producerOf(from)
  await producer.connect()
  const messages = Array.from({ length: RECORDS }, (_, i) => ({ value: `${i}`, partition: i % 2 }))
  await producer.send({ topic: TOPIC, messages })
  await producer.disconnect()
  const partitions = [0, 1].map((partition) => ({ partition, offset: `${RECORDS / 2}` }))
  await admin.setOffsets({ groupId: GROUP, topic: TOPIC, partitions })
  await admin.disconnect()

  const mirrorMaker = startProgram(t, 'org.apache.kafka.connect.mirror.MirrorMaker', {
    clusters: 'source,target',
    'source.bootstrap.servers': source.bootstrapServers,
    'target.bootstrap.servers': target.bootstrapServers,
    'source->target.enabled': true,
    'source->target.sync.group.offsets.enabled': true,
    'target->source.emit.heartbeats.enabled': false,
    'replication.factor': 1,
    ...Object.fromEntries(INTERNAL_TOPICS.map((each) => [`${each}.replication.factor`, 1])),
    'emit.checkpoints.interval.seconds': 1,
    'sync.group.offsets.interval.seconds': 1,
    'offset.flush.interval.ms': 1000,
    'offset.lag.max': 0,
    'plugin.discovery': 'service_load',
  })

  const targetAdmin = to.admin()
  await targetAdmin.connect()
  t.teardown(() => targetAdmin.disconnect())
  const mirrored = async () => {
    const [topic] = await targetAdmin.fetchOffsets({ groupId: GROUP, topics: [MIRRORED] })
    return topic?.partitions.map(({ offset }) => offset).sort()
  }
  const isMirrored = async () => {
    if (mirrorMaker.process.exitCode !== null) throw new Error(mirrorMaker.log())
    if (!(await targetAdmin.listTopics()).includes(MIRRORED)) return false
    return (await mirrored())?.every((offset) => offset === `${RECORDS / 2}`)
  }
  await until(isMirrored, 'the offsets of the group', TIMEOUT_MS)

  const copied = await readAll(to, MIRRORED, RECORDS)
  const values = (partition: number) =>
    copied.filter((each) => each.partition === partition).map(({ message }) => `${message.value}`)
  for (const partition of [0, 1]) {
    const written = messages.filter((message) => message.partition === partition)
    t.strictSame(
      values(partition),
      written.map(({ value }) => value),
    )
  }
  // Wait until MirrorMaker has requested the source's ACLs.
  await until(
    () => /syncing topic ACLs/.test(mirrorMaker.log()),
    'the ACL sync log line',
    TIMEOUT_MS,
  )
  t.strictSame(stackTraces(mirrorMaker.log()), [])
  await mirrorMaker.stop('SIGTERM')
  await Promise.all(watches.map((stop) => stop()))
})
