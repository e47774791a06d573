import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'broker → controller',
  purpose:
    'Registers the id, listeners and supported features of a starting broker. The broker remains fenced until its heartbeats show that it has caught up.',
  versions: {
    0: 'Initial version (KIP-631).',
    1: 'Adds a flag for brokers that are migrating from ZooKeeper (KIP-866).',
    2: 'Adds the log directory ids (KIP-858).',
    3: 'Adds the previous broker epoch, which lets the controller detect an unclean shutdown (KIP-966).',
    4: 'Features can have a minimum supported version of 0.',
  },
  errors: [
    'DUPLICATE_BROKER_REGISTRATION',
    'INCONSISTENT_CLUSTER_ID',
    'INVALID_REGISTRATION',
    'NOT_CONTROLLER',
    'CLUSTER_AUTHORIZATION_FAILED',
  ],
  request: {
    clusterId: 'The cluster id of the broker. A controller of another cluster rejects the request.',
    rack: 'The rack of the broker (`broker.rack`), or null if not set.',
    isMigratingZkBroker:
      'Whether the broker is migrating from ZooKeeper. Always false since Kafka 4.0.',
    logDirs: "The ids of the broker's log directories.",
    previousBrokerEpoch:
      'The broker epoch before a clean shutdown. -1 after an unclean shutdown or on the first start.',
  },
  response: {
    brokerEpoch: 'The assigned broker epoch, valid until the next registration. -1 on error.',
  },
}
