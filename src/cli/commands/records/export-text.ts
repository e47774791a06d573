/** The first and the last characters of every line of an export. */
const RECORD_START = '{"partition":'
const RECORD_END = '}\n'

/**
 * Writes the lines of an export, and withholds the end of the last one until the export is complete. However an
 * export ends early, it then ends within a line, which an import recognizes.
 */
export class ExportText {
  /** The number of records that have been started. */
  count = 0
  #isRecordOpen = false
  #isFinished = false
  /** Remains set after a failed write. */
  #isWriting = false

  constructor(private readonly output: (text: string) => Promise<void>) {}

  get completeCount(): number {
    return this.count - Number(this.#isRecordOpen)
  }

  async append(lines: string, count: number): Promise<void> {
    await this.#write(lines.slice(0, -RECORD_END.length))
    this.count += count
    this.#isRecordOpen = true
  }

  async finish(): Promise<void> {
    await this.#write('')
    this.#isFinished = true
    this.#isRecordOpen = false
  }

  /** Completes the last record, if any, after a failed read, and starts another line. */
  async abandon(): Promise<void> {
    if (this.#isFinished || this.#isWriting) return
    await this.#write(RECORD_START)
    this.#isRecordOpen = false
  }

  async #write(text: string): Promise<void> {
    this.#isWriting = true
    await this.output(this.#isRecordOpen ? RECORD_END + text : text)
    this.#isWriting = false
  }
}
