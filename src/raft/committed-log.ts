import { isPromise } from '../util/is-promise.ts'
import type { Effect } from './core/effects.ts'
import { RaftFault } from './core/follower.ts'
import type { CommittedRun } from './listeners.ts'
import { committedBatch, encodeEntries, entryBatches } from './records.ts'
import type { Done, RaftLog } from './storage.ts'

/** Maximum number of bytes per read for a listener. Larger reads of small batches grow the heap. */
const READ_BYTES = 16 * 1024

/**
 * Supplies committed batches to listeners. The leader's own appends are cached until they commit,
 * so that they need not be read back.
 */
export class CommittedLog {
  /** By base offset, in order. */
  readonly #recent = new Map<number, CommittedRun>()
  private readonly log: RaftLog

  constructor(log: RaftLog) {
    this.log = log
  }

  append(effect: Effect & { type: 'append' }, appendTimestamp: number, done: Done): void {
    const { entries, epoch, baseOffset, endOffset } = effect
    if (entries.kind === 'fetched') {
      this.log.appendFetched(Buffer.concat(entries.batches.map(({ bytes }) => bytes)), done)
      return
    }
    const data = entries.kind === 'data' ? entries.records : undefined
    this.#recent.set(baseOffset, {
      batches: data ? [{ baseOffset, epoch, appendTimestamp, records: data }] : [],
      endOffset,
    })
    const position = { baseOffset, epoch, timestampMs: appendTimestamp }
    this.log.append(encodeEntries(entries, position), epoch, done)
  }

  /** Reads at least one batch from `offset`, up to at most the high watermark. */
  read(offset: number, highWatermark: number): CommittedRun | Promise<CommittedRun> {
    const recent = this.#recent.get(offset)
    if (recent && recent.endOffset <= highWatermark) return recent
    const bytes = this.log.read(offset, READ_BYTES, highWatermark)
    return isPromise(bytes) ? bytes.then((b) => runOf(b, offset)) : runOf(bytes, offset)
  }

  /** Evicts the batches before `offset`, which all listeners have been offered. */
  evictBefore(offset: number): void {
    for (const baseOffset of this.#recent.keys()) {
      if (baseOffset >= offset) return
      this.#recent.delete(baseOffset)
    }
  }

  /** Empties the cache after loss of leadership, since uncommitted batches may be truncated. */
  clear(): void {
    this.#recent.clear()
  }
}

function runOf(bytes: Buffer, offset: number): CommittedRun {
  const batches = entryBatches(bytes)
  const last = batches.at(-1)
  if (!last) throw new RaftFault(`no readable batch in the metadata log at offset ${offset}`)
  const data = batches.map(committedBatch).filter((batch) => batch !== undefined)
  return { batches: data, endOffset: last.endOffset }
}
