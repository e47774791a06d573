import { createHash } from 'node:crypto'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import {
  type BatchInput,
  buildBatch,
  type RecordInput,
  setBaseOffset,
} from '../../../src/protocol/records/index.ts'
import { identityOf } from '../../support/requests/partition-log.ts'
import type { Session } from '../../support/requests/session.ts'

/** Timestamps start this far in the past and increase with each batch. */
const START_AGE_MS = 50 * 60 * 1000
const BETWEEN_BATCHES_MS = 2000

/** Produces batches and remembers the acknowledged ones. */
export class Ledger {
  readonly #written = new Map<string, string[]>()
  #timeMs = Date.now() - START_AGE_MS

  /** Returns the batches that a partition must hold, in the format of `identityOf`. */
  writtenTo(topic: string, partition: number): readonly string[] {
    return this.#written.get(`${topic}-${partition}`) ?? []
  }

  /** Builds a batch with a later timestamp than all previous ones. */
  batchOf(records: readonly RecordInput[], more: Partial<BatchInput> = {}): Buffer {
    this.#timeMs += BETWEEN_BATCHES_MS
    return buildBatch({ records, timestamp: this.#timeMs, ...more })
  }

  /** Produces a batch and returns its base offset. Throws if it is rejected. */
  async produce(
    session: Session,
    topic: string,
    partition: number,
    batch: Buffer,
    transactionalId: string | null = null,
  ): Promise<number> {
    const { errorCode, baseOffset } = await send(session, topic, partition, batch, transactionalId)
    if (errorCode !== 0) throw new Error(`produce to ${topic}-${partition}: ${errorCode}`)
    const stored = Buffer.from(batch)
    setBaseOffset(stored, 0, baseOffset)
    const name = `${topic}-${partition}`
    const before = this.#written.get(name)
    if (before) before.push(identityOf(stored))
    else this.#written.set(name, [identityOf(stored)])
    return baseOffset
  }
}

/** Sends a batch and returns the response for its partition. */
export async function send(
  session: Session,
  name: string,
  index: number,
  records: Buffer,
  transactionalId: string | null = null,
): Promise<{ readonly errorCode: number; readonly baseOffset: number }> {
  const response = await session.requestUnrecorded(ApiKey.Produce, 9, {
    transactionalId,
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name, partitionData: [{ index, records }] }],
  })
  return response.responses[0].partitionResponses[0]
}

/** Returns barely compressible text, determined by the seed. */
export function textOf(seed: string, bytes: number): Buffer {
  const outputLength = Math.ceil((bytes * 3) / 4)
  const digest = createHash('shake256', { outputLength }).update(seed).digest('base64')
  return Buffer.from(digest.slice(0, bytes))
}
