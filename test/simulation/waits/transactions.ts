import { seededRandom } from '../../../src/env/random.ts'
import { requireNone } from '../../../src/protocol/errors.ts'
import { buildBatch } from '../../../src/protocol/records/index.ts'
import type { TopicPartition } from '../../../src/protocol/topic-partition.ts'
import { ClusterClient } from '../../../src/tools/cluster-client/cluster-client.ts'
import { sendBatches } from '../../../src/tools/cluster-client/produce.ts'
import { TransactionalProducer } from '../../../src/tools/labs/client/transactional-producer.ts'
import { ADDRESS, type World } from './world.ts'

const ID = 'test-producer'

/** Commits one record in a transaction, so that a marker follows it. */
export async function produceInTransaction(
  world: World,
  { topic, partition }: TopicPartition,
  value: string,
): Promise<void> {
  const brokers = await ClusterClient.connect([ADDRESS], {
    network: world.network.machine(ID),
    clock: world.clock,
    random: seededRandom(1),
    clientId: ID,
  })
  const producer = await TransactionalProducer.create(brokers, ID)
  const records = buildBatch({
    ...producer.identify(topic, partition, 1),
    transactional: true,
    records: [{ key: null, value: Buffer.from(value), timestamp: Math.floor(world.clock.now()) }],
  })
  const leader = brokers.leader(topic, partition)
  const options = { topic, transactionalId: ID }
  const [response] = await sendBatches(leader, options, [{ index: partition, records }])
  requireNone(response!.errorCode)
  await producer.commit()
  brokers.close()
}
