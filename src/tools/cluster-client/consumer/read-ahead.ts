import { ErrorCode } from '../../../protocol/errors.ts'
import type { FetchedPartition, FetchPosition, Isolation } from './fetch.ts'
import { FetchedRecords, type OffsetRange } from './fetched-records.ts'
import { firstBatchBytes, type Leaders, tryFetchShared } from './shared-fetch.ts'

/** The maximum number of ranges whose starts are fetched together, and the size of each start. */
export const READ_AHEAD_RANGES = 256
const START_BYTES = 64 * 1024
/** The caller may stop early. The ranges of one step therefore have about this number of offsets, or a multiple of those read. */
export const MIN_STEP_OFFSETS = 1000
const STEP_GROWTH = 4

const keyOf = ({ partition, from, to }: OffsetRange): string => `${partition}:${from}-${to}`

/** Fetches the starts of the ranges that are read next, so that a small partition needs no round trip of its own. */
export class ReadAhead {
  /** The ranges that have not been requested, by key and in the order of their reads. */
  readonly #waiting: Map<string, OffsetRange>
  #takenOffsets = 0
  readonly #requested = new Map<string, Promise<FetchedPartition[]>>()
  private readonly brokers: Leaders
  private readonly topicId: string
  private readonly isolation: Isolation

  constructor(
    brokers: Leaders,
    topicId: string,
    isolation: Isolation,
    ranges: readonly OffsetRange[],
  ) {
    this.brokers = brokers
    this.topicId = topicId
    this.isolation = isolation
    // The first range may have all records that the caller needs.
    const later = ranges.filter(({ from, to }) => from < to).slice(1)
    this.#waiting = new Map(later.map((each) => [keyOf(each), each]))
  }

  /** Returns the first responses for a range, if any, in the order in which a scan needs them. @throws KafkaError */
  async take(range: OffsetRange): Promise<FetchedPartition[]> {
    const key = keyOf(range)
    if (this.#waiting.has(key)) this.#requestNext()
    this.#takenOffsets += range.to - range.from
    const responses = this.#requested.get(key)
    this.#requested.delete(key)
    return responses ?? []
  }

  #requestNext(): void {
    let offsets = Math.max(MIN_STEP_OFFSETS, STEP_GROWTH * this.#takenOffsets)
    for (const [key, range] of [...this.#waiting].slice(0, READ_AHEAD_RANGES)) {
      if (offsets <= 0) return
      offsets -= range.to - range.from
      const responses = this.#fetchStart(range)
      this.#waiting.delete(key)
      this.#requested.set(key, responses)
      // The cluster may have recovered when the read reaches this range.
      responses.catch(() => this.#requested.delete(key))
    }
  }

  /** Needs a response for each segment. */
  async #fetchStart({ topic, partition, from, to }: OffsetRange): Promise<FetchedPartition[]> {
    const { brokers, topicId, isolation } = this
    const responses: FetchedPartition[] = []
    let position: FetchPosition = { topic, topicId, partition, offset: from }
    let maxBytes = START_BYTES
    while (position.offset < to && maxBytes > 0) {
      const { fetched } = await tryFetchShared(brokers, position, { isolation, maxBytes })
      if (fetched === undefined) break
      if (fetched.errorCode !== ErrorCode.NONE) return [...responses, fetched]
      if (firstBatchBytes(fetched) === 0) break
      responses.push(fetched)
      const next = positionAfter(position, fetched, to)
      if (next === undefined) break
      position = next
      maxBytes -= fetched.records!.length
    }
    return responses
  }
}

/** Returns where a scan continues after a response. It is undefined for damaged records, which the scan reports. */
function positionAfter(
  position: FetchPosition,
  fetched: FetchedPartition,
  endOffset: number,
): FetchPosition | undefined {
  const records = new FetchedRecords(position, fetched, undefined, endOffset)
  try {
    Array.from(records.batches())
  } catch {
    return undefined
  }
  return { ...position, offset: records.nextOffset, lastEpoch: records.leaderEpoch }
}
