import { startBroker } from '../../src/index.js'
import type { Teardown } from './teardown.js'

/** Removes delays that tests do not need. */
const QUICK = { 'group.initial.rebalance.delay.ms': '0' }
/** Postpones the first retention check, which would delete the records that have a fixed timestamp. */
const WITHOUT_RETENTION = { 'log.initial.task.delay.ms': '3600000' }

/**
 * Returns the address of the broker under test. Starts a new broker unless SAMSA_TEST_BOOTSTRAP names one,
 * which allows checking the expectations against Apache Kafka.
 */
export async function bootstrapFor(t: Teardown, config: Record<string, string> = {}) {
  const other = process.env.SAMSA_TEST_BOOTSTRAP
  if (other) return other
  const broker = await startBroker({
    profile: 'kafka',
    config: { ...QUICK, ...WITHOUT_RETENTION, ...config },
  })
  t.teardown(() => broker.close())
  return broker.bootstrapServers
}
