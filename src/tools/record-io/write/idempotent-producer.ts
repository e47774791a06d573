import { incrementSequence } from '../../../protocol/records/batch.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import type { Admin } from '../../admin/admin.ts'
import type { BatchIdentity } from './topic-writer.ts'

/**
 * Assigns sequence numbers per partition, so that brokers can deduplicate retried batches (KIP-98).
 */
export class IdempotentProducer {
  /** Next sequence number by topic and partition. */
  readonly #sequences = new Map<string, number>()
  private readonly producerId: number
  private readonly producerEpoch: number

  private constructor(producerId: number, producerEpoch: number) {
    this.producerId = producerId
    this.producerEpoch = producerEpoch
  }

  /** @throws KafkaError */
  static async create(admin: Admin): Promise<IdempotentProducer> {
    const { producerId, producerEpoch } = await admin.initProducerId(null)
    return new IdempotentProducer(producerId, producerEpoch)
  }

  /** Returns the producer id, epoch and base sequence for a partition's next batch. */
  identify(topic: string, partition: number, recordCount: number): BatchIdentity {
    const { producerId, producerEpoch } = this
    const key = partitionName({ topic, partition })
    const baseSequence = this.#sequences.get(key) ?? 0
    this.#sequences.set(key, incrementSequence(baseSequence, recordCount))
    return { producerId, producerEpoch, baseSequence }
  }
}
