import { startBroker } from '../../src/index.ts'
import { watchProblems } from './problems.ts'
import type { Teardown } from './teardown.ts'

/**
 * Returns the address of the broker under test. Starts one with the default profile unless SAMSA_TEST_BOOTSTRAP names one,
 * which allows checking the expectations against Apache Kafka.
 *
 * @param deliberate if present, the test fails if the diagnosis finds a problem that matches none of these
 */
export async function bootstrapFor(
  t: Teardown,
  config: Record<string, string> = {},
  deliberate?: readonly RegExp[],
) {
  const other = process.env.SAMSA_TEST_BOOTSTRAP
  if (other) return other
  const broker = await startBroker({ ...(deliberate && { controlPort: 0 }), config })
  const stopWatching = deliberate && watchProblems(broker, deliberate)
  t.teardown(async () => {
    try {
      await stopWatching?.()
    } finally {
      await broker.close()
    }
  })
  return broker.bootstrapServers
}
