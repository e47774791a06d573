import type { RecordSpan, SkipRecord } from '../../../../protocol/records/record.ts'
import type { RecordModel } from '../../../admin/models.ts'
import { byteFilter } from '../../../record-io/display/byte-filter.ts'
import { type FindObstacle, obstacleFinder } from '../../../record-io/display/filter-obstacle.ts'
import {
  type Condition,
  type RecordFilter,
  searchesTime,
  type TypeMismatches,
} from '../../../record-io/display/record-filter.ts'
import {
  type FindMatches,
  matchFinder,
  type RecordMatch,
} from '../../../record-io/display/record-matches.ts'
import { SpanFilter } from '../../../record-io/display/span-filter.ts'
import {
  mergeUntested,
  NO_UNTESTED,
  summarizeUntested,
  type UntestedRecords,
  untestedWarnings,
} from '../../../record-io/display/untested-records.ts'
import { PARTS, type Part } from '../../../record-io/schemas/schema-id-evidence.ts'
import type { DecodedSpan } from '../../../record-io/schemas/span-decoder.ts'
import { withUsageErrors } from '../../parsing/usage.ts'
import { type CommandFilters, commandFilters } from './command-filters.ts'
import type { ReadCall } from './options.ts'
import { type DecodedRecord, RecordDecoder, SchemaSources } from './record-decoder.ts'

/** Maximum number of records that are decoded together. */
const CHUNK_RECORDS = 2000

/** The places whose conditions depend on the decoding of a part. */
const PLACES_OF: Readonly<Record<Part, readonly Condition['place'][]>> = {
  key: ['any', 'key', 'key json'],
  value: ['any', 'value', 'json'],
}

export interface SelectorMode {
  /** Whether the selection is written to a file or a topic. */
  readonly isWritten?: boolean
  /** Whether the read has no end, so that problems are reported as they occur. */
  readonly follows: boolean
  /** Whether the command can read several topics, so that a message must name its topic. */
  readonly isSeveral: boolean
  /** Whether to leave keys and values undecoded. */
  readonly isRaw: boolean
  /** Receives the warning about records that the filter could not test. */
  readonly warn: (warning: string) => void
  /** Replaces `warn` if the filter has skipped some of them. */
  readonly onLoss?: ((message: string) => void) | undefined
}

/** Decodes the records of one topic, and applies the filters of a command. */
export interface TopicSelector {
  select(models: readonly RecordModel[]): AsyncIterable<readonly DecodedRecord[]>
  /** Whether the command has no filter. */
  readonly selectsAll: boolean
  /** Decodes records that have been selected before. */
  decode(models: readonly RecordModel[]): Promise<readonly DecodedRecord[]>
  /** Rules out most records that `select` would, at less cost. */
  readonly mayMatch: RecordFilter
  /** Rules out most of those before they are decoded, if the filters allow it. Each read needs its own. */
  createSkipper(): SkipRecord | undefined
  /** Returns the decoded parts if `select` would certainly return the record, and report nothing. */
  selectSpan(span: RecordSpan): DecodedSpan | undefined
}

/** The filters of a command, and the problems that they have met in any topic. */
export class RecordSelector {
  readonly #findObstacle: FindObstacle
  #findMatches: FindMatches | undefined
  readonly #topics = new Map<string, TopicSelector>()
  readonly #untested = new Map<string, UntestedRecords>()
  readonly #reported = new Set<string>()
  private readonly call: ReadCall
  private readonly mode: SelectorMode
  private readonly sources: SchemaSources
  private readonly filters: CommandFilters

  private constructor(
    call: ReadCall,
    mode: SelectorMode,
    sources: SchemaSources,
    filters: CommandFilters,
  ) {
    this.call = call
    this.mode = mode
    this.sources = sources
    this.filters = filters
    this.#findObstacle = obstacleFinder(mode.isRaw ? [] : filters.conditions)
  }

  /** @throws UsageError */
  static async open(call: ReadCall, mode: SelectorMode): Promise<RecordSelector> {
    const filters = commandFilters(call)
    return new RecordSelector(call, mode, await SchemaSources.open(call, mode.isRaw), filters)
  }

  get conditions(): readonly Condition[] {
    return this.filters.conditions
  }

  of(topic: string): TopicSelector {
    const selector = this.#topics.get(topic) ?? this.#selectorOf(topic)
    this.#topics.set(topic, selector)
    return selector
  }

  findMatches({ data, decoded }: DecodedRecord): RecordMatch[] {
    this.#findMatches ??= matchFinder(this.filters.conditions)
    return this.#findMatches(data, decoded)
  }

  async acceptDeclaredNames(mismatches: TypeMismatches): Promise<void> {
    for (const topic of this.#topics.keys())
      await this.sources.acceptDeclaredNames(topic, mismatches, this.conditions)
  }

  /** Reports the problems of the filters. @throws UsageError */
  async finish(): Promise<void> {
    await this.acceptDeclaredNames(this.filters.mismatches)
    withUsageErrors('invalid filter', () => this.filters.mismatches.check())
    this.#reportProblems()
  }

  close(): Promise<void> {
    return this.sources.close()
  }

  #selectorOf(topic: string): TopicSelector {
    const { call, mode } = this
    const notify = (message: string): void => call.notify(this.#aboutTopic(topic, message))
    const { filter, conditions, mismatches, byteConditions } = this.filters
    const spanFilter = new SpanFilter(conditions, mismatches)
    const isTested = (part: Part) => conditions.some(({ place }) => PLACES_OF[part].includes(place))
    const options = {
      topic,
      isRaw: mode.isRaw,
      searchesTime: conditions.some(searchesTime),
      decisiveParts: mode.isWritten ? PARTS.filter(isTested) : [],
      notify,
      fieldDecoders: spanFilter.decoders,
    }
    const decoder = new RecordDecoder(call, this.sources, options)
    const isRejected: SkipRecord | undefined =
      spanFilter.decoders.length === 0 ? undefined : (span) => spanFilter.test(span) === false
    return {
      select: (models) => this.#select(decoder, models),
      selectsAll: conditions.length === 0,
      selectSpan: (span) => (spanFilter.test(span) ? decoder.decodeSpan(span) : undefined),
      decode: (models) => decoder.decode(models),
      mayMatch: (record) => !decoder.ignores(record) || filter(record),
      createSkipper: () => {
        if (byteConditions.length === 0) return isRejected
        const skips = byteFilter(byteConditions)
        return (span) => (decoder.ignoresPlain && skips(span)) || isRejected?.(span) === true
      },
    }
  }

  async *#select(
    decoder: RecordDecoder,
    models: readonly RecordModel[],
  ): AsyncGenerator<readonly DecodedRecord[]> {
    for (let start = 0; start < models.length; start += CHUNK_RECORDS) {
      const records = await decoder.decode(models.slice(start, start + CHUNK_RECORDS))
      yield records.filter((record) => this.#matches(record))
    }
    if (this.mode.follows) this.#reportProblems()
  }

  #matches({ model: { topic, partition, offset }, data, decoded }: DecodedRecord): boolean {
    const isMatch = this.filters.filter(data, decoded)
    const problem = this.#findObstacle(data, decoded, isMatch)
    if (problem === undefined) return isMatch
    const untested = summarizeUntested([{ partition, offset, problem, isMatch }])
    this.#untested.set(topic, mergeUntested(this.#untested.get(topic) ?? NO_UNTESTED, untested))
    return isMatch
  }

  #reportProblems(): void {
    const { mismatches } = this.filters
    const notices = [
      ...mismatches.notices,
      ...mismatches.absentFields.map((path) => `no record tested has the field ${path}`),
    ]
    for (const notice of notices) {
      if (!this.#reported.has(notice)) this.call.notify(notice)
      this.#reported.add(notice)
    }
    for (const [topic, untested] of this.#untested) {
      const { warn, onLoss = warn } = this.mode
      const report = untested.skipped > 0 ? onLoss : warn
      for (const warning of untestedWarnings(untested, 'command')) {
        report(this.#aboutTopic(topic, warning))
      }
    }
    this.#untested.clear()
  }

  #aboutTopic(topic: string, message: string): string {
    return this.mode.isSeveral ? `topic ${topic}: ${message}` : message
  }
}
