import { crc32c } from '../../../../protocol/records/crc32c.ts'
import { addToMessage, withAdvice } from '../../../../util/error-message.ts'
import { addFailureReport, isRejection } from '../../../record-io/write/failure-report.ts'
import { resumeCommand } from '../../../record-io/write/import-command.ts'
import { Partitioner, type PartitionRows, roundsOf } from '../../../record-io/write/topic-writer.ts'
import { UsageError } from '../../parsing/usage.ts'
import { LineBlock } from '../../terminal/input-lines.ts'
import type { LineWindow } from './line-windows.ts'

/**
 * The number of leading lines; the end and the partition count of the next round, with its {@link Position}; the
 * topic's id; and the digest of the written lines. Without the digest, the lines are not compared.
 */
const TOKEN =
  /^(\d{1,15})(?:\.(\d{1,15})-(\d{1,10})-(\d{1,10})-(\d{1,15}))?(?:\+([\w-]+))?(?::([0-9a-f]{1,8}))?$/

/** The partitions of a round are written in ascending order. This one has been written up to a line, exclusively. */
interface Position {
  readonly partition: number
  readonly line: number
}

/** A round that is partly written. */
interface OpenRound {
  /** The number after that of its last line. */
  readonly end: number
  readonly partitions: number
  position: Position
}

/** The lines and rows of a window that are written together. */
interface Round extends LineWindow {
  readonly rows: readonly number[]
}

/** Removes the lines before a number from some blocks, and returns them. */
function takeLines(blocks: LineBlock[], end: number): LineBlock[] {
  const taken = blocks.splice(
    0,
    blocks.findIndex(({ first, count }) => first + count > end),
  )
  const [last, rest] = blocks[0]!.splitAt(end - blocks[0]!.first)
  blocks[0] = rest
  return [...taken, last]
}

const isBefore = (partition: number, line: number, position: Position): boolean =>
  partition < position.partition || (partition === position.partition && line < position.line)

const positionAfter = ({ partition, records, rows }: PartitionRows): Position => ({
  partition,
  line: records.positionOf(rows.at(-1)!) + 1,
})

/** The lines of its input that `samsa produce` has written. Their numbers are zero-based. */
export class ProducedLines {
  /** The number of acknowledged records, without those of earlier attempts. */
  count = 0
  /** The start of the id of the topic that has the written lines. */
  topicId: string | undefined
  /** The number of leading lines that are all written, and their checksum. */
  #prefix = 0
  #prefixChecksum = 0
  #open: OpenRound | undefined
  /** The lines and records of the open round, once they have been read. */
  #round: Round | undefined
  /** The digest of the resume token, until it has been compared. */
  #expectedDigest: number | undefined
  /** The last written line, by partition. */
  readonly #last = new Map<number, number>()
  #inFlight: PartitionRows | undefined
  private readonly topic: string
  private readonly partition: number | undefined
  readonly unit: 'line' | 'value'

  /**
   * @param partition that of all records, if the user has chosen it
   * @param token from the error of an earlier attempt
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
    if (token === undefined) return
    const [, prefix, end, partitions, openPartition, line, topicId, digest] =
      TOKEN.exec(token) ?? []
    if (prefix === undefined || Number(end) <= Number(prefix)) {
      throw new UsageError('the resume token is invalid: copy it from the error message')
    }
    this.#prefix = Number(prefix)
    this.topicId = topicId
    this.#expectedDigest = digest === undefined ? undefined : Number.parseInt(digest, 16)
    if (end === undefined) return
    const position = { partition: Number(openPartition), line: Number(line) }
    this.#open = { end: Number(end), partitions: Number(partitions), position }
  }

  /**
   * Adds the written lines to an error that has occurred between two windows.
   *
   * @param isRepeatable whether the user can pass the same input again
   */
  addSummaryTo(error: Error, isRepeatable: boolean): void {
    const count = this.#prefix
    if (this.#open !== undefined) {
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
   * @returns those of its open round, and the rest of the block in which they end
   * @throws Error if the token belongs to another input
   */
  async skip(input: AsyncIterator<LineBlock>): Promise<[open: LineBlock, rest: LineBlock]> {
    const end = this.#open?.end ?? this.#prefix
    const open: LineBlock[] = []
    let rest = LineBlock.of([], 0)
    while (rest.first < end) {
      const { done, value } = await input.next()
      if (done) throw otherInputError('it is for a longer input')
      const [covered, later] = value.splitAt(Math.min(value.count, end - value.first))
      const [written, inRound] = covered.splitAt(
        Math.min(covered.count, Math.max(0, this.#prefix - value.first)),
      )
      this.#addToChecksum(written)
      if (inRound.count > 0) open.push(inRound)
      rest = later
    }
    if (this.#open === undefined) this.#requireSameLines()
    return [LineBlock.of([], this.#prefix).concat(open), rest]
  }

  /**
   * Yields the unwritten records of a window. A round counts as written when the next one is requested.
   *
   * @throws Error if the resume token does not fit
   */
  *rounds(window: LineWindow, partitions: number): Generator<PartitionRows[]> {
    const { records } = window
    const blocks = [...window.blocks]
    const all = records.rows()
    const used = this.partition === undefined ? partitions : 1
    // The window of a resume token is one round of the earlier attempt.
    for (const rows of this.#open ? [all] : roundsOf(records, all, used)) {
      const isLast = rows.at(-1) === records.count - 1
      const own = isLast ? blocks : takeLines(blocks, records.positionOf(rows.at(-1)!) + 1)
      yield this.#begin({ blocks: own, records, rows }, partitions)
      this.finish(own)
    }
  }

  #begin(round: Round, partitions: number): PartitionRows[] {
    const { records, blocks } = round
    const end = blocks.at(-1)!.first + blocks.at(-1)!.count
    const open = this.#open ?? { end, partitions, position: { partition: 0, line: 0 } }
    if (open.partitions !== partitions) {
      throw new TypeError(
        `the resume token requires the target ${this.topic} with ${open.partitions} partitions`,
      )
    }
    const rows: number[] = []
    for (const row of round.rows) {
      const line = records.positionOf(row)
      const partition =
        this.partition ?? records.partitionByKey(row, partitions) ?? line % partitions
      records.setPartition(row, partition)
      if (!isBefore(partition, line, open.position)) rows.push(row)
    }
    this.#open = open
    this.#round = round
    this.#requireSameLines()
    return new Partitioner(partitions)
      .divide(records, rows)
      .sort((a, b) => a.partition - b.partition)
  }

  /** Records the outcome of a batch. If `send` throws immediately, nothing has been sent. */
  async track<T>(batch: PartitionRows, send: () => Promise<T>): Promise<T> {
    this.#inFlight = undefined
    const sending = send()
    this.#inFlight = batch
    const result = await sending
    this.#inFlight = undefined
    const position = positionAfter(batch)
    this.#open!.position = position
    this.#last.set(batch.partition, position.line - 1)
    this.count += batch.rows.length
    return result
  }

  /** Marks the next lines as done. */
  finish(blocks: readonly LineBlock[]): void {
    for (const block of blocks) {
      this.#addToChecksum(block)
      this.#prefix += block.count
    }
    this.#open = undefined
    this.#round = undefined
  }

  /** Adds the progress to an error, unless certainly nothing was written. */
  addTo(error: Error): void {
    const unknown = isRejection(error) ? undefined : this.#inFlight
    if (this.count === 0 && unknown === undefined) return
    const place = (line: number): string => `${this.unit} ${line + 1}`
    const target = (partition: number): string => `${this.topic}-${partition}`
    addFailureReport(error, {
      amount: `${this.count} of the`,
      written: [...this.#last].map(
        ([partition, line]) => `${target(partition)} up to ${place(line)}`,
      ),
      resume: resumeCommand(this.#token(this.#open?.position)),
      unknown: unknown && {
        target: target(unknown.partition),
        lastPlace: place(positionAfter(unknown).line - 1),
        resume: resumeCommand(this.#token(positionAfter(unknown))),
      },
    })
  }

  #addToChecksum({ bytes }: LineBlock): void {
    if (bytes.length > 0)
      this.#prefixChecksum = crc32c(bytes, 0, bytes.length, this.#prefixChecksum)
  }

  #requireSameLines(): void {
    const expected = this.#expectedDigest
    this.#expectedDigest = undefined
    if (expected === undefined || expected === this.#digest(this.#open?.position)) return
    const unchecked = resumeCommand(this.#token(this.#open?.position).split(':')[0]!)
    throw withAdvice(
      otherInputError('the lines that it skips have changed'),
      `To skip those lines anyway, ${unchecked}`,
    )
  }

  /** Covers only the written lines, so that the user can correct the others. */
  #digest(position: Position | undefined): number {
    if (position === undefined) return this.#prefixChecksum
    const round = this.#round!
    const { blocks, records } = round
    const lines = blocks[0]!.concat(blocks.slice(1))
    let digest = this.#prefixChecksum
    for (const row of round.rows) {
      const line = records.positionOf(row)
      if (!isBefore(records.partitionOf(row)!, line, position)) continue
      digest = (digest + hashOf(line, lines.lineAt(line - lines.first))) >>> 0
    }
    return digest
  }

  #token(position: Position | undefined): string {
    const isStarted = position !== undefined && position.line > 0
    const open = isStarted
      ? `.${this.#open!.end}-${this.#open!.partitions}-${position.partition}-${position.line}`
      : ''
    const id = this.topicId === undefined ? '' : `+${this.topicId}`
    return `${this.#prefix}${open}${id}:${this.#digest(position).toString(16)}`
  }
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
