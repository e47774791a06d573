/** The first and the last characters of every line of an export. */
const RECORD_START = Buffer.from('{"partition":')
const RECORD_END = Buffer.from('}\n')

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
  private readonly output: (bytes: Buffer) => Promise<void>

  constructor(output: (bytes: Buffer) => Promise<void>) {
    this.output = output
  }

  get completeCount(): number {
    return this.count - Number(this.#isRecordOpen)
  }

  async append(lines: Buffer, count: number): Promise<void> {
    await this.#write(lines.subarray(0, -RECORD_END.length))
    this.count += count
    this.#isRecordOpen = true
  }

  async finish(): Promise<void> {
    await this.#write(Buffer.alloc(0))
    this.#isFinished = true
    this.#isRecordOpen = false
  }

  /** Completes the last record, if any, after a failed read, and starts another line. */
  async abandon(): Promise<void> {
    if (this.#isFinished || this.#isWriting) return
    await this.#write(RECORD_START)
    this.#isRecordOpen = false
  }

  async #write(bytes: Buffer): Promise<void> {
    this.#isWriting = true
    await this.output(this.#isRecordOpen ? Buffer.concat([RECORD_END, bytes]) : bytes)
    this.#isWriting = false
  }
}
