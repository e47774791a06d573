// Replacements for the library's functions, for tests of Kafka's long polls, sessions and heartbeats. Their default
// profile is `test`, which takes none of the shortcuts of `fast`.
import * as samsa from '../../src/index.ts'

export function startBroker(options: samsa.BrokerOptions = {}): Promise<samsa.RunningBroker> {
  return samsa.startBroker({ profile: 'test', ...options })
}

export function startCluster(options: samsa.ClusterOptions = {}): Promise<samsa.RunningCluster> {
  return samsa.startCluster({ profile: 'test', ...options })
}
