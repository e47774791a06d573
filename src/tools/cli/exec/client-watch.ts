import { isBrokerClientId } from '../../capture/inter-broker.js'
import type { TestBroker } from '../../embedded/embedded-broker.js'
import type { TestCluster } from '../../embedded/embedded-cluster.js'

/** Returns a function that tests whether a Kafka client has connected to the brokers or an isolated copy. */
export function watchClients(brokers: TestBroker | TestCluster): () => boolean {
  let hasRequest = false
  // A reset clears the journal and the histories.
  const listen = ({ journal }: TestBroker | TestCluster): void => {
    journal.listen(({ broker, clientId }) => {
      const isToRegistry = broker < 0
      hasRequest ||= !isToRegistry && !isBrokerClientId(clientId)
    })
  }
  listen(brokers)
  const onStart = brokers.isolated.onStart as (copy: TestBroker | TestCluster) => Promise<unknown>
  brokers.isolated.onStart = (copy: TestBroker | TestCluster) => {
    listen(copy)
    return onStart(copy)
  }
  // Only the histories have the connections that were refused before a request.
  const hasConnection = (): boolean =>
    brokers.parts.instruments
      .histories()
      .flatMap(({ connections }) => connections)
      .some(({ clientId }) => !isBrokerClientId(clientId))
  return () => hasRequest || hasConnection()
}
