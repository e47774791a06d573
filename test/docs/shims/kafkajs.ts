// Replaces `kafkajs` in snippets, and disconnects their clients afterwards.
import {
  type AdminConfig,
  type ConsumerConfig,
  Kafka as Original,
  type ProducerConfig,
} from 'kafkajs'
import { registerCleanup } from './cleanups.ts'

export class Kafka extends Original {
  override producer(config?: ProducerConfig) {
    return trackClient(super.producer(config))
  }

  override consumer(config: ConsumerConfig) {
    const options = { maxWaitTimeInMs: 200, ...config }
    return trackClient(super.consumer(options))
  }

  override admin(config?: AdminConfig) {
    return trackClient(super.admin(config))
  }
}

function trackClient<C extends { disconnect(): Promise<void> }>(client: C): C {
  registerCleanup('clients', () => client.disconnect())
  return client
}
