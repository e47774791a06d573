import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  baseOffset,
  nextOffset,
  partitionLeaderEpoch,
  producerId,
  recordsOf,
} from '../../../src/protocol/records/index.ts'
import { splitBatches } from './clients.ts'

/**
 * Compares the files of a partition's stopped replicas. Each replica applies retention and compaction
 * independently, so the comparison covers the offsets that they have in common.
 *
 * @returns the number of batches, or of records if `isCompacted`, that were compared
 */
export function compareReplicas(directories: readonly string[], isCompacted: boolean): number {
  const logs = directories.map(readLog)
  const endOffsets = logs.map((log) => nextOffset(log.at(-1)!, 0))
  assert.equal(new Set(endOffsets).size, 1, `${directories} end at ${endOffsets}`)
  if (isCompacted) return compareRecords(directories, logs)
  const startOffset = Math.max(...logs.map((log) => baseOffset(log[0]!, 0)))
  const common = logs.map((log) => log.filter((batch) => baseOffset(batch, 0) >= startOffset))
  const expected = Buffer.concat(common[0]!)
  for (const [index, log] of common.entries()) {
    assert(
      expected.equals(Buffer.concat(log)),
      `${directories[index]} differs from ${directories[0]}`,
    )
  }
  return common[0]!.length
}

function compareRecords(directories: readonly string[], logs: readonly Buffer[][]): number {
  const seen = new Map<number, unknown>()
  const compared = new Set<number>()
  for (const [index, log] of logs.entries()) {
    for (const batch of log) {
      for (const { offset, timestamp, key, value } of recordsOf(batch, 0)) {
        const content = [
          partitionLeaderEpoch(batch, 0),
          producerId(batch, 0),
          timestamp,
          key,
          value,
        ]
        if (seen.has(offset)) compared.add(offset)
        else seen.set(offset, content)
        assert.deepEqual(content, seen.get(offset), `${directories[index]} differs at ${offset}`)
      }
    }
  }
  return compared.size
}

/** Reads all batches of a replica and verifies its leader epoch checkpoint against them. */
function readLog(directory: string): Buffer[] {
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log'))
  const log = segments.sort().flatMap((name) => splitBatches(readFileSync(join(directory, name))))
  const checkpoint = readFileSync(join(directory, 'leader-epoch-checkpoint'), 'utf8')
  const entries = [...checkpoint.matchAll(/^(\d+) (\d+)$/gm)].map(([, epoch, startOffset]) => ({
    epoch: Number(epoch),
    startOffset: Number(startOffset),
  }))
  for (const batch of log) {
    const offset = baseOffset(batch, 0)
    // The checkpoint starts at the log start offset, which can be inside the first segment.
    if (offset < entries[0]!.startOffset) continue
    assert.equal(
      entries.findLast(({ startOffset }) => startOffset <= offset)!.epoch,
      partitionLeaderEpoch(batch, 0),
      `The leader epoch checkpoint of ${directory} is wrong at offset ${offset}`,
    )
  }
  return log
}
