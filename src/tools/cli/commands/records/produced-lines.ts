import { crc32c } from '../../../../protocol/records/crc32c.ts'
import { addToMessage, withAdvice } from '../../../../util/error-message.ts'
import { unknownPartitionError } from '../../../cluster-client/cluster-client.ts'
import { addFailureReport } from '../../../record-io/write/failure-report.ts'
import { resumeCommand } from '../../../record-io/write/import-command.ts'
import { LateBatches } from '../../../record-io/write/late-batches.ts'
import { PackedRecords } from '../../../record-io/write/packed-records.ts'
import type { QueuedBatch } from '../../../record-io/write/partition-queue.ts'
import { Partitioner, type PartitionRows, roundsOf } from '../../../record-io/write/partitioning.ts'
import {
  joinToken,
  splitToken,
  unconfirmedRows,
  unconfirmedText,
} from '../../../record-io/write/unconfirmed-rows.ts'
import { Attempt } from '../../../record-io/write/used-token.ts'
import { LineBlock } from '../../terminal/input-lines.ts'
import { type LineToken, parseLineToken, stepText, tokenText } from './line-token.ts'
import type { LineWindow } from './line-windows.ts'

/** The lines of its input that `samsa produce` has written. Their numbers are zero-based. */
export class ProducedLines {
  /** The number of acknowledged records, without those of earlier attempts. */
  count = 0
  /** The start of the id of the topic that has the written lines. */
  topicId: string | undefined
  readonly late: LateBatches
  readonly attempt: Attempt
  /** The number of leading lines that are all written, and their checksum. */
  #prefix = 0
  #prefixChecksum = 0
  /** For each partition that has later lines, the number of the line after its last one. */
  #ahead = new Map<number, number>()
  /** The partition count for which {@link #ahead} is valid. */
  #partitions = 0
  /** The lines after the prefix, while they are written. */
  #window: LineWindow | undefined
  /** The digest of the resume token, until it has been compared. */
  #expectedDigest: number | undefined
  /** The last written line, by partition. */
  readonly #last = new Map<number, number>()
  private readonly topic: string
  private readonly partition: number | undefined
  readonly unit: 'line' | 'value'

  /**
   * @param partition that of all records, if the user has chosen it
   * @param token the progress of an earlier attempt, from `settleToken`
   * @throws UsageError
   */
  constructor(
    topic: string,
    partition: number | undefined,
    unit: 'line' | 'value',
    token: string | undefined,
  ) {
    this.topic = topic
    this.partition = partition
    this.unit = unit
    const { attempt, late } = splitToken(token ?? '')
    this.attempt = new Attempt(attempt)
    this.late = new LateBatches(late)
    if (token === undefined) return
    const { prefix, ahead, partitions, topicId, digest } = parseLineToken(token)
    this.#prefix = prefix
    this.#ahead = ahead
    this.#partitions = partitions
    this.topicId = topicId
    this.#expectedDigest = digest
  }

  /**
   * Adds the written lines to an error that has occurred between two windows.
   *
   * @param isRepeatable whether the user can pass the same input again
   */
  addSummaryTo(error: Error, isRepeatable: boolean): void {
    const count = this.#prefix
    if (this.#ahead.size > 0) {
      addToMessage(error, '; nothing more was produced, so the resume token is still valid')
    } else if (count === 0) {
      addToMessage(error, '; nothing was produced')
    } else {
      addToMessage(error, `; lines 1 to ${count} were produced`)
      if (isRepeatable) withAdvice(error, `To skip them in the next attempt, add --resume ${count}`)
    }
  }

  /**
   * Reads the lines that the resume token covers.
   *
   * @returns those after its prefix, and the rest of the block in which they end
   * @throws Error if the token belongs to another input
   */
  async skip(input: AsyncIterator<LineBlock>): Promise<[open: LineBlock, rest: LineBlock]> {
    const end = this.#ahead.values().reduce((max, line) => Math.max(max, line), this.#prefix)
    const open: LineBlock[] = []
    let rest = LineBlock.of([], 0)
    while (rest.first < end) {
      const { done, value } = await input.next()
      if (done) throw otherInputError('it is for a longer input')
      const [covered, later] = value.splitAt(Math.min(value.count, end - value.first))
      const [written, partial] = covered.splitAt(
        Math.min(covered.count, Math.max(0, this.#prefix - value.first)),
      )
      this.#addToChecksum(written)
      if (partial.count > 0) open.push(partial)
      rest = later
    }
    if (this.#ahead.size === 0) this.#requireSameLines()
    return [LineBlock.of([], this.#prefix).concat(open), rest]
  }

  /**
   * Starts a window, and returns its unwritten records.
   *
   * @throws Error if the resume token does not fit, KafkaError if the topic lacks the chosen partition
   */
  rounds(window: LineWindow, partitions: number): Iterable<PartitionRows[]> {
    const { partition, topic } = this
    const { records } = window
    const isResumed = this.#ahead.size > 0
    if (isResumed && this.#partitions !== partitions) {
      throw new TypeError(
        `the resume token requires the target ${topic} with ${this.#partitions} partitions`,
      )
    }
    if (partition !== undefined && partition >= partitions)
      throw unknownPartitionError(topic, partition)
    for (let row = 0; row < records.count; row++) {
      const chosen = partition ?? records.partitionByKey(row, partitions)
      records.setPartition(row, chosen ?? records.positionOf(row) % partitions)
    }
    this.#partitions = partitions
    this.#window = window
    this.#requireSameLines()
    const all = records.rows()
    const rows = isResumed ? all.filter((row) => !this.#isWritten(row)) : all
    const partitioner = new Partitioner(partitions)
    return roundsOf(records, rows, partition === undefined ? partitions : 1).map((round) =>
      partitioner.divide(records, round),
    )
  }

  #isWritten(row: number): boolean {
    const { records } = this.#window!
    return records.positionOf(row) < (this.#ahead.get(records.partitionOf(row)!) ?? 0)
  }

  /** Counts an acknowledged batch. */
  add(batch: PartitionRows): void {
    const line = lastLineOf(batch)
    this.#ahead.set(batch.partition, line + 1)
    this.#last.set(batch.partition, line)
    this.count += batch.rows.length
  }

  /** Marks the lines of a window as done. */
  finish({ blocks }: LineWindow): void {
    for (const block of blocks) {
      this.#addToChecksum(block)
      this.#prefix += block.count
    }
    this.#ahead.clear()
    this.#window = undefined
  }

  /** Adds the progress to an error, unless certainly nothing was written. */
  addTo(error: Error, batches: readonly (readonly QueuedBatch[])[] = []): void {
    const late = this.late.open
    if (this.count + batches.length + late.length === 0) return
    const { topic } = this
    const place = (line: number): string => `${this.unit} ${line + 1}`
    const lines = this.#lines()
    const unconfirmed = batches.map((own) =>
      unconfirmedRows(topic, own, {
        placeOf: ({ records }, row) => place(records.positionOf(row)),
        stepOf: (batch) =>
          stepText(batch.partition, lastLineOf(batch) + 1, digestOf(0, lines, batch)),
      }),
    )
    unconfirmed.push(...late)
    const base = tokenText(this.#token(), unconfirmed.length > 0)
    addFailureReport(error, {
      amount: `${this.count} of the`,
      written: [...this.#last].map(
        ([partition, line]) => `${topic}-${partition} up to ${place(line)}`,
      ),
      resume: resumeCommand(
        joinToken({ base, attempt: this.attempt.producerId, unconfirmed, steps: [] }),
      ),
      unconfirmed: unconfirmedText(unconfirmed),
    })
  }

  #addToChecksum(block: LineBlock): void {
    this.#prefixChecksum = checksumWith(this.#prefixChecksum, block)
  }

  #requireSameLines(): void {
    const expected = this.#expectedDigest
    this.#expectedDigest = undefined
    if (expected === undefined) return
    const token = this.#token(this.#prefix)
    if (expected === token.digest) return
    const base = tokenText({ ...token, digest: undefined })
    const attempt = this.attempt.producerId
    throw withAdvice(
      otherInputError('the lines that it skips have changed'),
      `To skip those lines anyway, ${resumeCommand(joinToken({ base, attempt, unconfirmed: [], steps: [] }))}`,
    )
  }

  /** Returns the lines of the window. */
  #lines(): LineBlock {
    return LineBlock.of([], this.#prefix).concat(this.#window?.blocks ?? [])
  }

  /** Returns the number of the first line that has not been written. */
  #firstOpenLine(): number {
    if (this.#window === undefined) return this.#prefix
    const { records } = this.#window
    const row = records.rows().find((each) => !this.#isWritten(each))
    return row === undefined ? this.#prefix : records.positionOf(row)
  }

  /** Its digest covers only the written lines, so that the user can correct the others. */
  #token(prefix = this.#firstOpenLine()): LineToken {
    const lines = this.#lines()
    let digest = checksumWith(this.#prefixChecksum, lines.splitAt(prefix - this.#prefix)[0])
    const ahead = new Map<number, number>()
    const records = this.#window?.records ?? new PackedRecords()
    const later = records.rows().filter((row) => records.positionOf(row) >= prefix)
    const rows = later.filter((row) => this.#isWritten(row))
    digest = digestOf(digest, lines, { records, rows })
    // A partition without an open line gets the last position of all, so that neighbours can share an entry.
    const end = rows.length === 0 ? prefix : records.positionOf(rows.at(-1)!) + 1
    for (const row of rows) ahead.set(records.partitionOf(row)!, end)
    for (const row of later) {
      const [partition, line] = [records.partitionOf(row)!, records.positionOf(row)]
      if (!this.#isWritten(row) && line < (ahead.get(partition) ?? 0)) ahead.set(partition, line)
    }
    return { prefix, ahead, partitions: this.#partitions, topicId: this.topicId, digest }
  }
}

const lastLineOf = ({ records, rows }: PartitionRows): number => records.positionOf(rows.at(-1)!)

const checksumWith = (checksum: number, { bytes }: LineBlock): number =>
  bytes.length === 0 ? checksum : crc32c(bytes, 0, bytes.length, checksum)

/** Adds the lines of some rows to a digest. */
function digestOf(
  digest: number,
  lines: LineBlock,
  { records, rows }: Pick<PartitionRows, 'records' | 'rows'>,
): number {
  let sum = digest
  for (const row of rows) {
    const line = records.positionOf(row)
    sum = (sum + hashOf(line, lines.lineAt(line - lines.first))) >>> 0
  }
  return sum
}

/** Depends on the line's number too, so that a sum of hashes changes if lines are reordered. */
function hashOf(number: number, text: Buffer): number {
  const mixed = Math.imul(crc32c(text) ^ Math.imul(number + 1, 0x9e3779b1), 0x85ebca6b)
  return (mixed ^ (mixed >>> 15)) >>> 0
}

const otherInputError = (reason: string): Error =>
  new Error(
    `the resume token belongs to another input, because ${reason}; nothing was produced. Pass the same input from its start, or omit --resume if this input has only new lines`,
  )
