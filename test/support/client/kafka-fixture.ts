import {
  type BrokerOptions,
  type ClusterOptions,
  type RunningBroker,
  type RunningCluster,
  startBroker,
  startCluster,
} from '../../../src/index.ts'
import { TopicRecords } from '../../../src/tools/admin/inspect/topic-records.ts'
import { type RecordModel, recordModel } from '../../../src/tools/admin/models.ts'
import { partitionViews } from '../../../src/tools/admin/partitions.ts'
import { LazyConnections } from '../../../src/tools/cli/context/connections.ts'
import type { KafkaOperations } from '../../../src/tools/cli/context/kafka-operations.ts'
import type { RecordSeed } from '../../../src/tools/record-io/values/record-seed.ts'
import { PackedRecords } from '../../../src/tools/record-io/write/packed-records.ts'
import { prepareRecord, writeAll } from '../../../src/tools/record-io/write/produce-records.ts'
import type { Teardown } from '../teardown.ts'
import { until } from '../until.ts'

/** Starts a broker and a network client for it. */
export async function startKafka(
  t: Teardown,
  options: BrokerOptions = {},
): Promise<{ readonly broker: RunningBroker; readonly kafka: KafkaOperations }> {
  const broker = await startBroker(options)
  t.teardown(() => broker.close())
  return { broker, kafka: await kafkaAt(t, broker.bootstrapServers) }
}

/** Starts a cluster and a network client that bootstraps from its first broker. */
export async function startKafkaCluster(
  t: Teardown,
  options: ClusterOptions = {},
): Promise<{ readonly cluster: RunningCluster; readonly kafka: KafkaOperations }> {
  const cluster = await startCluster(options)
  t.teardown(() => cluster.close())
  return { cluster, kafka: await kafkaAt(t, cluster.bootstrapServers) }
}

export function kafkaAt(t: Teardown, bootstrap: string): Promise<KafkaOperations> {
  const connections = new LazyConnections(
    (name) => (name === 'bootstrap' ? bootstrap : undefined),
    {},
  )
  t.teardown(() => connections.close())
  return connections.kafka()
}

/** Stops a broker, and restarts it once a topic lookup has failed. */
export async function restartDuringRequest(
  broker: RunningBroker,
  { brokers }: KafkaOperations,
  request: () => Promise<unknown>,
): Promise<void> {
  const topics = brokers.topics.bind(brokers)
  let failures = 0
  brokers.topics = (...names) =>
    topics(...names).catch((error) => {
      failures++
      throw error
    })
  await broker.stop()
  await Promise.race([request(), until(() => failures > 0)])
  await broker.start()
}

/** Reads all committed records of a topic. */
export async function readTopic(
  { brokers }: KafkaOperations,
  name: string,
): Promise<RecordModel[]> {
  await brokers.topicWithLeaders(name)
  const partitions = async () => (await partitionViews(brokers, [name])).get(name)!
  const topic = new TopicRecords({ name, partitions }, () => brokers, brokers.clock)
  return (await topic.all()).map(recordModel)
}

/** Produces records as the commands do. The topic may be created automatically. */
export async function produceTo(
  kafka: KafkaOperations,
  name: string,
  records: readonly RecordSeed[],
) {
  const topic = { name, partitions: await kafka.partitionCount(name) }
  const packed = PackedRecords.of(records.map((each) => prepareRecord('record', each)))
  return writeAll(kafka.brokers, topic, packed, {
    nowMs: Date.now,
    producer: await kafka.newProducer(),
  })
}
