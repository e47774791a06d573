// Finds the latest record of each key, as a consumer of a compacted topic holds them.

import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import type { LogRecord } from '../../../protocol/records/index.ts'
import { counted } from '../../../util/format.ts'

const MAX_KEY_BYTES = 128 * 2 ** 20

/** Ascending offsets, by partition. */
export type OffsetLists = ReadonlyMap<number, readonly number[]>

interface LatestRecord {
  readonly partition: number
  readonly offset: number
  readonly timestamp: number
  readonly isTombstone: boolean
  /** The key's latest record in the partitions that were added earlier. */
  readonly rival: LatestRecord | undefined
}

/** Partitions have no common order, so the timestamps decide between them. */
const newerOf = (latest: LatestRecord): LatestRecord =>
  latest.rival !== undefined && latest.rival.timestamp > latest.timestamp ? latest.rival : latest

/** Converts a key to a string that is equal only for equal bytes. */
export const keyName = (key: Buffer): string => key.toString('latin1')

/** Holds each key with a position, and no values. */
export class LatestRecords {
  readonly #byKey = new Map<string, LatestRecord>()
  #keyBytes = 0
  #withoutKey = 0
  private readonly topic: string
  private readonly maxKeys: number
  private readonly advice: string

  /** @param advice ends the error about too many keys */
  constructor(topic: string, maxKeys: number, advice: string) {
    this.topic = topic
    this.maxKeys = maxKeys
    this.advice = advice
  }

  /** Adds the next record. The caller reads one partition after another. @throws KafkaError beyond a limit */
  add(partition: number, { key, value, offset, timestamp }: LogRecord): void {
    if (key === null) {
      this.#withoutKey++
      return
    }
    const name = keyName(key)
    const earlier = this.#byKey.get(name)
    if (earlier === undefined) this.#admit(key)
    const rival =
      earlier === undefined || earlier.partition === partition
        ? earlier?.rival
        : { ...newerOf(earlier), rival: undefined }
    this.#byKey.set(name, { partition, offset, timestamp, isTombstone: value === null, rival })
  }

  /** Returns the offsets of the keys that have a value. */
  offsets(): OffsetLists {
    const lists = new Map<number, number[]>()
    for (const each of this.#byKey.values()) {
      const { partition, offset, isTombstone } = newerOf(each)
      if (isTombstone) continue
      if (!lists.has(partition)) lists.set(partition, [])
      lists.get(partition)!.push(offset)
    }
    for (const list of lists.values()) list.sort((a, b) => a - b)
    return lists
  }

  /** Returns the {@link keyName} of the latest records at these offsets. */
  keysAt(partition: number, offsets: ReadonlySet<number>): Set<string> {
    const names = new Set<string>()
    for (const [name, each] of this.#byKey) {
      const latest = newerOf(each)
      if (latest.partition === partition && offsets.has(latest.offset)) names.add(name)
    }
    return names
  }

  warnings(): string[] {
    const warnings: string[] = []
    if (this.#withoutKey > 0) {
      const records = counted(this.#withoutKey, 'record')
      warnings.push(`The latest values of ${this.topic} omit ${records} without a key`)
    }
    let spread = 0
    for (const { rival } of this.#byKey.values()) if (rival !== undefined) spread++
    if (spread > 0) {
      warnings.push(
        `${this.topic} has ${counted(spread, 'key')} in more than one partition. The timestamps decide which value is the latest`,
      )
    }
    return warnings
  }

  #admit(key: Buffer): void {
    this.#keyBytes += key.length
    if (this.#byKey.size < this.maxKeys && this.#keyBytes <= MAX_KEY_BYTES) return
    throw new KafkaError(
      ErrorCode.MESSAGE_TOO_LARGE,
      `Cannot find the latest values of ${this.topic}: its keys exceed the limit of ${this.maxKeys} keys or ${MAX_KEY_BYTES / 2 ** 20} MiB. ${this.advice}`,
    )
  }
}
