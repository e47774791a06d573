import { completed } from '../util/completed.ts'
import type { OffsetAndEpoch } from './client.ts'
import type { EntryBatch } from './core/messages.ts'
import { entryBatches, readControlState } from './records.ts'
import type { RaftLog, SnapshotStore } from './storage.ts'
import { VoterHistory } from './voter-history.ts'

/** Maximum number of bytes per read. Larger reads of small batches grow the heap. */
const SCAN_BYTES = 16 * 1024

/**
 * Reconciles the log with the snapshots after a shutdown or crash, as Kafka does when it opens a
 * `KafkaRaftLog`. Then syncs the log, since a crashed process may have left unflushed writes.
 *
 * @returns the voter history from the latest snapshot and the log after it
 * @throws Error if the log starts after every snapshot, which leaves an unrecoverable gap
 */
export async function recoverLog(log: RaftLog, snapshots: SnapshotStore): Promise<VoterHistory> {
  const ids = snapshots.list()
  const latest = ids.at(-1)
  if (latest && !(await matchesSnapshot(log, latest))) {
    // The snapshot was fetched from a leader, and the log had not yet been reset for it.
    await completed((done) => log.truncateFullyAndStartAt(latest.offset, done))
  }
  const knowsEpochs = (): boolean => log.endOffset === log.startOffset || log.epochs().length > 0
  if (log.startOffset === 0 && !latest) {
    // As in Kafka, the log counts as complete even if its first batch is not at offset 0.
    if (!knowsEpochs()) await rebuildEpochs(log)
  } else if (log.startOffset > 0 || !knowsEpochs()) {
    // Only whole segments are deleted, so the log may start before its base snapshot.
    const starts = ids.filter(({ offset }) => offset >= log.startOffset)
    if (starts.length === 0) {
      throw new Error(`the metadata log begins at ${log.startOffset}, and no snapshot precedes it`)
    }
    for (const { offset } of starts) {
      log.updateHighWatermark(offset)
      log.advanceStart(offset)
      // A crash can leave a snapshot whose leader epochs were already deleted.
      if (knowsEpochs()) break
    }
  }
  for (const id of ids) if (id.offset < log.startOffset) snapshots.remove(id)
  const snapshot = latest ? snapshots.read(latest, 0, Number.MAX_SAFE_INTEGER) : Buffer.alloc(0)
  const history = new VoterHistory(readControlState(entryBatches(snapshot)))
  const from = Math.max(latest?.offset ?? 0, log.startOffset)
  const end = await scan(log, from, (batch) => history.append(batch))
  // A segment may have reached the disk while the end of the previous one did not.
  if (end < log.endOffset) await completed((done) => log.truncateTo(end, done))
  await completed((done) => log.sync(done))
  return history
}

async function rebuildEpochs(log: RaftLog): Promise<void> {
  let startOffset = 0
  let last = -1
  await scan(log, 0, ({ epoch, endOffset }) => {
    if (epoch > last) log.assignEpoch({ epoch, startOffset })
    last = epoch
    startOffset = endOffset
  })
}

/** @returns the offset up to which the batches are contiguous */
async function scan(
  log: RaftLog,
  from: number,
  visit: (batch: EntryBatch) => void,
): Promise<number> {
  let offset = from
  while (offset < log.endOffset) {
    const before = offset
    for (const batch of entryBatches(await log.read(offset, SCAN_BYTES, log.endOffset))) {
      if (batch.baseOffset > offset && offset > 0) break
      visit(batch)
      offset = batch.endOffset
    }
    if (offset === before) break
  }
  return offset
}

/** Checks whether the log continues from the snapshot or contains its last record. */
async function matchesSnapshot(log: RaftLog, { offset, epoch }: OffsetAndEpoch): Promise<boolean> {
  if (offset > log.endOffset) return false
  if (offset <= log.startOffset) return true
  // Read the batch, because the leader epoch cache may already start at the snapshot.
  const [batch] = entryBatches(await log.read(offset - 1, 1, offset))
  return batch?.endOffset === offset && batch.epoch === epoch
}
