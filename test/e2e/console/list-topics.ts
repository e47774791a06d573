import { Kafka } from 'kafkajs'
import type { RunningBroker } from '../../../src/index.ts'

/** Connects a client, lists the topics `times` times, and disconnects. */
export async function listTopics(
  broker: RunningBroker,
  clientId: string,
  times = 1,
): Promise<void> {
  const admin = new Kafka(broker.clients.kafkajs(clientId)).admin()
  await admin.connect()
  for (let i = 0; i < times; i++) await admin.listTopics()
  await admin.disconnect()
}
