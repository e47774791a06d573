import { writeVarint } from '../../../../protocol/records/varint.ts'
import type { GrowingBuffer } from '../../../../util/growing-buffer.ts'
import { jsonKeyLength } from '../../../record-io/read/text-lines.ts'
import { InvalidValueError } from '../../../record-io/schemas/schema-serializer.ts'
import type { PackedRecords } from '../../../record-io/write/packed-records.ts'
import { UsageError } from '../../parsing/usage.ts'
import type { LineBlock } from '../../terminal/input-lines.ts'
import type { ProduceCall } from './options.ts'
import { blankLineNotifier } from './spelling-notices.ts'

/** The input formats of rpk that are lines with an optional key. */
const LINE_FORMAT = /^(?:%k([^%{][^%]*))?%v(?:\\n|\n)$/

const JSON_STARTS = Buffer.from('"{')
const MAX_VARINT_BYTES = 5
const NULL_LENGTH = -1

/** The parts that all records of an input share, in the format of a batch. */
export interface SharedParts {
  /** The key of a line without a separator. */
  readonly key: Buffer
  readonly headers: Buffer
}

/** Turns the lines of `samsa produce` into records. */
export class LineSplitter {
  readonly #separator: Buffer | undefined
  readonly #nullMarker: Buffer | undefined
  /** Whether a blank line without the separator is omitted, instead of being an error. */
  readonly #omitsBlankLines: boolean
  readonly #notifyBlankLine: () => void

  /** @throws UsageError */
  constructor(call: ProduceCall) {
    const separator = keySeparatorOf(call)
    const marker = call.value('null-marker') ?? (call.has('tombstone') ? '' : undefined)
    if (call.has('tombstone') && marker !== '') {
      throw new UsageError('--tombstone cannot be used with --null-marker')
    }
    this.#separator = separator === undefined ? undefined : Buffer.from(separator)
    this.#nullMarker = marker === undefined ? undefined : Buffer.from(marker)
    this.#omitsBlankLines = call.args.length === 1
    this.#notifyBlankLine = blankLineNotifier(call)
  }

  get hasKeys(): boolean {
    return this.#separator !== undefined
  }

  /**
   * Adds a record for each line, whose position is the line's number.
   *
   * @throws InvalidValueError with the number of a line that lacks the separator
   */
  split(block: LineBlock, shared: SharedParts, records: PackedRecords): void {
    const { bytes, ends, first } = block
    const { content } = records
    const separator = this.#separator
    for (let index = 0; index < ends.length; index++) {
      let start = block.startOf(index)
      const end = ends[index]!
      if (separator === undefined) {
        if (start === end) this.#notifyBlankLine()
        content.append(shared.key)
      } else {
        const at = findSeparator(bytes, start, end, separator)
        if (at < 0) {
          if (this.#omitsBlankLines && /^[ \t]*$/.test(bytes.toString('latin1', start, end)))
            continue
          const problem = `the key separator ${JSON.stringify(separator.toString())} is missing`
          throw new InvalidValueError(first + index, problem)
        }
        this.#appendPart(content, bytes, start, at)
        start = at + separator.length
      }
      this.#appendPart(content, bytes, start, end)
      content.append(shared.headers)
      records.endRow(first + index)
    }
  }

  #appendPart(content: GrowingBuffer, bytes: Buffer, start: number, end: number): void {
    const marker = this.#nullMarker
    const isNull = marker?.length === end - start && marker.compare(bytes, start, end) === 0
    const length = isNull ? NULL_LENGTH : end - start
    content.length = writeVarint(content.reserve(MAX_VARINT_BYTES), content.length, length)
    if (!isNull) content.appendRange(bytes, start, end)
  }
}

/** Returns the position of the first separator after a line's key, or -1. */
function findSeparator(bytes: Buffer, start: number, end: number, separator: Buffer): number {
  const isJson = bytes[start] === JSON_STARTS[0] || bytes[start] === JSON_STARTS[1]
  const from = isJson ? start + jsonKeyLength(bytes.toString('latin1', start, end)) : start
  // Buffer.indexOf would search beyond the line.
  for (let at = from; at + separator.length <= end; at++) {
    let length = 0
    while (length < separator.length && bytes[at + length] === separator[length]) length++
    if (length === separator.length) return at
  }
  return -1
}

/** @throws UsageError */
function keySeparatorOf(call: ProduceCall): string | undefined {
  const format = call.value('format') ?? '%v\n'
  const match = LINE_FORMAT.exec(format)
  if (match === null) {
    throw new UsageError(
      `--format ${format}: expected a format such as '%k:%v\\n'; use --file FILE for a file, or samsa import for JSON records`,
    )
  }
  const sources = [call.value('key'), call.value('key-separator'), match[1]]
  if (sources.filter((each) => each !== undefined).length > 1) {
    throw new UsageError('specify the key with only one of --key, --key-separator and --format')
  }
  const separator = call.value('key-separator') ?? match[1]
  if (separator === '') throw new UsageError('--key-separator must not be empty')
  return separator?.replaceAll('\\t', '\t')
}
