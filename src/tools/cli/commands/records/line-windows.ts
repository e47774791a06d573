import type { Clock } from '../../../../env/time/clock.ts'
import { FULL_BYTES, PackedRecords } from '../../../record-io/write/packed-records.ts'
import type { LineBlock } from '../../terminal/input-lines.ts'

/** Several lines of this total size suggest that more are on their way. */
const BULK_BYTES = 4000
/** Maximum time in ms for which the next window waits for such lines, to fill its batches. */
const LINGER_MS = 100

/** Consecutive lines whose records are written together. */
export interface LineWindow {
  readonly blocks: readonly LineBlock[]
  /** A row's position is the number of its line. */
  readonly records: PackedRecords
}

/** Adds the records of some lines. */
export type ConvertLines = (block: LineBlock, records: PackedRecords) => void | Promise<void>

/**
 * Reads and converts lines while the caller writes the earlier ones. A slow input therefore gives a window for each
 * line, and a fast one gives full batches.
 */
export class LineWindows {
  #blocks: LineBlock[] = []
  #records = new PackedRecords()
  /** The records of the previous window, whose memory is reused. */
  #spare = new PackedRecords()
  #bytes = 0
  #isConverting = false
  #isReading = false
  #isEnded = false
  #failure: { readonly error: unknown } | undefined
  /** Resumes the caller. */
  #onChange = (): void => {}
  private readonly input: AsyncIterator<LineBlock>
  private readonly convert: ConvertLines
  private readonly clock: Clock

  constructor(input: AsyncIterator<LineBlock>, convert: ConvertLines, clock: Clock) {
    this.input = input
    this.convert = convert
    this.clock = clock
  }

  /**
   * Returns all lines that have arrived, or undefined at the end. The previous window becomes invalid.
   *
   * @throws the error of a block, after the windows before that block
   */
  async next(): Promise<LineWindow | undefined> {
    void this.#read()
    let isDue = false
    const timer = this.clock.after(LINGER_MS, () => {
      isDue = true
      this.#onChange()
    })
    while (!this.#isReady(isDue)) {
      await new Promise<void>((resolve) => {
        this.#onChange = resolve
      })
    }
    timer.cancel()
    if (this.#blocks.length === 0) {
      if (this.#failure !== undefined) throw this.#failure.error
      return undefined
    }
    const window = { blocks: this.#blocks, records: this.#records }
    this.#blocks = []
    this.#bytes = 0
    this.#records = this.#spare
    this.#records.truncate(0)
    this.#spare = window.records
    void this.#read()
    return window
  }

  /** @param isDue whether the time for filling the window has passed */
  #isReady(isDue: boolean): boolean {
    if (this.#isConverting) return false
    if (this.#isEnded || this.#isFull) return true
    const last = this.#blocks.at(-1)
    if (last === undefined) return false
    return isDue || last.count === 1 || last.bytes.length < BULK_BYTES
  }

  get #isFull(): boolean {
    return this.#records.isFull || this.#bytes >= FULL_BYTES
  }

  /** Ends the reading. A read that is still waiting remains the caller's concern. */
  stop(): void {
    this.#isEnded = true
  }

  async #read(): Promise<void> {
    if (this.#isReading) return
    this.#isReading = true
    try {
      while (!this.#isEnded && !this.#isFull) {
        const { done, value } = await this.input.next()
        this.#isEnded ||= done === true
        if (!this.#isEnded) await this.#add(value)
        this.#onChange()
      }
    } catch (error) {
      this.#failure = { error }
      this.#isEnded = true
      this.#onChange()
    }
    this.#isReading = false
  }

  /** Adds all lines of a block, or none. */
  async #add(block: LineBlock): Promise<void> {
    const { count } = this.#records
    this.#isConverting = true
    try {
      await this.convert(block, this.#records)
      this.#blocks.push(block)
      this.#bytes += block.bytes.length
    } catch (error) {
      this.#records.truncate(count)
      throw error
    } finally {
      this.#isConverting = false
    }
  }
}
