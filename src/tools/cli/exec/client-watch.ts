import { isBrokerClientId } from '../../capture/inter-broker.ts'
import type { EmbeddedBroker } from '../../embedded/embedded-broker.ts'
import type { EmbeddedCluster } from '../../embedded/embedded-cluster.ts'

/** Returns a function that tests whether a Kafka client has connected to the brokers or an isolated copy. */
export function watchClients(brokers: EmbeddedBroker | EmbeddedCluster): () => boolean {
  let hasRequest = false
  // A reset clears the journal and the histories.
  const listen = ({ journal }: EmbeddedBroker | EmbeddedCluster): void => {
    journal.listen(({ broker, clientId }) => {
      const isToRegistry = broker < 0
      hasRequest ||= !isToRegistry && !isBrokerClientId(clientId)
    })
  }
  listen(brokers)
  const onStart = brokers.isolated.onStart as (
    copy: EmbeddedBroker | EmbeddedCluster,
  ) => Promise<unknown>
  brokers.isolated.onStart = (copy: EmbeddedBroker | EmbeddedCluster) => {
    listen(copy)
    return onStart(copy)
  }
  return () => hasRequest || brokers.parts.instruments.hasClientConnection
}
