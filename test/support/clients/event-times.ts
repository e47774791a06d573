import { clientOf, producerOf } from './kafkajs.ts'

export const START_MS = Date.parse('2026-01-15T10:00:00Z')
export const minute = (n: number): number => START_MS + n * 60_000

export interface EventTransaction {
  /** The event time of each record in minutes after {@link START_MS}. Its value is `m` and that number. */
  readonly minutes: readonly number[]
  readonly partition?: number
  readonly isAborted?: boolean
}

/** Writes transactions with old event times, as Kafka Streams does. Their markers have the broker's time. */
export async function writeEvents(
  bootstrapServers: string,
  topic: string,
  transactions: readonly EventTransaction[],
): Promise<void> {
  const producer = producerOf(clientOf(bootstrapServers), { transactionalId: topic })
  await producer.connect()
  for (const { minutes, partition = 0, isAborted } of transactions) {
    const transaction = await producer.transaction()
    const messages = minutes.map((n) => ({ partition, value: `m${n}`, timestamp: `${minute(n)}` }))
    await transaction.send({ topic, messages })
    await (isAborted ? transaction.abort() : transaction.commit())
  }
  await producer.disconnect()
}

/** Partition 0 has `m30` at offset 5, after an aborted record from the future, and a late record after it. */
export const EVENTS: readonly EventTransaction[] = [
  { minutes: [0, 10] },
  { minutes: [99], isAborted: true },
  { minutes: [30, 5, 50] },
  { minutes: [35, 20], partition: 1 },
]
