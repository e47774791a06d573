import { int, list } from './config-def.ts'
import { listOf } from './validators.ts'

/** Settings of a client metrics subscription (KIP-714). */
export const clientMetricsConfigs = {
  'interval.ms': int(300_000, 'MEDIUM', {
    description: 'Interval in ms at which clients push their metrics.',
  }),
  match: list([], 'MEDIUM', {
    description: 'Client selectors of the form name=pattern. A client must match all of them.',
    validator: listOf({ emptyAllowed: true }),
  }),
  metrics: list([], 'MEDIUM', {
    description: 'Name prefixes of the metrics that clients push.',
    validator: listOf({ emptyAllowed: true }),
  }),
}
