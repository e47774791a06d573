import type { Logger } from '../../env/logger.ts'
import type { Log } from '../../storage/log/log.ts'
import { samsaCommand, shellQuote } from '../../util/shell-quote.ts'
import { isInternalTopic } from '../internal-topic.ts'
import type { Partition } from '../partition.ts'
import type { ElectionHistory } from './election-history.ts'
import { hasOtherLastBatch } from './last-batch-check.ts'

/** A leader that has copied a compacted log lacks the epochs of the removed records, which looks like a divergence. */
const COMPACTION_NOTE =
  'Compaction may have replaced them with newer values, so read them with samsa decode before you restore any.'

export interface TruncationGuardOptions {
  readonly elections: ElectionHistory
  readonly logger: Logger
  /** Whether the logs are in memory, where an operator could neither read nor delete a stray log. */
  readonly isInMemory: boolean
}

/**
 * Truncates a follower's log. Records that may have been acknowledged with `acks=all` are first copied to a
 * stray log, because this replica may have their last copy.
 */
export class TruncationGuard {
  /** The last copy of each log. Later records at those offsets came from the same leader. */
  readonly #copies = new WeakMap<
    Log,
    { readonly leaderEpoch: number; readonly firstOffset: number }
  >()

  /** The logs that have been in sync, or compared with a leader's, since this process opened them. */
  readonly #compared = new WeakSet<Log>()
  private readonly options: TruncationGuardOptions

  constructor(options: TruncationGuardOptions) {
    this.options = options
  }

  /** Returns whether a follower must first fetch its own last batch, for {@link compareLastBatch}. */
  needsComparison({ log }: Partition): boolean {
    if (this.options.isInMemory || this.#compared.has(log)) return false
    return log.logStartOffset < log.logEndOffset && log.logEndOffset === log.nextOffset
  }

  markCompared({ log }: Partition): void {
    this.#compared.add(log)
  }

  /**
   * Removes the last leader epoch's records if the leader has others with the same epoch.
   *
   * @param fetched the leader's batches from the follower's {@link Log.lastBatchOffset} on
   */
  async compareLastBatch(partition: Partition, fetched: Buffer | null): Promise<void> {
    const { log, leaderEpoch } = partition
    const differs = fetched !== null && (await hasOtherLastBatch(log, fetched))
    if (partition.leaderEpoch !== leaderEpoch || partition.log !== log) return
    if (!differs) return this.markCompared(partition)
    const epoch = log.epochForOffset(log.logEndOffset - 1) ?? 0
    const offset = Math.max(log.logStartOffset, log.endOffsetForEpoch(epoch - 1).endOffset)
    await partition.truncateLog((_, done) => {
      this.#setAside(partition, log, offset)
      log.truncateTo(offset, done)
    })
  }

  /** Removes the records from `offset` on, which the leader does not have. */
  truncateTo(partition: Partition, offset: number): Promise<void> {
    return partition.truncateLog((log, done) => {
      const from = Math.max(offset, log.logStartOffset)
      if (this.#mayLoseCommitted(partition, from)) this.#setAside(partition, log, from)
      log.truncateTo(offset, done)
    })
  }

  #mayLoseCommitted(partition: Partition, from: number): boolean {
    const { log } = partition
    // The high watermark can only prove a commit. It lags, especially after a crash.
    return from < log.highWatermark || !this.#isLeaderTrusted(partition, from)
  }

  /** Returns whether the leader must have received the record at `offset` if that was ever committed. */
  #isLeaderTrusted({ log, image }: Partition, offset: number): boolean {
    const epoch = log.epochForOffset(offset) ?? -1
    // A later epoch than the current one shows that the controllers have lost metadata.
    return epoch >= this.options.elections.firstTrustedEpoch(image) && epoch <= image.leaderEpoch
  }

  /**
   * Starts the copy. A truncation that follows waits for it, and fails if it does.
   *
   * @throws Error if the disk has no space for the copy
   */
  #setAside(
    { name, leader, leaderEpoch, settings }: Partition,
    log: Log,
    firstOffset: number,
  ): void {
    const { logger, isInMemory } = this.options
    const lastOffset = log.nextOffset - 1
    if (lastOffset < firstOffset) return
    // A leader with a damaged epoch checkpoint can cause endless truncations, which must not fill the disk.
    const copy = this.#copies.get(log)
    if (copy?.leaderEpoch === leaderEpoch && copy.firstOffset <= firstOffset) return
    const fields = { partition: name, firstOffset, lastOffset }
    const problem =
      `The leader of ${name}, broker ${leader}, lacks this replica's records at offsets ` +
      `${firstOffset} to ${lastOffset}, which may have been acknowledged.`
    if (isInMemory || settings.allowsUncleanElection) {
      const reason = isInMemory ? 'the log is in memory' : 'unclean.leader.election.enable is true'
      logger.warn(fields, `${problem} Discarding them, because ${reason}`)
    } else {
      log.copyToStrayLog(firstOffset, (strayLog, bytes) => {
        const sentences = [
          problem,
          ...(log.config.compact ? [COMPACTION_NOTE] : []),
          `They are kept in a stray log of ${bytes} bytes. To remove it, delete its directory.`,
          describeRecovery(log.topic, strayLog),
        ]
        logger.error({ ...fields, strayLog, bytes }, sentences.join(' '))
      })
    }
    this.#copies.set(log, { leaderEpoch, firstOffset })
  }
}

function describeRecovery(topic: string, path: string): string {
  if (isInternalTopic(topic)) {
    return `Clients cannot produce to this topic. To read the records, run: samsa decode ${shellQuote(path)}`
  }
  return (
    'An import may create duplicates, because producers retry the records that a crash left unacknowledged. ' +
    'Other replicas may report the same records. To append them to the topic again, run once: ' +
    `samsa decode --export ${shellQuote(path)} | ${samsaCommand('import', [topic, '-'], ['--bootstrap HOST:PORT'])}`
  )
}
