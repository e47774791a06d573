import { coordinatorConfigs } from './broker/coordinator.js'
import { logConfigs } from './broker/log.js'
import { networkConfigs } from './broker/network.js'
import { quorumConfigs } from './broker/quorum.js'
import { remoteStorageConfigs } from './broker/remote-storage.js'
import { securityConfigs } from './broker/security.js'

// Without a prototype, V8 makes a hash table at once, and not another shape of object for each of some hundred names.
const table = Object.assign(
  Object.create(null) as object,
  quorumConfigs,
  networkConfigs,
  logConfigs,
)

/** Every configuration of a node (Kafka's `AbstractKafkaConfig.CONFIG_DEF`). */
export const brokerConfigs = Object.assign(
  table,
  coordinatorConfigs,
  remoteStorageConfigs,
  securityConfigs,
)

export type BrokerConfigName = keyof typeof brokerConfigs
