import { encodedData, hasSizeOfLong } from '../../schema-registry/decoding/framing.ts'
import {
  type Condition,
  type DecodedParts,
  type RecordData,
  type RecordFilter,
  recordFilter,
} from './record-filter.ts'

/** Returns the decoding problem that makes a filter's result for a record unreliable, if any. */
export type FindObstacle = (
  record: RecordData,
  decoded: DecodedParts,
  isMatch: boolean,
) => string | undefined

/** The result of one condition. It is unknown if the data that it tests was not decoded. */
type Verdict = 'match' | 'no match' | 'unknown'

/** @param compile creates the filter of one condition */
export function obstacleFinder(
  conditions: readonly Condition[],
  compile: (conditions: readonly Condition[]) => RecordFilter = recordFilter,
): FindObstacle {
  const tests = conditions.map((condition) => conditionTest(condition, compile))
  const negations = conditions.filter(({ operator }) => operator === 'is not')
  return (record, decoded, isMatch) => {
    // Only a negation matches because data is missing.
    if (isMatch) return firstProblem(negations, record, decoded)
    const problem = firstProblem(conditions, record, decoded)
    if (problem === undefined) return undefined
    const failsAnyway = tests.some((test) => test(record, decoded) === 'no match')
    return failsAnyway ? undefined : problem
  }
}

/** Compiles the condition on first use, because most searches decode every record. */
function conditionTest(
  condition: Condition,
  compile: (conditions: readonly Condition[]) => RecordFilter,
): (record: RecordData, decoded: DecodedParts) => Verdict {
  let filter: RecordFilter | undefined
  return (record, decoded) => {
    if (problemOf(condition, record, decoded) !== undefined) return 'unknown'
    filter ??= compile([condition])
    return filter(record, decoded) ? 'match' : 'no match'
  }
}

function firstProblem(
  conditions: readonly Condition[],
  record: RecordData,
  decoded: DecodedParts,
): string | undefined {
  return conditions.map((each) => problemOf(each, record, decoded)).find(Boolean)
}

function problemOf(
  { place }: Condition,
  record: RecordData,
  decoded: DecodedParts,
): string | undefined {
  switch (place) {
    case 'header':
      return undefined
    case 'json':
      return fieldProblem('value', record, decoded)
    case 'key json':
      return fieldProblem('key', record, decoded)
    case 'any':
      return textProblem('value', record, decoded) ?? textProblem('key', record, decoded)
    default:
      return textProblem(place, record, decoded)
  }
}

function fieldProblem(
  part: 'key' | 'value',
  record: RecordData,
  decoded: DecodedParts,
): string | undefined {
  if (decoded[part] !== undefined) return undefined
  const encoded = encodedData(record, part)
  return decoded[`${part}Problem`] ?? (encoded && `schema ${encoded.schema} was not found`)
}

/** Ignores data that may be a 64-bit integer, and only starts like a schema id. */
function textProblem(
  part: 'key' | 'value',
  record: RecordData,
  decoded: DecodedParts,
): string | undefined {
  const problem = decoded[`${part}Problem`]
  const encoded = problem && encodedData(record, part)
  return encoded && hasSizeOfLong(encoded) ? undefined : problem
}
