import { incrementSequence } from '../../../protocol/records/batch.js'
import { partitionName } from '../../../protocol/topic-partition.js'
import type { Admin } from '../../admin/admin.js'
import type { BatchIdentity } from './topic-writer.js'

/**
 * Assigns sequence numbers per partition, so that brokers can deduplicate retried batches (KIP-98).
 */
export class IdempotentProducer {
  /** Next sequence number by topic and partition. */
  readonly #sequences = new Map<string, number>()

  private constructor(
    private readonly producerId: number,
    private readonly producerEpoch: number,
  ) {}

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
