import { incrementSequence } from '../../../protocol/records/batch.ts'
import type { BatchInput } from '../../../protocol/records/builder.ts'
import { partitionName } from '../../../protocol/topic-partition.ts'
import type { Admin } from '../../admin/admin.ts'

export type BatchIdentity = Pick<
  BatchInput,
  'producerId' | 'producerEpoch' | 'baseSequence' | 'transactional'
>

/** Reserves the sequence numbers of a partition's next records. */
export type Identify = (topic: string, partition: number, recordCount: number) => BatchIdentity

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
