// Produces stored records again with their keys, values and headers.

import type { TimeRange } from '../../cluster-client/consumer/time-range.ts'
import { knownTopic } from '../../cluster-client/metadata.ts'
import type { Formats } from '../../schema-registry/formats.ts'
import type { RecordData } from '../display/record-filter.ts'
import { findPlainData } from '../schemas/plain-data.ts'
import type { SchemaResolver } from '../schemas/topic-binding.ts'
import { BareLetters } from './bare-letters.ts'
import { originOf } from './dead-letter-headers.ts'
import type { FailedWrite, ResumeAdvice } from './failure-report.ts'
import type { TopicRows } from './packed-records.ts'
import { describeTarget, type ImportTopic, RecordImport, type Sending } from './record-import.ts'
import { RejectedRecordError } from './record-summary.ts'
import {
  countTopic,
  fixedPartition,
  hasAttempts,
  misplacedWarnings,
  retryWarnings,
  type TopicCount,
} from './resend-rules.ts'
import type { ResendSelection, SelectedRecords } from './resend-selection.ts'
import {
  requireSameSource,
  type SelectedRange,
  selectionOf,
  sourceSuffix,
  withoutSource,
} from './resend-token.ts'
import { type NextTurn, RoundRobin, withoutRoundRobin } from './round-robin.ts'
import type { ValidationOptions } from './topic-validation.ts'
import { settleToken } from './unconfirmed-rows.ts'
import { requireUnusedToken } from './used-token.ts'
import { WriteProgress } from './write-progress.ts'

/** The number of records that the search for plain data unpacks at a time. It usually ends with the first. */
const CHECKED_ROWS = 1000

/** Records that have passed the checks of their target topics. */
export interface ResendPlan {
  readonly targets: readonly TopicCount[]
  readonly warnings: readonly string[]
  /** Describes each target topic with a schema that none of its records fits. */
  readonly plainData: readonly string[]
  /** @throws KafkaError, which reports the records that were written */
  write(sending: Sending, eventOf?: () => FailedWrite['event']): Promise<void>
}

export interface ResendOptions extends ValidationOptions {
  /** The target topic (default: each record's original topic). */
  readonly to: string | undefined
  /** The token from the error of an earlier attempt. */
  readonly resume: string | undefined
  readonly advise: ResumeAdvice
  /** Whether the same options could later select other offsets, so that a token must list these. */
  readonly canSelectionMove?: boolean
  /** The range against which the records were tested, for the token. */
  readonly times?: TimeRange | undefined
  readonly nowMs: () => number
  /** Enables {@link ResendPlan.plainData}. */
  readonly schemas?: TargetSchemas | undefined
}

export interface TargetSchemas {
  resolverOf(topic: string): SchemaResolver
  formats(): Promise<Formats>
}

/** A record for which the caller must specify the target topic. */
export class NoOriginError extends TypeError {}

/**
 * Checks all records without writing any.
 *
 * @throws TypeError if a record has no target, KafkaError if a topic is missing or would reject a record
 */
export async function planResend(
  selection: ResendSelection,
  options: ResendOptions,
): Promise<ResendPlan> {
  const { brokers, advise } = options
  const resume = options.resume && (await settleToken(brokers, options.resume, advise))
  return new RecordResend(selection, { ...options, resume }).plan()
}

/** The steps of a resend. Each is a pass over the selection. */
class RecordResend {
  /** The offsets from the first to the last selected record, by partition. */
  readonly #ranges = new Map<number, { partition: number; from: number; to: number }>()
  /** The only offsets to resend, if the resume token has fixed them. */
  readonly #fixedRanges: ReadonlyMap<number, SelectedRange> | undefined
  readonly #topics = new Map<string, ImportTopic>()
  readonly #bareLetters: BareLetters
  readonly #roundRobin: RoundRobin
  #mayHaveChoices = false
  #hasKeys = false
  /** The number of unwritten records that count their attempts, as of the last pass. */
  #retryCount = 0
  /** The number of records whose original partition does not exist in their topic. */
  #misplacedCount = 0
  private readonly selection: ResendSelection
  private readonly options: ResendOptions

  constructor(selection: ResendSelection, options: ResendOptions) {
    this.selection = selection
    this.options = options
    const first = selectionOf(options.resume)
    if (first?.isFixed)
      this.#fixedRanges = new Map(first.ranges.map((each) => [each.partition, each]))
    this.#bareLetters = new BareLetters(selection.sourceTopic)
    this.#roundRobin = new RoundRobin(withoutSource(options.resume))
  }

  async plan(): Promise<ResendPlan> {
    const { brokers, to, times, resume, advise, canSelectionMove, nowMs } = this.options
    const { sourceTopic } = this.selection
    const topics = this.#topics
    for (const topic of await this.#survey())
      topics.set(topic, await describeTarget(brokers, topic))
    const startProgress = () =>
      new WriteProgress(sourceTopic, topics, withoutRoundRobin(withoutSource(resume)))
    const earlier = startProgress()
    const { topicId } = await knownTopic(brokers, sourceTopic)
    requireSameSource(resume, topicId)
    await requireUnusedToken(brokers, resume, topics)
    // A resend to its own source would select its copies in the next attempt.
    const isFixed = canSelectionMove || topics.has(sourceTopic)
    const ranges = [...this.#ranges.values()]
    const source = sourceSuffix(topicId, selectionOf(resume) ?? { ranges, isFixed, times })
    const restoreWarnings = await this.#bareLetters.readOriginals(brokers, to)
    await this.#countChoices()
    const input = await RecordImport.readPacked(() => this.#unwritten(earlier))
    const lastWarnings = [
      ...misplacedWarnings(this.#misplacedCount),
      ...retryWarnings(this.#retryCount),
    ]
    const warnings = [...restoreWarnings, ...(await this.#check(input)), ...lastWarnings]
    const write: ResendPlan['write'] = async (sending, eventOf) => {
      await input.reportingProgress(
        () => input.write({ brokers, topics, nowMs, progress: startProgress(), ...sending }),
        (token) => advise(token + this.#roundRobin.tokenSuffix + source),
        eventOf,
      )
    }
    const counts = [...input.summaries].map(([topic, { count }]) => ({ topic, count }))
    return {
      targets: to === undefined ? counts : [{ topic: to, count: input.count }],
      warnings,
      // The first attempt has checked the whole selection.
      plainData: resume ? [] : await this.#findPlainData(earlier),
      write,
    }
  }

  async #findPlainData(earlier: WriteProgress): Promise<string[]> {
    const { schemas } = this.options
    if (schemas === undefined) return []
    const problems: string[] = []
    for (const topic of this.#topics.keys()) {
      for (const part of this.#hasKeys ? (['value', 'key'] as const) : (['value'] as const)) {
        const records = this.#recordsOf(topic, earlier)
        const problem = await findPlainData(
          records,
          part,
          schemas.resolverOf(topic),
          schemas.formats,
        )
        if (problem !== undefined) problems.push(problem)
      }
    }
    return problems
  }

  async *#recordsOf(target: string, earlier: WriteProgress): AsyncGenerator<readonly RecordData[]> {
    for await (const { topic, records, rows } of this.#unwritten(earlier)) {
      if (topic !== target) continue
      for (let start = 0; start < rows.length; start += CHECKED_ROWS) {
        yield rows.slice(start, start + CHECKED_ROWS).map((row) => records.recordAt(row))
      }
    }
  }

  #isSelected(source: number, offset: number): boolean {
    if (this.#fixedRanges === undefined) return true
    const range = this.#fixedRanges.get(source)
    return range !== undefined && range.from <= offset && offset < range.to
  }

  /** Finds the ranges and the bare letters. @returns the target topics */
  async #survey(): Promise<Iterable<string>> {
    const { to } = this.options
    const origins = new Map<string, number>()
    for await (const selected of this.selection.read()) {
      const { records } = selected
      for (let row = 0; row < records.count; row++) {
        const partition = records.sourceOf(row)!
        const offset = records.positionOf(row)
        if (!this.#isSelected(partition, offset)) continue
        const range = this.#ranges.get(partition)
        if (range === undefined)
          this.#ranges.set(partition, { partition, from: offset, to: offset + 1 })
        else range.to = offset + 1
        if (records.hasKey(row)) this.#hasKeys = true
        else this.#mayHaveChoices = true
        const origin = selected.originOf(row)
        if (origin !== undefined) {
          countTopic(origins, origin.topic)
          this.#bareLetters.add(selected, row, origin)
        } else if (to === undefined) {
          throw new NoOriginError(`${records.placeOf(row)} has no header with its original topic`)
        }
      }
    }
    return to === undefined ? origins.keys() : [to]
  }

  /** Counts the records that may go to any partition. @throws TypeError if the resume token does not fit */
  async #countChoices(): Promise<void> {
    const count: NextTurn = (topic, source, offset) => {
      this.#roundRobin.add(topic, source, offset)
      return 0
    }
    if (this.#mayHaveChoices) {
      for await (const each of this.selection.read())
        this.#route(this.#bareLetters.restored(each), count)
    }
    this.#roundRobin.check()
  }

  async *#unwritten(earlier: WriteProgress): AsyncGenerator<TopicRows> {
    const nextTurn = this.#roundRobin.turns()
    this.#retryCount = 0
    this.#misplacedCount = 0
    for await (const each of this.selection.read()) {
      const selected = this.#bareLetters.restored(each)
      for (const [topic, rows] of this.#route(selected, nextTurn, earlier)) {
        yield { topic, records: selected.records, rows }
      }
    }
  }

  /** Sets the target partitions. @returns the rows that remain to be written, by topic */
  #route(
    selected: SelectedRecords,
    nextTurn: NextTurn,
    earlier?: WriteProgress,
  ): Map<string, number[]> {
    const { records } = selected
    const byTopic = new Map<string, number[]>()
    for (let row = 0; row < records.count; row++) {
      const source = records.sourceOf(row)!
      const offset = records.positionOf(row)
      if (!this.#isSelected(source, offset)) continue
      const letter = selected.letterAt(row)
      const origin = letter && originOf(letter.headers)
      const topic = this.options.to ?? origin!.topic
      const { partitions } = this.#topics.get(topic)!
      const fixed = fixedPartition(
        records.partitionByKey(row, partitions),
        origin,
        topic,
        partitions,
      )
      const partition = fixed ?? nextTurn(topic, source, offset) % partitions
      if (earlier?.hasWritten(topic, partition, source, offset)) continue
      records.setPartition(row, partition)
      if (letter && hasAttempts(letter)) this.#retryCount++
      if (origin?.topic === topic && (origin.partition ?? 0) >= partitions) this.#misplacedCount++
      const rows = byTopic.get(topic)
      if (rows === undefined) byTopic.set(topic, [row])
      else rows.push(row)
    }
    return byTopic
  }

  /** @returns warnings @throws KafkaError, which explains how to omit the rejected record */
  async #check(input: RecordImport): Promise<string[]> {
    const { options } = this
    try {
      return [
        ...input.check(this.#topics, options.nowMs()),
        ...(await input.validate(this.#topics, options)),
      ]
    } catch (error) {
      if (!(error instanceof RejectedRecordError) || this.selection.count === 1) throw error
      const rejected = await this.#find(error.keyPath)
      if (rejected === undefined) throw error
      const { partition, offset } = rejected
      error.message += `. To resend the other records, use a filter, or run samsa resend with --partition ${partition} --until ${offset}, then with --partition ${partition} --from ${offset + 1}, and with --partition N for any other partition`
      throw error
    }
  }

  async #find(place: string): Promise<{ partition: number; offset: number } | undefined> {
    for await (const { records } of this.selection.read()) {
      const row = records.rows().find((each) => records.placeOf(each) === place)
      if (row !== undefined)
        return { partition: records.sourceOf(row)!, offset: records.positionOf(row) }
    }
    return undefined
  }
}
