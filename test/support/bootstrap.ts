import { startBroker } from '../../src/index.js'
import type { Teardown } from './teardown.js'

/** Removes delays that tests do not need. */
const QUICK = { 'group.initial.rebalance.delay.ms': '0' }
/** Some scenarios produce records with a fixed timestamp, which the retention check would delete. */
const WITHOUT_RETENTION = { 'log.retention.ms': '-1' }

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
