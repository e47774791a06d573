// Compiles the options that select records by their content.

import {
  type ByteCondition,
  fieldCondition,
  textCondition,
} from '../../../record-io/display/byte-filter.js'
import {
  allOf,
  type Condition,
  parseCondition,
  type RecordFilter,
  recordFilter,
  TypeMismatches,
  unquoted,
} from '../../../record-io/display/record-filter.js'
import type { ParsedArguments } from '../../parsing/parser.js'
import { withUsageErrors } from '../../parsing/usage.js'

export const FILTER_OPTIONS = ['key', 'search', 'filter', 'key-filter']

export interface CommandFilters {
  readonly conditions: readonly Condition[]
  readonly filter: RecordFilter
  /** Collects the problems that `filter` meets. */
  readonly mismatches: TypeMismatches
  readonly byteConditions: readonly ByteCondition[]
}

/** @throws UsageError */
export function commandFilters(call: Pick<ParsedArguments, 'values'>): CommandFilters {
  const mismatches = new TypeMismatches()
  const fieldsOf = (option: string, place: 'json' | 'key json') =>
    call.values(option).map((text) =>
      withUsageErrors(`--${option} ${text}`, () => {
        const condition = parseCondition(place, text)
        return { condition, filter: recordFilter([condition], mismatches) }
      }),
    )
  const keys = call
    .values('key')
    .slice(-1)
    .map((text) => {
      const condition: Condition = { place: 'key', operator: 'is', text }
      return { condition, filter: keyFilter(text) }
    })
  const searches = call.values('search').map((text) => {
    const condition: Condition = { place: 'any', operator: 'contains', text }
    return { condition, filter: recordFilter([condition]) }
  })
  const fields = [...fieldsOf('filter', 'json'), ...fieldsOf('key-filter', 'key json')]
  const all = [...keys, ...searches, ...fields]
  const byteConditions = [
    ...[...keys, ...searches].map(({ condition }) => textCondition(condition.text!)),
    // The first field can report a mismatch in a record that fails only a later one.
    ...fields.slice(0, 1).map(({ condition }) => fieldCondition(condition, mismatches)),
  ]
  return {
    conditions: all.map(({ condition }) => condition),
    filter: allOf(all.map(({ filter }) => filter)),
    mismatches,
    byteConditions: byteConditions.filter((each) => each !== undefined),
  }
}

const keyFilter =
  (key: string): RecordFilter =>
  (data, decoded) =>
    key === data.key?.toString() || (decoded?.key !== undefined && key === unquoted(decoded.key))
