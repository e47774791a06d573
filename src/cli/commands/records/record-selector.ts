import type { RecordModel } from '../../../operations/models.js'
import { obstacleFinder } from '../../../record-io/display/filter-obstacle.js'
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
  mergeUntested,
  NO_UNTESTED,
  summarizeUntested,
  untestedWarnings,
} from '../../../record-io/display/untested-records.js'
import type { CommandContext } from '../../context/command.js'
import { withUsageErrors } from '../../parsing/usage.js'
import { type DecodedRecord, RecordDecoder } from './record-decoder.js'

/** Maximum number of records that are decoded together. */
const CHUNK_RECORDS = 2000
export const FILTER_OPTIONS = ['key', 'search', 'filter', 'key-filter']

export interface SelectorMode {
  /** Whether the read has no end, so that problems are reported as they occur. */
  readonly follows: boolean
  /** Whether to leave keys and values undecoded. */
  readonly isRaw: boolean
  /** Receives the warning about records that the filter could not test. */
  readonly warn: (warning: string) => void
}

/** Decodes records, and applies the filters of a command. */
export interface RecordSelector {
  select(models: readonly RecordModel[]): AsyncIterable<readonly DecodedRecord[]>
  /** Rules out most records that `select` would, at less cost. */
  readonly mayMatch: RecordFilter
  /** Reports the problems of the filters. @throws UsageError */
  finish(): void
  close(): Promise<void>
}

/** @throws UsageError */
export async function openSelector(
  call: CommandContext,
  mode: SelectorMode,
): Promise<RecordSelector> {
  const mismatches = new TypeMismatches()
  const filter = filterOf(call, mismatches)
  const findObstacle = obstacleFinder(mode.isRaw ? [] : conditionsOf(call))
  let untested = NO_UNTESTED
  const matches = ({ model: { partition, offset }, data, decoded }: DecodedRecord): boolean => {
    const isMatch = filter(data, decoded)
    const problem = findObstacle(data, decoded, isMatch)
    if (problem !== undefined) {
      untested = mergeUntested(
        untested,
        summarizeUntested([{ partition, offset, problem, isMatch }]),
      )
    }
    return isMatch
  }
  const { warn } = mode
  const reported = new Set<string>()
  const reportMismatches = (): void => {
    const messages = [
      ...mismatches.messages.map((message) => `${message}; such values match only !=`),
      ...mismatches.absentFields.map((path) => `no record tested has the field ${path}`),
    ]
    for (const message of messages) {
      if (!reported.has(message)) call.notify(message)
      reported.add(message)
    }
    for (const warning of untestedWarnings(untested, 'command')) warn(warning)
    untested = NO_UNTESTED
  }
  const decoder = await RecordDecoder.open(call, mode.isRaw)
  return {
    async *select(models) {
      for (let start = 0; start < models.length; start += CHUNK_RECORDS) {
        const records = await decoder.decode(models.slice(start, start + CHUNK_RECORDS))
        yield records.filter(matches)
      }
      if (mode.follows) reportMismatches()
    },
    mayMatch: (record) => !decoder.ignores(record) || filter(record),
    finish: () => {
      withUsageErrors('invalid filter', () => mismatches.check())
      reportMismatches()
    },
    close: () => decoder.close(),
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
