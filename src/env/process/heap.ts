import { totalmem } from 'node:os'
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8'

export { deserialize, serialize } from 'node:v8'

export const heapLimitBytes = (): number => getHeapStatistics().heap_size_limit

/** The largest part of the heap limit that V8 reserves for short-lived objects. */
const YOUNG_BYTES = (Number.parseInt(process.versions.node, 10) <= 22 ? 48 : 192) * 2 ** 20
/** With less memory than this, V8 reduces that part at least in proportion. */
const FULL_YOUNG_MEMORY_BYTES = 2 * 2 ** 30
/** V8 aborts the process if its collections cannot reduce the long-lived objects below this share. */
const MAX_OLD_SHARE = 0.8

/** Tests whether retaining more objects could abort the process. */
export function isHeapNearlyFull(): boolean {
  const limit = heapLimitBytes()
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY)
  const youngBytes = YOUNG_BYTES * Math.min(1, memoryBytes / FULL_YOUNG_MEMORY_BYTES)
  let usedBytes = 0
  for (const { space_name: name, space_used_size: bytes } of getHeapSpaceStatistics()) {
    if (!name.startsWith('new_')) usedBytes += bytes
  }
  return usedBytes > MAX_OLD_SHARE * Math.max(limit - youngBytes, limit / 4)
}
