import type { RecordModel } from '../../../operations/models.js'
import { type FindObstacle, obstacleFinder } from '../../../record-io/display/filter-obstacle.js'
import {
  allOf,
  type Condition,
  parseCondition,
  type RecordFilter,
  recordFilter,
  TypeMismatches,
  unquoted,
} from '../../../record-io/display/record-filter.js'
import {
  type FindMatches,
  matchFinder,
  type RecordMatch,
} from '../../../record-io/display/record-matches.js'
import {
  mergeUntested,
  NO_UNTESTED,
  summarizeUntested,
  type UntestedRecords,
  untestedWarnings,
} from '../../../record-io/display/untested-records.js'
import type { CommandContext } from '../../context/command.js'
import { withUsageErrors } from '../../parsing/usage.js'
import { type DecodedRecord, RecordDecoder, SchemaSources } from './record-decoder.js'

/** Maximum number of records that are decoded together. */
const CHUNK_RECORDS = 2000
export const FILTER_OPTIONS = ['key', 'search', 'filter', 'key-filter']

export interface SelectorMode {
  /** Whether the read has no end, so that problems are reported as they occur. */
  readonly follows: boolean
  /** Whether the command can read several topics, so that a message must name its topic. */
  readonly isSeveral: boolean
  /** Whether to leave keys and values undecoded. */
  readonly isRaw: boolean
  /** Receives the warning about records that the filter could not test. */
  readonly warn: (warning: string) => void
}

/** Decodes the records of one topic, and applies the filters of a command. */
export interface TopicSelector {
  select(models: readonly RecordModel[]): AsyncIterable<readonly DecodedRecord[]>
  /** Rules out most records that `select` would, at less cost. */
  readonly mayMatch: RecordFilter
}

/** The filters of a command, and the problems that they have met in any topic. */
export class RecordSelector {
  readonly #mismatches: TypeMismatches
  readonly #filter: RecordFilter
  readonly #findObstacle: FindObstacle
  #findMatches: FindMatches | undefined
  readonly #topics = new Map<string, TopicSelector>()
  readonly #untested = new Map<string, UntestedRecords>()
  readonly #reported = new Set<string>()

  private constructor(
    private readonly call: CommandContext,
    private readonly mode: SelectorMode,
    private readonly sources: SchemaSources,
    filter: RecordFilter,
    mismatches: TypeMismatches,
  ) {
    this.#filter = filter
    this.#mismatches = mismatches
    this.#findObstacle = obstacleFinder(mode.isRaw ? [] : conditionsOf(call))
  }

  /** @throws UsageError */
  static async open(call: CommandContext, mode: SelectorMode): Promise<RecordSelector> {
    const mismatches = new TypeMismatches()
    const filter = filterOf(call, mismatches)
    return new RecordSelector(call, mode, await SchemaSources.open(call), filter, mismatches)
  }

  of(topic: string): TopicSelector {
    const selector = this.#topics.get(topic) ?? this.#selectorOf(topic)
    this.#topics.set(topic, selector)
    return selector
  }

  findMatches({ data, decoded }: DecodedRecord): RecordMatch[] {
    this.#findMatches ??= matchFinder(conditionsOf(this.call))
    return this.#findMatches(data, decoded)
  }

  /** Reports the problems of the filters. @throws UsageError */
  finish(): void {
    withUsageErrors('invalid filter', () => this.#mismatches.check())
    this.#reportProblems()
  }

  close(): Promise<void> {
    return this.sources.close()
  }

  #selectorOf(topic: string): TopicSelector {
    const { call, mode } = this
    const notify = (message: string): void => call.notify(this.#aboutTopic(topic, message))
    const decoder = new RecordDecoder(call, this.sources, { topic, isRaw: mode.isRaw, notify })
    const filter = this.#filter
    return {
      select: (models) => this.#select(decoder, models),
      mayMatch: (record) => !decoder.ignores(record) || filter(record),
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
    const isMatch = this.#filter(data, decoded)
    const problem = this.#findObstacle(data, decoded, isMatch)
    if (problem === undefined) return isMatch
    const untested = summarizeUntested([{ partition, offset, problem, isMatch }])
    this.#untested.set(topic, mergeUntested(this.#untested.get(topic) ?? NO_UNTESTED, untested))
    return isMatch
  }

  #reportProblems(): void {
    const { messages, absentFields } = this.#mismatches
    const notices = [
      ...messages.map((message) => `${message}; such values match only !=`),
      ...absentFields.map((path) => `no record tested has the field ${path}`),
    ]
    for (const notice of notices) {
      if (!this.#reported.has(notice)) this.call.notify(notice)
      this.#reported.add(notice)
    }
    for (const [topic, untested] of this.#untested) {
      for (const warning of untestedWarnings(untested, 'command')) {
        this.mode.warn(this.#aboutTopic(topic, warning))
      }
    }
    this.#untested.clear()
  }

  #aboutTopic(topic: string, message: string): string {
    return this.mode.isSeveral ? `topic ${topic}: ${message}` : message
  }
}

function conditionsOf(call: CommandContext): Condition[] {
  const keys = call.values('key').slice(-1)
  return [
    ...keys.map((text): Condition => ({ place: 'key', operator: 'is', text })),
    ...searchesOf(call),
    ...call.values('filter').map((text) => parseCondition('json', text)),
    ...call.values('key-filter').map((text) => parseCondition('key json', text)),
  ]
}

const searchesOf = (call: CommandContext): Condition[] =>
  call.values('search').map((text) => ({ place: 'any', operator: 'contains', text }))

function filterOf(call: CommandContext, mismatches: TypeMismatches): RecordFilter {
  const fields = (option: string, place: 'json' | 'key json') =>
    call
      .values(option)
      .map((text) =>
        withUsageErrors(`--${option} ${text}`, () =>
          recordFilter([parseCondition(place, text)], mismatches),
        ),
      )
  const filters = [
    ...searchesOf(call).map((each) => recordFilter([each])),
    ...fields('filter', 'json'),
    ...fields('key-filter', 'key json'),
  ]
  const key = call.value('key')
  const hasKey: RecordFilter = (data, decoded) =>
    key === data.key?.toString() || (decoded?.key !== undefined && key === unquoted(decoded.key))
  return allOf(key === undefined ? filters : [hasKey, ...filters])
}
