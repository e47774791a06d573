import { readFileSync } from 'node:fs'
import type { Exchange } from '../../support/requests/session.ts'
import { type Difference, differencesOf } from './difference.ts'
import { unmetExpectations } from './expectations.ts'

/** The anchors of the entries in docs/deviations.md. Tests run in the project root. */
export const documentedIds = new Set(
  readFileSync('docs/deviations.md', 'utf8').match(/(?<=^<a id=")[^"]+/gm),
)

/** Returns the exchanges that a script marks as deviations. */
export function deviationsIn(exchanges: readonly Exchange[]): Exchange[] {
  return exchanges.filter(({ deviation }) => deviation !== undefined)
}

/**
 * Compares samsa's responses with Apache Kafka's. They must be equal, except in an exchange that is marked as a
 * deviation. That exchange must be documented, differ from Kafka's, and equal its entry in `expectedDeviations`.
 * Kafka's responses must also have the errors that the steps expect.
 */
export function unexpectedDifferences(
  actual: readonly Exchange[],
  kafka: readonly Exchange[],
  expectedDeviations: readonly Exchange[],
): Difference[] {
  const fromKafka = differencesOf(actual, kafka).flatMap(({ label, deviation, fields }) => {
    if (deviation === undefined) return [{ label, fields }]
    if (!documentedIds.has(deviation)) {
      return [{ label, fields: [`docs/deviations.md has no entry ${deviation}`] }]
    }
    return fields.length > 0
      ? []
      : [{ label, fields: [`${deviation}: no longer differs from Kafka`] }]
  })
  const fromExpected = differencesOf(deviationsIn(actual), expectedDeviations)
    .filter(({ fields }) => fields.length > 0)
    .map(({ label, fields }) => ({
      label,
      fields: ['differs from the expected response in test/oracle/deviations', ...fields],
    }))
  return [...fromKafka, ...fromExpected, ...unmetExpectations(actual, kafka)]
}
