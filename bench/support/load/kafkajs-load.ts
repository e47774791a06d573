import { createRequire } from 'node:module'
import type * as KafkaJs from 'kafkajs'
import { RECORD_BYTES, type Throughput } from './loads.ts'

const RECORDS_PER_SEND = 100

/** Loads kafkajs on first use, so that the other loads start without it. */
function client(port: number): KafkaJs.Kafka {
  const { Kafka, logLevel } = createRequire(import.meta.url)('kafkajs') as typeof KafkaJs
  return new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING })
}

const throughput = (records: number, startedMs: number): Throughput => ({
  requests: records,
  bytes: records * RECORD_BYTES,
  seconds: (performance.now() - startedMs) / 1000,
})

/** Sends 1 KB records with kafkajs, waiting for each call. The result counts records as requests. */
export async function kafkajsProduce(
  port: number,
  topic: string,
  records: number,
): Promise<Throughput> {
  const producer = client(port).producer()
  await producer.connect()
  const messages = Array(RECORDS_PER_SEND).fill({ value: Buffer.alloc(RECORD_BYTES, 'x') })
  const startedMs = performance.now()
  let sent = 0
  for (; sent < records; sent += RECORDS_PER_SEND) await producer.send({ topic, messages })
  return throughput(sent, startedMs)
}

/** Consumes records with kafkajs in a new group, timed from the end of the rebalance. */
export async function kafkajsConsume(
  port: number,
  topic: string,
  records: number,
): Promise<Throughput> {
  const consumer = client(port).consumer({ groupId: topic, retry: { retries: 10 } })
  let startedMs = 0
  consumer.on(consumer.events.GROUP_JOIN, () => {
    startedMs = performance.now()
  })
  await consumer.subscribe({ topic, fromBeginning: true })
  let received = 0
  return new Promise((resolve, reject) => {
    const eachBatch = async ({ batch }: KafkaJs.EachBatchPayload): Promise<void> => {
      received += batch.messages.length
      if (received >= records) resolve(throughput(received, startedMs))
    }
    consumer.run({ eachBatch }).catch(reject)
  })
}
