import { errorMismatch } from '../../support/requests/expected-errors.ts'
import type { Exchange } from '../../support/requests/session.ts'
import type { Difference } from './difference.ts'

/**
 * Checks Apache Kafka's responses against the errors that a script's steps expect.
 *
 * @param steps the exchanges of a run against any broker, because recordings store no expectations
 */
export function unmetExpectations(
  steps: readonly Exchange[],
  kafka: readonly Exchange[],
): Difference[] {
  return steps.flatMap(({ label, expected }, index) => {
    const exchange = kafka[index]
    // The comparison of the responses reports runs whose steps differ.
    if (expected === undefined || exchange?.label !== label) return []
    const mismatch = errorMismatch(expected, exchange.response)
    return mismatch === undefined ? [] : [{ label, fields: [`${mismatch} from Apache Kafka`] }]
  })
}
