import type { Json } from '../../../util/json.ts'
import { withoutBranchName } from '../../schema-registry/decoding/typed-json.ts'
import { splitPath } from '../json/json-path.ts'
import { type Condition, fieldLabel, fieldProbe, type TypeMismatches } from './record-filter.ts'

/** A test that rules out a record by one top-level field of its decoded value. */
export interface FieldRejection {
  readonly field: string
  /** Whether the full filter would now report nothing about a rejected record. */
  isSettled(): boolean
  rejects(value: Json): boolean
}

/**
 * Uses the first condition on a field, because a field can report a mismatch in a record that fails a later one.
 *
 * @param mismatches those of the full filter
 */
export function fieldRejection(
  conditions: readonly Condition[],
  mismatches: TypeMismatches,
): FieldRejection | undefined {
  const condition = conditions.find(({ place }) => place === 'json' || place === 'key json')
  if (condition?.place !== 'json') return undefined
  if (condition.operator === 'is not' || condition.operator === 'is null') return undefined
  const [field, find] = splitPath(condition.name ?? '') ?? []
  if (field === undefined || find === undefined) return undefined
  const label = fieldLabel(condition)
  const fails = fieldProbe(condition)
  return {
    field,
    isSettled: () => mismatches.isSettled(condition, label),
    rejects: (value) => find(value).every((each) => fails(withoutBranchName(each))),
  }
}
