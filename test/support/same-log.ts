import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { EntryBatch } from '../../src/raft/core/messages.ts'
import { entryBatches } from '../../src/raft/records.ts'
import { until } from './until.ts'

/**
 * Reads a log from a data directory. A metadata log may start after a fetched snapshot, and samsa creates the
 * directory of a log only with its first batch.
 */
function logIn(dataDirectory: string, partition: string): EntryBatch[] {
  const directory = join(dataDirectory, partition)
  if (!existsSync(directory)) return []
  const segments = readdirSync(directory).filter((name) => name.endsWith('.log'))
  return segments.sort().flatMap((name) => entryBatches(readFileSync(join(directory, name))))
}

/**
 * Waits until all data directories have the same log, up to the first directory's current end offset, or a
 * later one if another log starts beyond it because of a snapshot. By then, records that only a former leader
 * had are truncated.
 * @returns the number of batches compared; 0 if the first log is empty
 */
export async function sameLog(
  dataDirectories: readonly string[],
  partition = '__cluster_metadata-0',
): Promise<number> {
  let endOffset = 0
  const { batches } = await until(() => {
    const logs = dataDirectories.map((directory) => logIn(directory, partition))
    const first = logs[0]!
    if (first.length === 0) return { batches: 0 }
    const startOffset = Math.max(
      ...logs.map((log) => log[0]?.baseOffset ?? Number.POSITIVE_INFINITY),
    )
    if (endOffset <= startOffset) endOffset = first.at(-1)!.endOffset
    if (endOffset <= startOffset) return undefined
    const common = logs.map((log) =>
      log.filter((batch) => batch.baseOffset >= startOffset && batch.endOffset <= endOffset),
    )
    const texts = common.map((log) => Buffer.concat(log.map(({ bytes }) => bytes)).toString('hex'))
    return texts.every((text) => text === texts[0]) ? { batches: common[0]!.length } : undefined
  }, `all replicas of ${partition} to match`)
  return batches
}
