import { startBroker, startCluster } from '../../../src/index.ts'

/** The profile's own timeouts can expire on a busy machine. */
const CLUSTER_TIMEOUTS = {
  'broker.session.timeout.ms': '30000',
  'replica.lag.time.max.ms': '30000',
}

export const startStrict = (nodes: number) =>
  nodes === 1
    ? startBroker({ profile: 'strict' })
    : startCluster({ profile: 'strict', brokers: nodes, config: CLUSTER_TIMEOUTS })
