import type { t } from '#tap'
import type { Exchange } from '../../support/requests/session.ts'
import { unexpectedDifferences } from './deviations.ts'

/** Reports a failure for each of the {@link unexpectedDifferences}. */
export function assertSameResponses(
  test: Pick<typeof t, 'fail' | 'pass'>,
  actual: readonly Exchange[],
  kafka: readonly Exchange[],
  expectedDeviations: readonly Exchange[],
): void {
  const differences = unexpectedDifferences(actual, kafka, expectedDeviations)
  for (const { label, fields } of differences) test.fail(label, { why: fields.join('\n') })
  if (differences.length === 0) test.pass(`${actual.length} responses compared`)
}
