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
import { withUsageErrors } from '../../parsing/usage.js'
import type { FilterOption, ReadCall } from './options.js'

export interface CommandFilters {
  readonly conditions: readonly Condition[]
  readonly filter: RecordFilter
  /** Collects the problems that `filter` meets. */
  readonly mismatches: TypeMismatches
  readonly byteConditions: readonly ByteCondition[]
}

interface CompiledFilter {
  readonly condition: Condition
  readonly filter: RecordFilter
}

/** @throws UsageError */
export function commandFilters({ values }: Pick<ReadCall, 'values'>): CommandFilters {
  const mismatches = new TypeMismatches()
  const fieldsOf = (option: FilterOption, place: 'json' | 'key json'): CompiledFilter[] =>
    values(option).map((text) =>
      withUsageErrors(`--${option} ${text}`, () => {
        const condition = parseCondition(place, text)
        return { condition, filter: recordFilter([condition], mismatches) }
      }),
    )
  const compiled: Record<FilterOption, readonly CompiledFilter[]> = {
    key: values('key').slice(-1).map(keyFilter),
    search: values('search').map(searchFilter),
    filter: fieldsOf('filter', 'json'),
    'key-filter': fieldsOf('key-filter', 'key json'),
  }
  const all = Object.values(compiled).flat()
  const fields = [...compiled.filter, ...compiled['key-filter']]
  const byteConditions = [
    ...[...compiled.key, ...compiled.search].map(({ condition }) => textCondition(condition.text!)),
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

const keyFilter = (key: string): CompiledFilter => ({
  condition: { place: 'key', operator: 'is', text: key },
  filter: (data, decoded) =>
    key === data.key?.toString() || (decoded?.key !== undefined && key === unquoted(decoded.key)),
})

function searchFilter(text: string): CompiledFilter {
  const condition: Condition = { place: 'any', operator: 'contains', text }
  return { condition, filter: recordFilter([condition]) }
}
