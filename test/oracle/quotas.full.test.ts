// @tools jdk latest-kafka kafka
// @weight 2
// @timeout 900

import { t } from '#tap'
import { missingForApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { startBroker } from '../support/full-waits.ts'
import { withApacheKafka } from './support/brokers.ts'
import { ThrottlingProbe, WINDOWS } from './support/throttling-probe.ts'

/** Kafka's throttle times vary on a busy machine, because it measures from a request's arrival. */
const TOLERANCE_MS = 500

const missing = missingForApacheKafka()

t.test(
  'throttle times match Apache Kafka when clients exceed their quotas',
  { skip: missing && `needs ${missing}` },
  async (t) => {
    const broker = await startBroker({ profile: 'kafka', config: WINDOWS })
    t.teardown(() => broker.close())
    const ours = await ThrottlingProbe.run(broker.bootstrapServers)
    const theirs = await withApacheKafka(WINDOWS, (bootstrap) => ThrottlingProbe.run(bootstrap))
    t.strictSame(Object.keys(ours).sort(), Object.keys(theirs).sort())
    for (const [label, expected] of Object.entries(theirs)) {
      const found = ours[label]!
      const isSame =
        typeof found === 'number' && typeof expected === 'number'
          ? Math.abs(found - expected) <= TOLERANCE_MS
          : found === expected
      t.ok(isSame, `${label}: ${found}, Apache Kafka ${expected}`)
    }
  },
)
