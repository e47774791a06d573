import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { addFailureReport, isRejection } from '../../../record-io/write/failure-report.js'
import { resumeCommand } from '../../../record-io/write/import-command.js'
import { UsageError } from '../../parsing/usage.js'

/** The number of leading lines, a compressed list with one flag for each later line, and the topic's id. */
const TOKEN = /^(\d{1,15})(?:\.([\w-]+))?(?:\+([\w-]+))?$/
/** The flags cover one chunk of the input, which has far fewer lines. */
const MAX_FLAGS = 2 ** 22

/** A batch, with the zero-based numbers of its lines. */
export interface LineBatch {
  /** The partition's name. */
  readonly target: string
  readonly lines: readonly number[]
}

/**
 * The lines of its input that `samsa produce` has written. Unlike an import, it cannot derive them from a
 * count per partition, because the partition of a line without a key depends on how the input arrives.
 */
export class ProducedLines {
  /** The number of acknowledged records, without those of earlier attempts. */
  count = 0
  /** The start of the id of the topic that has the written lines. */
  topicId: string | undefined
  /** The number of leading lines that are all written. */
  #prefix = 0
  readonly #later = new Set<number>()
  /** The last written line, by target. */
  readonly #last = new Map<string, number>()
  #inFlight: LineBatch | undefined

  /** @param token from the error of an earlier attempt @throws UsageError */
  constructor(
    private readonly unit: 'line' | 'value',
    token: string | undefined,
  ) {
    if (token === undefined) return
    const [, prefix, later, topicId] = TOKEN.exec(token) ?? []
    if (prefix === undefined) throw invalidToken()
    this.#prefix = Number(prefix)
    this.topicId = topicId
    const flags = later === undefined ? [] : flagsOf(later)
    for (const [i, flag] of flags.entries()) if (flag) this.#later.add(this.#prefix + i)
  }

  /** Describes the written lines at the end of a chunk of the input. */
  get summary(): string {
    if (this.#later.size > 0)
      return `some later lines were produced too, so ${resumeCommand(this.#token([]))}`
    return this.#prefix === 0 ? 'nothing was produced' : `lines 1 to ${this.#prefix} were produced`
  }

  /** Whether lines are written that an input of this length does not have. */
  exceeds(lineCount: number): boolean {
    return this.#prefix > lineCount || [...this.#later].some((line) => line >= lineCount)
  }

  has(line: number): boolean {
    return line < this.#prefix || this.#later.has(line)
  }

  /** Records the outcome of a batch. If `send` throws immediately, nothing has been sent. */
  async track<T>(batch: LineBatch, send: () => Promise<T>): Promise<T> {
    this.#inFlight = undefined
    const sending = send()
    this.#inFlight = batch
    const result = await sending
    this.#inFlight = undefined
    this.#last.set(batch.target, batch.lines.at(-1)!)
    this.add(batch.lines)
    return result
  }

  add(lines: readonly number[]): void {
    this.count += lines.length
    this.skip(lines)
  }

  /** Marks lines as done, without counting them. */
  skip(lines: readonly number[]): void {
    for (const line of lines) this.#later.add(line)
    while (this.#later.delete(this.#prefix)) this.#prefix++
  }

  /** Adds the progress to an error, unless certainly nothing was written. */
  addTo(error: Error): void {
    const unknown = isRejection(error) ? undefined : this.#inFlight
    if (this.count === 0 && unknown === undefined) return
    const place = (line: number): string => `${this.unit} ${line + 1}`
    addFailureReport(error, {
      amount: `${this.count} of the`,
      written: [...this.#last].map(([target, line]) => `${target} up to ${place(line)}`),
      resume: resumeCommand(this.#token([])),
      unknown: unknown && {
        target: unknown.target,
        lastPlace: place(unknown.lines.at(-1)!),
        resume: resumeCommand(this.#token(unknown.lines)),
      },
    })
  }

  #token(moreLines: readonly number[]): string {
    const later = [...this.#later, ...moreLines].map((line) => line - this.#prefix)
    const id = this.topicId === undefined ? '' : `+${this.topicId}`
    if (later.length === 0) return `${this.#prefix}${id}`
    const flags = Buffer.alloc(1 + later.reduce((a, b) => Math.max(a, b)))
    for (const index of later) flags[index] = 1
    return `${this.#prefix}.${deflateRawSync(flags).toString('base64url')}${id}`
  }
}

function flagsOf(text: string): Buffer {
  try {
    return inflateRawSync(Buffer.from(text, 'base64url'), { maxOutputLength: MAX_FLAGS })
  } catch {
    throw invalidToken()
  }
}

const invalidToken = (): UsageError =>
  new UsageError('the resume token is invalid: copy it from the error message')
