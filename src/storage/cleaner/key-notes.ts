import type { Job } from '../../env/threads/executor.ts'
import { baseOffset, batchAt, batchesOf, lastOffset } from '../../protocol/records/batch.ts'
import { RecordCursor, type RecordOutline } from '../../protocol/records/record-scan.ts'
import { type Key, scanKeys } from './key-hash.ts'
import { OffsetMap } from './offset-map.ts'

interface KeysToNote {
  /** Complete batches. */
  readonly batches: Buffer
  /** One entry per batch: 0 to ignore its keys. */
  readonly counts: Uint8Array
  /** The shared memory of an {@link OffsetMap}, which the job modifies. */
  readonly table: Uint8Array
  readonly size: number
  readonly maxSize: number
  /** Records before this offset are ignored. */
  readonly firstOffset: number
}

/** The state of the offset map after a job. */
export interface KeysNoted {
  readonly size: number
  readonly isFull: boolean
  /** The map covers all records up to this offset; -1 if none. */
  readonly latestOffset: number
}

/** Adds a record of the batch at the offset `base` to the map. Returns false if the map is full. */
type NoteKey = (base: number, record: RecordOutline, key: Key) => boolean

/** Records the last offset of each key in the offset map. */
export const noteKeys: Job<KeysToNote, KeysNoted> = {
  name: 'noteKeys',
  run: async ({ batches, counts, table, size, maxSize, firstOffset }) => {
    const map = new OffsetMap(table, firstOffset, size)
    let latestOffset = -1
    const result = (isFull: boolean): KeysNoted => ({ size: map.flush(), isFull, latestOffset })
    const note: NoteKey = (base, record, key) => {
      const { offsetDelta, keyStart, keySize } = record
      const offset = base + offsetDelta
      if (offset < firstOffset) return true
      if (keySize < 0) map.outdate(offset)
      else if (map.holds(maxSize)) return false
      else {
        map.put(key, offset, keyStart, keyStart + keySize)
        latestOffset = offset
      }
      return true
    }
    let index = 0
    for (const at of batchesOf(batches)) {
      const base = baseOffset(batches, at)
      if (!map.reaches(lastOffset(batches, at))) {
        // A large gap may precede this batch. The next cleaning must start after it.
        latestOffset = base - 1
        return result(true)
      }
      const isIgnored = counts[index] === 0
      index++
      if (!isIgnored) {
        const cursor = RecordCursor.open(batches, at)
        const hasCapacity = cursor
          ? noteFromCursor(cursor, base, note)
          : await noteFromStream(batchAt(batches, at), base, note)
        if (!hasCapacity) return result(true)
      }
      latestOffset = lastOffset(batches, at)
    }
    return result(false)
  },
}

/** Adds the keys of a batch whose records are in memory. Returns false if the map is full. */
function noteFromCursor(cursor: RecordCursor, base: number, note: NoteKey): boolean {
  while (cursor.next()) {
    if (!note(base, cursor.record, cursor.content)) return false
  }
  return true
}

/** Adds the keys of a batch that is decompressed in chunks. Returns false if the map is full. */
async function noteFromStream(batch: Buffer, base: number, note: NoteKey): Promise<boolean> {
  for await (const [record, key] of scanKeys(batch)) {
    if (!note(base, record, key)) return false
  }
  return true
}
