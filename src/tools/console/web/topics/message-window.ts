import {
  mergeUntested,
  NO_UNTESTED,
  untestedWarnings,
} from '../../../record-io/display/untested-records.ts'
import type { MatchedRow, MessagePage } from '../../topics/message-page.ts'
import type { Offsets, Position } from '../../topics/positions.ts'

export type Direction = 'before' | 'after'
export type LoadPage = (at: Position, direction: Direction) => Promise<MessagePage>
type Part = Pick<MessagePage, 'rows' | 'before' | 'after'>

/** Maximum number of loaded rows. Rows furthest from the viewport are evicted first. */
const MAX_ROWS = 4000
const PART_ROWS = 200
/** More rows are loaded when the viewport is within this many rows of the window's edge. */
const MARGIN = 100

/**
 * A contiguous window of loaded messages within a virtual table. Table rows map to offsets, so the user can
 * jump to any position. The table shrinks when compaction gaps are discovered. With a filter, the total is
 * unknown, so the table holds only the matches found so far.
 */
export class MessageWindow {
  /** Number of rows in the table. */
  count = 0
  /** Total number of positions that rows have moved down. Keeps the visible rows in place. */
  shift = 0
  #parts: readonly Part[] = []
  /** Table index of the first loaded row. */
  #first = 0
  #starts: Offsets = {}
  #ends: Offsets = {}
  #visible = { from: 0, to: 0 }
  #isLoading = false
  #isFilling = false
  #generation = 0
  #untested = NO_UNTESTED
  #mismatch: string | undefined
  readonly #pageWarnings = new Set<string>()
  /** The warnings of the last poll. The next one continues where a partition was interrupted. */
  #pollWarnings: readonly string[] = []
  readonly #lookups = new Map<string, boolean>()
  private readonly load: LoadPage
  private readonly isFiltered: boolean
  /** Called when the rows change, or with the error when a request fails. */
  private readonly changed: (error?: unknown) => void

  constructor(load: LoadPage, isFiltered: boolean, changed: (error?: unknown) => void) {
    this.load = load
    this.isFiltered = isFiltered
    this.changed = changed
  }

  get isBusy(): boolean {
    return this.#isLoading || this.#isFilling
  }

  /** Returns whether the window has reached the start or the end of the topic. */
  isAt(edge: Direction): boolean {
    const part = this.#parts.at(edge === 'before' ? 0 : -1)
    if (part === undefined) return false
    const [reached, last] =
      edge === 'before' ? [part.before, this.#starts] : [part.after, this.#ends]
    return Object.entries(last).every(([partition, offset]) =>
      edge === 'before' ? reached[+partition]! <= offset : reached[+partition]! >= offset,
    )
  }

  /** The offsets at which the selection starts. */
  get starts(): Offsets {
    return this.#starts
  }

  /** The offsets at which the window ends. */
  get end(): Offsets | undefined {
    return this.#parts.at(-1)?.after
  }

  /** Number of offsets scanned. Some may have no record. */
  get scanned(): number {
    const [first, last] = [this.#parts[0], this.#parts.at(-1)]
    if (first === undefined) return 0
    return this.#indexAt(last!.after) - this.#indexAt(first.before)
  }

  /** The paths in the filter that no tested record had. */
  get absentFields(): readonly string[] {
    return [...this.#lookups].flatMap(([path, isFound]) => (isFound ? [] : path))
  }

  /** Whether every record within the window could be read and tested. */
  get isComplete(): boolean {
    return this.#gaps.length === 0
  }

  get warnings(): readonly string[] {
    return this.#mismatch === undefined
      ? this.#gaps
      : [...this.#gaps, `The filter ${this.#mismatch}`]
  }

  get #gaps(): readonly string[] {
    const unread = new Set([...this.#pageWarnings, ...this.#pollWarnings])
    return [...unread, ...untestedWarnings(this.#untested, 'console')]
  }

  rowAt(index: number): MatchedRow | undefined {
    let at = index - this.#first
    if (at < 0) return undefined
    for (const { rows } of this.#parts) {
      if (at < rows.length) return rows[at]
      at -= rows.length
    }
    return undefined
  }

  /** The loaded rows in the viewport. */
  get visibleRows(): readonly MatchedRow[] {
    const { from, to } = this.#visible
    return Array.from({ length: to - from }, (_, i) => this.rowAt(from + i) ?? []).flat()
  }

  /** The number of loaded rows that Export and Resend omit. */
  get uncommitted(): number {
    const rows = this.#parts.flatMap((part) => part.rows)
    return rows.filter(({ transaction }) => transaction === 'open' || transaction === 'aborted')
      .length
  }

  /** Whether the value of any loaded row has a schema. */
  get hasSchemas(): boolean {
    return this.#parts.some(({ rows }) => rows.some(({ value }) => value.decoded !== undefined))
  }

  /** Returns the table index of a loaded row, or -1. */
  indexOf(partition: number, offset: number): number {
    let index = this.#first
    for (const { rows } of this.#parts) {
      const at = rows.findIndex((row) => row.offset === offset && row.partition === partition)
      if (at >= 0) return index + at
      index += rows.length
    }
    return -1
  }

  /** Loads the first page. Returns the index of the first row at the position, or of the last row before it. */
  async start(at: Position, direction: Direction): Promise<number> {
    const page = await this.#request(at, direction)
    if (page === undefined) return -1
    this.#parts = [page]
    const { rows } = page
    this.#first = this.isFiltered
      ? 0
      : this.#indexAt(direction === 'after' ? page.before : page.after)
    if (direction === 'before') this.#first -= rows.length
    this.#settle()
    const index = direction === 'after' ? this.#first : this.#first + rows.length - 1
    this.#visible = { from: index, to: index + 1 }
    this.changed()
    void this.#fill()
    return index
  }

  /** Extends the window by one page. Returns false if the request failed or was cancelled. */
  async search(direction: Direction): Promise<boolean> {
    const at = { offsets: this.#parts.at(direction === 'after' ? -1 : 0)![direction] }
    const page = await this.#request(at, direction)
    if (page === undefined) return false
    this.#add(page, direction)
    this.changed()
    return true
  }

  /** Appends newly produced messages. */
  append(page: MessagePage): void {
    this.#pollWarnings = page.warnings ?? []
    this.#updateSummary({ ...page, warnings: [] })
    this.#add(page, 'after')
    this.changed()
  }

  onVisibleRange(from: number, to: number): void {
    this.#visible = { from: Math.min(from, this.count), to: Math.min(to, this.count) }
    void this.#fill()
  }

  stop(): void {
    this.#generation++
  }

  /** Loads the visible rows and a margin around them. */
  async #fill(): Promise<void> {
    if (this.#isFilling || this.isFiltered) return
    this.#isFilling = true
    while (await this.#fillOnce());
    this.#isFilling = false
  }

  /** Returns whether more rows may need loading. */
  #fillOnce(): Promise<boolean> | false {
    if (this.#parts.length === 0) return false
    const { from, to } = this.#visible
    const end = this.#first + this.#rowCount
    if (to + MARGIN < this.#first || from - MARGIN > end) return this.#jump(from)
    if (from - MARGIN < this.#first && !this.isAt('before')) return this.search('before')
    return to + MARGIN > end && !this.isAt('after') && this.search('after')
  }

  async #jump(index: number): Promise<boolean> {
    const page = await this.#request({ part: index / this.count }, 'after')
    if (page === undefined) return false
    this.#parts = [page]
    this.#first = index
    this.#settle()
    this.changed()
    return true
  }

  async #request(at: Position, direction: Direction): Promise<MessagePage | undefined> {
    const generation = this.#generation
    this.#isLoading = true
    try {
      const page = await this.load(at, direction)
      if (generation !== this.#generation) return undefined
      this.#updateSummary(page)
      return page
    } catch (error) {
      if (generation === this.#generation) {
        // Failed requests are not retried automatically.
        this.#generation++
        this.changed(error)
      }
      return undefined
    } finally {
      this.#isLoading = false
    }
  }

  #updateSummary(page: MessagePage): void {
    const { starts, ends, untested, warnings = [], lookups = [] } = page
    this.#mismatch ??= page.mismatch
    for (const warning of warnings) this.#pageWarnings.add(warning)
    this.#untested = mergeUntested(this.#untested, untested)
    for (const [path, isFound] of lookups) {
      if (!this.#lookups.get(path)) this.#lookups.set(path, isFound)
    }
    this.#starts = starts
    this.#ends = ends
  }

  #add(next: Part, direction: Direction): void {
    const isAfter = direction === 'after'
    if (!isAfter) this.#first -= next.rows.length
    const near = this.#parts.at(isAfter ? -1 : 0)!
    // A partition that has gone offline keeps its position, so that its records are not listed again.
    const page = { ...next, [direction]: { ...near[direction], ...next[direction] } }
    const others = isAfter ? this.#parts.slice(0, -1) : this.#parts.slice(1)
    const [one, other] = isAfter ? [near, page] : [page, near]
    // Merge small chunks to keep lookups fast.
    const added =
      near.rows.length + page.rows.length > PART_ROWS
        ? [one, other]
        : [{ rows: [...one.rows, ...other.rows], before: one.before, after: other.after }]
    this.#parts = isAfter ? [...others, ...added] : [...added, ...others]
    this.#trim(direction)
    this.#settle()
  }

  /** Evicts rows from the opposite end of the window. */
  #trim(direction: Direction): void {
    while (this.#rowCount > MAX_ROWS && this.#parts.length > 1 && !this.isFiltered) {
      if (direction === 'before') this.#parts = this.#parts.slice(0, -1)
      else {
        this.#first += this.#parts[0]!.rows.length
        this.#parts = this.#parts.slice(1)
      }
    }
  }

  /** Corrects the window's position and the row count once an end of the topic is known. */
  #settle(): void {
    const isMisplaced = this.isFiltered || this.isAt('before') ? this.#first !== 0 : this.#first < 1
    if (isMisplaced) {
      const first = this.isFiltered || this.isAt('before') ? 0 : 1
      const by = first - this.#first
      this.shift += by
      this.#visible = { from: this.#visible.from + by, to: this.#visible.to + by }
      this.#first = first
    }
    const end = this.#first + this.#rowCount
    const isWhole = this.isFiltered || this.isAt('after')
    this.count = isWhole ? end : Math.max(end + 1, this.#indexAt(this.#ends))
  }

  /** Returns the number of offsets before the given ones, summed over all partitions. */
  #indexAt(offsets: Offsets): number {
    return Object.entries(this.#starts).reduce(
      (sum, [partition, start]) => sum + Math.max(0, (offsets[+partition] ?? start) - start),
      0,
    )
  }

  get #rowCount(): number {
    return this.#parts.reduce((sum, { rows }) => sum + rows.length, 0)
  }
}
