// Adds to the results of several topics what has matched, and which groups have not committed past them.

import { withTimeout } from '../../../../env/time/clock.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { readableExcerpt } from '../../../../util/json-escapes.ts'
import {
  type GroupStart,
  type GroupStarts,
  TopicGroups,
} from '../../../admin/inspect/topic-groups.ts'
import type { RecordMatch } from '../../../record-io/display/record-matches.ts'
import type { CommandContext } from '../../context/command.ts'
import { queryConsole } from '../common/find-console.ts'
import type { DecodedRecord } from './record-decoder.ts'
import type { RecordSelector } from './record-selector.ts'
import type { TopicSet } from './topic-set.ts'

/** The groups are loaded again after this time, or later if that would dominate a long output. */
const MAX_AGE_MS = 1000
const MIN_AGE_PER_LOAD_TIME = 10
/** Maximum time in ms for the console, which loads on its first request. */
const CONSOLE_TIMEOUT_MS = 2000

export interface ResultDetails {
  /** The groups that read the topic. */
  readonly groups: readonly string[]
  /** Those of them that have not committed past the record. */
  readonly notCommittedBy: readonly string[]
  /** Those that started after the record, and never received it. Absent if there is none. */
  readonly startedAfter?: readonly string[]
  readonly matches: readonly RecordMatch[]
}

export interface ShownRecord extends DecodedRecord {
  readonly details?: ResultDetails
}

export class DetailFinder {
  #groups: TopicGroups | undefined
  #starts: GroupStarts = new Map()
  #loadedTopics: ReadonlySet<string> = new Set()
  #expiresMs = 0
  readonly #warnings = new Set<string>()
  private readonly call: CommandContext
  private readonly topics: TopicSet
  private readonly selector: RecordSelector

  constructor(call: CommandContext, topics: TopicSet, selector: RecordSelector) {
    this.call = call
    this.topics = topics
    this.selector = selector
  }

  async addTo(records: readonly DecodedRecord[]): Promise<readonly ShownRecord[]> {
    if (records.length === 0) return records
    const isCurrent =
      this.call.clock.monotonicMs() < this.#expiresMs &&
      records.every(({ model }) => this.#loadedTopics.has(model.topic))
    if (!isCurrent) await this.#loadGroups()
    return records.map((record) => {
      const startedAfter = this.#groups!.startedAfter(record.model, this.#starts)
      const details: ResultDetails = {
        groups: this.#groups!.groupsOf(record.model.topic),
        notCommittedBy: this.#groups!.notCommittedPast(record.model),
        ...(startedAfter.length > 0 && { startedAfter }),
        matches: this.selector.findMatches(record),
      }
      return { ...record, details }
    })
  }

  /** Only a samsa broker with a console knows where its groups started. */
  async #loadStarts(): Promise<GroupStarts> {
    const abort = new AbortController()
    const query = queryConsole(this.call, '/group-starts', abort.signal)
      .then((starts) => Map.groupBy(starts as readonly GroupStart[], partitionName))
      .catch(() => this.#starts)
    return withTimeout(this.call.clock, CONSOLE_TIMEOUT_MS, query, () => {
      abort.abort()
      return this.#starts
    })
  }

  async #loadGroups(): Promise<void> {
    const { call } = this
    const { names } = this.topics
    const startMs = call.clock.monotonicMs()
    this.#groups = await TopicGroups.load((await call.kafka()).brokers, names)
    this.#loadedTopics = new Set(names)
    const hasGroups = names.some((name) => this.#groups!.groupsOf(name).length > 0)
    if (hasGroups) this.#starts = await this.#loadStarts()
    const nowMs = call.clock.monotonicMs()
    this.#expiresMs = nowMs + Math.max(MAX_AGE_MS, MIN_AGE_PER_LOAD_TIME * (nowMs - startMs))
    for (const warning of this.#groups.warnings) {
      if (!this.#warnings.has(warning)) call.notify(`warning: ${warning}`)
      this.#warnings.add(warning)
    }
  }
}

/** Formats the groups for a table, in which null is a dash. */
export function groupsText(details: ResultDetails): string | null {
  const { groups, notCommittedBy, startedAfter = [] } = details
  if (groups.length === 0) return '(no group)'
  const behind = notCommittedBy.filter((group) => !startedAfter.includes(group))
  return [...behind, ...startedAfter.map((group) => `${group} (started later)`)].join(', ') || null
}

export function matchesText({ matches }: ResultDetails, isTerminal: boolean): string | null {
  const text = [...new Set(matches.map(matchText))].join('; ')
  return (isTerminal ? readableExcerpt(text) : text) || null
}

function matchText({ part, name, form, text }: RecordMatch): string {
  // The key has a column of its own.
  if (part === 'key' && name === undefined) return form === undefined ? 'key' : `key as ${form}`
  if (name === undefined) return `value: ${text}`
  return `${part === 'value' ? '' : `${part} `}${name}: ${text}`
}
