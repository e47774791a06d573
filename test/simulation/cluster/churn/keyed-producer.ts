import { isDeepStrictEqual } from 'node:util'
import { buildBatch } from '../../../../src/protocol/records/index.ts'
import { ProduceRequest, ProduceResponse } from '../../../../src/protocol/schema/produce.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import { recordsIn } from '../model/batch.ts'
import type { ModelClient, Target } from '../model-client.ts'

const HOT_KEYS = 4

export interface TransactionalWrite {
  readonly producerId: number
  readonly producerEpoch: number
  readonly baseSequence: number
}

/** Writes updates of a few hot keys, tombstones, and unique keys that compaction must retain. */
export class KeyedProducer {
  #sent = 0
  private readonly client: ModelClient

  constructor(client: ModelClient) {
    this.client = client
  }

  /** Sends one non-transactional batch, without retries. */
  async produce(topic: string, acks: 1 | -1): Promise<void> {
    const target = await this.client.target(topic)
    if (target !== undefined) await this.send(target, this.newBatch(), acks)
  }

  newBatch(transaction?: TransactionalWrite): Buffer {
    const { random, name } = this.client
    const records = Array.from({ length: 1 + random.int(3) }, () => {
      const id = `${name} ${this.#sent++}`
      return {
        key: Buffer.from(random.int(10) === 0 ? id : `key-${random.int(HOT_KEYS)}`),
        value: random.int(10) === 0 ? null : Buffer.from(id),
      }
    })
    const transactional = transaction !== undefined
    return buildBatch({ records, timestamp: this.client.now(), transactional, ...transaction })
  }

  /** Sends a batch once. Returns its base offset if it was acknowledged. */
  async send(
    { topic, topicId, leader, history }: Target,
    records: Buffer,
    acks: 1 | -1,
    transaction?: {
      readonly id: string
      readonly apiVersion: number | undefined
      readonly expectedErrors: () => number[]
    },
  ): Promise<number | undefined> {
    const { client } = this
    const response = await client.request(
      leader,
      ProduceRequest,
      ProduceResponse,
      {
        transactionalId: transaction?.id ?? null,
        acks,
        timeoutMs: client.timeoutMs / 2,
        topicData: [{ name: topic, topicId, partitionData: [{ index: 0, records }] }],
      },
      transaction?.apiVersion,
    )
    const { errorCode, baseOffset = -1 } = response?.responses[0]?.partitionResponses[0] ?? {}
    const request = `Produce ${topic} at ${baseOffset} on ${leader}`
    if (!client.succeeded(request, errorCode, transaction?.expectedErrors())) {
      client.evictMetadata(topic)
      return undefined
    }
    if (acks === 1) return baseOffset
    for (const record of recordsIn(records)) {
      const offset = baseOffset + record.offset
      assertInvariant(
        'acknowledged records are committed',
        isDeepStrictEqual(history.entries[offset]?.record, { ...record, offset }),
        () => `${history.name} does not have the record of ${client.name} at offset ${offset}`,
      )
    }
    return baseOffset
  }
}
