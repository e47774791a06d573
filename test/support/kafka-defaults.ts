import { type BrokerOptions, type RunningBroker, startBroker } from '../../src/index.ts'

/** Starts a broker with all of Apache Kafka's defaults. */
export function startWithKafkaDefaults(options: BrokerOptions = {}): Promise<RunningBroker> {
  return startBroker({ ...options, profile: 'kafka' })
}
