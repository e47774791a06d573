import { startWithKafkaDefaults } from './kafka-defaults.ts'
import { watchProblems } from './problems.ts'
import type { Teardown } from './teardown.ts'

/** Removes delays that tests do not need. */
const QUICK = { 'group.initial.rebalance.delay.ms': '0' }
/** Postpones the first retention check, which would delete the records that have a fixed timestamp. */
const WITHOUT_RETENTION = { 'log.initial.task.delay.ms': '3600000' }

/**
 * Returns the address of the broker under test. Starts a new broker unless SAMSA_TEST_BOOTSTRAP names one,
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
  const broker = await startWithKafkaDefaults({
    ...(deliberate && { controlPort: 0 }),
    config: { ...QUICK, ...WITHOUT_RETENTION, ...config },
  })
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
