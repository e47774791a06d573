import assert from 'node:assert/strict'
import type { LogRecord } from '../../../src/protocol/records/index.ts'

const RETENTION_MS = 15_000
const SMALL_SEGMENTS = { 'internal.segment.bytes': '16384', 'file.delete.delay.ms': '1000' }
const COMPACT = { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.01' }

/** Topic configurations. Each topic has one partition, and each transaction writes to all of them. */
export const TOPIC_CONFIGS = {
  permanent: SMALL_SEGMENTS,
  expiring: { ...SMALL_SEGMENTS, 'retention.ms': `${RETENTION_MS}` },
  compacted: { ...SMALL_SEGMENTS, ...COMPACT },
  /** Alternates between `cleanup.policy=compact` and `delete`. */
  switched: { ...SMALL_SEGMENTS, ...COMPACT },
} as const

export type Topic = keyof typeof TOPIC_CONFIGS
export const TOPICS = Object.keys(TOPIC_CONFIGS) as Topic[]
export const COMPACTED_TOPICS: readonly Topic[] = ['compacted', 'switched']

type Outcome = 'committed' | 'aborted'

/** A transaction whose outcome is fixed by the first client that observes it. */
export class Transaction {
  isCommitRequested = false
  outcome: Outcome | undefined
  readonly name: string

  constructor(name: string) {
    this.name = name
  }

  get mayBeCommitted(): boolean {
    return this.isCommitRequested && this.outcome !== 'aborted'
  }

  /** Records the outcome. Throws if it contradicts an earlier observation. */
  observe(outcome: Outcome, evidence: string): void {
    const isPossible = outcome === 'committed' ? this.mayBeCommitted : this.outcome !== 'committed'
    assert(isPossible, `Transaction ${this.name} is ${this.outcome ?? 'open'}, but ${evidence}`)
    this.outcome = outcome
  }
}

interface AcknowledgedRecord {
  readonly transaction: Transaction
  readonly key: string
  readonly value: string
  readonly timestamp: number
}

/** The result of reading a replica with `read_committed`, from its log start offset. */
export interface CommittedRead {
  readonly startOffset: number
  readonly endOffset: number
  readonly records: readonly LogRecord[]
}

/** The acknowledged records of one partition. */
export class PartitionModel {
  /** The offset after the last acknowledged record. */
  endOffset = 0
  readonly #records = new Map<number, AcknowledgedRecord>()
  readonly topic: Topic

  constructor(topic: Topic) {
    this.topic = topic
  }

  acknowledge(offset: number, record: AcknowledgedRecord): void {
    assert(!this.#records.has(offset), `Offset ${offset} of ${this.topic} was acknowledged twice`)
    this.#records.set(offset, record)
    this.endOffset = Math.max(this.endOffset, offset + 1)
  }

  /**
   * Verifies that a read contains exactly the committed records, except expired and superseded ones.
   *
   * @returns the number of committed records that retention or compaction has removed
   */
  verify(nodeId: number, { startOffset, endOffset, records }: CommittedRead): number {
    const location = (offset: number): string => `${this.topic}@${offset} on node ${nodeId}`
    for (const { offset, key, value } of records) {
      const expected = this.#records.get(offset)
      const isExpected = expected?.key === `${key}` && expected.value === `${value}`
      assert(isExpected, `Unexpected record at ${location(offset)}: ${value}`)
      expected.transaction.observe('committed', `${location(offset)} was delivered`)
    }
    const delivered = new Set(records.map(({ offset }) => offset))
    assert.equal(delivered.size, records.length, `Duplicates after ${location(startOffset)}`)
    const latestOffsets = this.#latestOffsets()
    let removed = 0
    for (const [offset, { transaction, key, timestamp }] of this.#records) {
      if (offset >= endOffset || delivered.has(offset)) continue
      const isRemovable =
        offset < startOffset && this.topic === 'expiring'
          ? timestamp + RETENTION_MS <= Date.now()
          : COMPACTED_TOPICS.includes(this.topic) && offset < (latestOffsets.get(key) ?? -1)
      if (!isRemovable) transaction.observe('aborted', `${location(offset)} is missing`)
      else if (transaction.outcome === 'committed') removed++
    }
    return removed
  }

  /** Returns, by key, the highest offset that may be committed. */
  #latestOffsets(): Map<string, number> {
    const offsets = new Map<string, number>()
    for (const [offset, { transaction, key }] of this.#records) {
      if (transaction.mayBeCommitted) offsets.set(key, Math.max(offset, offsets.get(key) ?? -1))
    }
    return offsets
  }
}
