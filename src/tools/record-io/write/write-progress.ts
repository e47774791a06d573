import { withAdvice } from '../../../util/error-message.ts'
import {
  addFailureReport,
  type FailedWrite,
  invalidTokenError,
  type ResumeAdvice,
} from './failure-report.ts'
import { LateBatches, type UnconfirmedRows } from './late-batches.ts'
import type { QueuedBatch } from './partition-queue.ts'
import { type PartitionRows, placeOf } from './partitioning.ts'
import { joinToken, splitToken, unconfirmedRows, unconfirmedText } from './unconfirmed-rows.ts'
import { Attempt } from './used-token.ts'

/** The input's name, and for each target `/TOPIC:PARTITIONS:ID` with a list of `,ROUTE=POSITION`. */
const TOKEN = /^[\w.-]+(\/[\w.-]+:\d+(:[\w-]+)?(,\d+(:\d+)?=\d+)+)*$/

/** The end of a file's token. */
const DIGEST = /\+([0-9a-f]{1,8})$/

/** Returns the part of a topic id that a token contains. */
export const shortId = (topicId: string): string => topicId.slice(0, 6)

export const recreatedTargetError = (topic: string): TypeError =>
  withAdvice(
    new TypeError(
      `the resume token belongs to an earlier topic ${topic}, which had another topic id. After a restore or an undo, a topic can still have the written records`,
    ),
    'If it has none of them, omit the token. Otherwise, delete the topic first, or omit those records too',
  )

type Targets = ReadonlyMap<string, { readonly partitions: number; readonly topicId?: string }>
/** By topic and route: the number of written records of a file, or the next offset of a source partition. */
type Positions = Map<string, Map<string, number>>

/** A row's position is its offset if it has a source partition, or else its index among the topic's records. */
export interface Batch extends PartitionRows {
  readonly topic: string
}

/**
 * The written records of an input. They are not a prefix of the input, because each batch goes to one
 * partition. They are a prefix of each route: the records with the same source and target partition.
 */
export class WriteProgress {
  /** The number of acknowledged records, without those of earlier attempts. */
  written = 0
  readonly late: LateBatches
  readonly attempt: Attempt
  readonly #positions: Positions = new Map()
  /** The number of a file's records that {@link unwritten} has seen, by target partition. */
  readonly #seen = new Map<string, number>()
  /** The description of the last written record of each route. */
  readonly #last = new Map<string, string>()
  /** The last written row of each route in the current step. */
  readonly #lastRows = new Map<string, readonly [batch: Batch, row: number]>()
  #unconfirmed: readonly UnconfirmedRows[] = []
  /** The digest of a file's written rows; undefined if it is unknown. */
  #digest: number | undefined = 0
  private readonly input: string
  private readonly targets: Targets

  /**
   * @param input a name that distinguishes the input from those that a token does not fit
   * @param token the progress of an earlier attempt, from `settleToken`
   * @throws TypeError if the token is invalid, or does not fit
   */
  constructor(input: string, targets: Targets, token?: string) {
    this.input = input
    this.targets = targets
    const { base, attempt, steps, late } = splitToken(token ?? '')
    this.attempt = new Attempt(attempt)
    this.late = new LateBatches(late)
    if (token === undefined) return
    for (const each of [base, ...steps]) this.#restore(each)
  }

  /** The number of a file's records that all attempts have written. */
  get total(): number {
    const counts = [...this.#positions.values()].flatMap((routes) => [...routes.values()])
    return counts.reduce((sum, count) => sum + count, 0)
  }

  /**
   * Checks that the token selects the rows of a file that were written. Other keys or options would send
   * other rows to each partition.
   *
   * @throws TypeError
   */
  async verify(batches: AsyncIterable<Batch>): Promise<void> {
    const expected = this.#digest
    if (this.total === 0 || expected === undefined) return
    let digest = 0
    for await (const batch of batches) {
      const count = batch.rows.length - this.unwritten(batch).rows.length
      digest = withRows(digest, { ...batch, rows: batch.rows.slice(0, count) })
    }
    this.#seen.clear()
    if (digest === expected) return
    throw new TypeError(
      'the resume token does not fit, because rows now go to other partitions: use the same options, and keep the order and the keys of the rows',
    )
  }

  /** Removes the records that an earlier attempt wrote. Pass each record of a file once, in order. */
  unwritten(batch: Batch): Batch {
    const { topic, partition, rows } = batch
    const key = `${topic}-${partition}`
    const seen = this.#seen.get(key) ?? 0
    this.#seen.set(key, seen + rows.length)
    const written = this.#positions.get(topic)?.get(routeOf(undefined, partition)) ?? 0
    return written <= seen ? batch : { ...batch, rows: rows.slice(written - seen) }
  }

  /** Tests whether a record from another topic has been written. */
  hasWritten(topic: string, partition: number, source: number, offset: number): boolean {
    return offset < (this.#positions.get(topic)?.get(routeOf(source, partition)) ?? 0)
  }

  /** Counts an acknowledged batch. */
  add(batch: Batch): void {
    this.written += batch.rows.length
    this.#digest = digestWith(this.#digest, batch)
    for (const [route, row] of advance(this.#positions, batch))
      this.#lastRows.set(`${batch.topic} ${route}`, [batch, row])
  }

  /** Names the rows of a step, before their memory is reused. */
  endStep(topic: string, unconfirmed: readonly (readonly QueuedBatch[])[]): void {
    for (const [key, [{ partition, records }, row]] of this.#lastRows)
      this.#last.set(key, `${topic}-${partition} up to ${placeOf(records, row)}`)
    this.#lastRows.clear()
    if (unconfirmed.length === 0) return
    const assumed = structuredClone(this.#positions)
    const stepOf = (rows: PartitionRows): string => {
      const batch = { ...rows, topic }
      const routes = [...advance(assumed, batch).keys()]
      const own = new Map(routes.map((route) => [route, assumed.get(topic)!.get(route)!]))
      return this.#tokenOf(new Map([[topic, own]]), digestWith(0, batch))
    }
    const names = {
      placeOf: ({ records }: PartitionRows, row: number) => placeOf(records, row),
      stepOf,
    }
    this.#unconfirmed = unconfirmed.map((batches) => unconfirmedRows(topic, batches, names))
  }

  /** The number of records that may have been written despite the failure. */
  get unconfirmedCount(): number {
    const batches = this.#unconfirmed.flatMap((each) => each.batches)
    return batches.reduce((sum, [count]) => sum + count, 0)
  }

  /**
   * Adds the progress to an error, unless certainly nothing was written.
   *
   * @param count the number of records in the input
   */
  addTo(
    error: Error,
    count: number,
    advise: ResumeAdvice | undefined,
    event?: FailedWrite['event'],
  ): void {
    const unconfirmed = [...this.#unconfirmed, ...this.late.open]
    if (this.written === 0 && unconfirmed.length === 0) return
    // The count of a file includes the rows that earlier attempts have written, and that of a resend does not.
    const isResend = this.#positions.values().some((routes) => routes.keys().some(hasSource))
    const base = this.#tokenOf(this.#positions, this.#digest)
    addFailureReport(error, {
      event,
      amount: `${isResend ? this.written : this.total} of ${count}`,
      written: [...this.#last.values()],
      resume: advise?.(
        joinToken({ base, attempt: this.attempt.producerId, unconfirmed, steps: [] }),
      ),
      unconfirmed: unconfirmedText(unconfirmed),
    })
  }

  #tokenOf(positions: Positions, digest: number | undefined): string {
    const suffix = digest === undefined || positions.size === 0 ? '' : `+${digest.toString(16)}`
    const topics = [...positions].map(([topic, routes]) => {
      const entries = [...routes].map(([route, position]) => `${route}=${position}`)
      const { partitions, topicId } = this.targets.get(topic)!
      const id = topicId === undefined ? '' : `:${shortId(topicId)}`
      return `${topic}:${partitions}${id},${entries.join()}`
    })
    return [this.input, ...topics].join('/') + suffix
  }

  /** Adds the records of a token, or of one of its steps. */
  #restore(text: string): void {
    const token = text.replace(DIGEST, '')
    const digest = DIGEST.exec(text)?.[1]
    if (!TOKEN.test(token)) throw invalidTokenError()
    const [input, ...topics] = token.split('/')
    if (input !== this.input) {
      throw new TypeError(
        'the resume token belongs to another input: use the same source and options, and do not add or remove rows of a file',
      )
    }
    if (topics.length > 0 && this.#digest !== undefined) {
      const addend = Number.parseInt(digest ?? '', 16)
      this.#digest = digest === undefined ? undefined : (this.#digest + addend) >>> 0
    }
    for (const part of topics) {
      const [target, ...entries] = part.split(',')
      const [topic, partitions, id = ''] = target!.split(':') as [string, string, string?]
      const current = this.targets.get(topic)
      if (current?.topicId?.startsWith(id) === false) throw recreatedTargetError(topic)
      if (current?.partitions !== Number(partitions)) {
        throw new TypeError(
          `the resume token requires the target ${topic} with ${partitions} partitions`,
        )
      }
      const routes = this.#positions.getOrInsertComputed(topic, () => new Map())
      for (const [route, position] of entries.map((each) => each.split('=')))
        routes.set(route!, Number(position))
    }
  }
}

function digestWith(digest: number | undefined, batch: Batch): number | undefined {
  // The offsets of stored records identify them already.
  if (digest === undefined || batch.records.sourceOf(batch.rows[0]!) !== undefined) return undefined
  return withRows(digest, batch)
}

/** Adds rows to a digest that does not depend on their order. */
function withRows(digest: number, { records, rows }: Batch): number {
  let sum = digest
  for (const row of rows) {
    // Without this mixing, sets of rows with the same sum would have the same digest.
    const scattered = Math.imul(records.positionOf(row) + 1, 0x9e3779b1)
    sum = (sum + Math.imul(scattered ^ (scattered >>> 15), scattered | 1)) >>> 0
  }
  return sum
}

const routeOf = (source: number | undefined, partition: number): string =>
  source === undefined ? String(partition) : `${source}:${partition}`

const hasSource = (route: string): boolean => route.includes(':')

/** Moves the positions past a batch, and returns the last row of each route. */
function advance(
  positions: Positions,
  { topic, partition, records, rows }: Batch,
): Map<string, number> {
  const routes = positions.getOrInsertComputed(topic, () => new Map())
  const last = new Map<string, number>()
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!
    const source = records.sourceOf(row)
    if (i + 1 < rows.length && records.sourceOf(rows[i + 1]!) === source) continue
    const route = routeOf(source, partition)
    last.set(route, row)
    routes.set(
      route,
      source === undefined ? (routes.get(route) ?? 0) + rows.length : records.positionOf(row) + 1,
    )
  }
  return last
}
