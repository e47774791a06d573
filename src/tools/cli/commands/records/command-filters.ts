// Compiles the options that select records by their content.

import { type ByteCondition, byteConditionsOf } from '../../../record-io/display/byte-filter.ts'
import {
  allOf,
  type Condition,
  parseCondition,
  type RecordFilter,
  recordFilter,
  TypeMismatches,
  textFinder,
} from '../../../record-io/display/record-filter.ts'
import { TEXT_FORMS, type TextForm } from '../../../record-io/display/record-texts.ts'
import { UsageError, withUsageErrors } from '../../parsing/usage.ts'
import type { FilterOption, ReadCall } from './options.ts'

/** The forms of a whole key. One of its several fields would also match other keys. */
const KEY_FORMS = TEXT_FORMS.filter((form) => form !== 'part')
type FilterCall = Pick<ReadCall, 'values' | 'has'>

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
export function commandFilters(call: FilterCall): CommandFilters {
  const mismatches = new TypeMismatches()
  const compile = (condition: Condition): CompiledFilter => ({
    condition,
    filter: recordFilter([condition], mismatches),
  })
  const fieldsOf = (
    option: 'filter' | 'key-filter',
    place: 'json' | 'key json',
  ): CompiledFilter[] =>
    call
      .values(option)
      .map((text) =>
        withUsageErrors(`--${option} ${text}`, () => compile(parseCondition(place, text))),
      )
  const key = call.values('key').at(-1)
  const keyForms = keyFormsOf(call)
  const compiled: Record<Exclude<FilterOption, 'key-form'>, readonly CompiledFilter[]> = {
    key: key === undefined ? [] : [keyFilter(key, keyForms)],
    tombstones: call.has('tombstones') ? [compile({ place: 'value', operator: 'is null' })] : [],
    header: call.values('header').map(headerCondition).map(compile),
    search: call
      .values('search')
      .map((text) => compile({ place: 'any', operator: 'contains', text })),
    filter: fieldsOf('filter', 'json'),
    'key-filter': fieldsOf('key-filter', 'key json'),
  }
  const all = Object.values(compiled).flat()
  const conditions = all.map(({ condition }) => condition)
  return {
    conditions,
    filter: allOf(all.map(({ filter }) => filter)),
    mismatches,
    byteConditions: byteConditionsOf(conditions, mismatches),
  }
}

function keyFormsOf({ values }: FilterCall): readonly TextForm[] {
  const text = values('key-form').at(-1)
  if (text === undefined) return KEY_FORMS
  if (values('key').length === 0) throw new UsageError('--key-form requires --key')
  const form = KEY_FORMS.find((each) => each === text)
  if (form !== undefined) return [form]
  throw new UsageError(
    `--key-form ${text}: expected one of ${KEY_FORMS.join(', ')}. For one of a key's several fields, use --key-filter FIELD=VALUE`,
  )
}

function keyFilter(text: string, forms: readonly TextForm[]): CompiledFilter {
  const condition: Condition = { place: 'key', operator: 'is', text, isQuoted: true }
  const findText = textFinder(condition)
  const filter: RecordFilter = (record, decoded) => {
    const form = findText(record.key, decoded?.key)?.form
    return form !== undefined && forms.includes(form)
  }
  return { condition, filter }
}

/** Parses `NAME=TEXT`, or a name alone. @throws UsageError */
function headerCondition(option: string): Condition {
  const [, name, text] = /^([^=]+)(?:=(.*))?$/s.exec(option) ?? []
  if (name === undefined) throw new UsageError(`--header ${option}: expected NAME=TEXT or NAME`)
  if (text === undefined) return { place: 'header', name, operator: 'exists' }
  return { place: 'header', name, operator: 'is', text, isQuoted: true }
}
