import type { Rule } from './rule.ts'

/** Replaces the texts of `unreachable-broker`. */
export const ADVERTISED_CONTROLLER = {
  cause: 'The broker advertises the port of a controller listener, which serves no clients.',
  remedy: 'Set `advertised.listeners` to the port of a broker listener.',
}

/** Replaces the texts of `broker-down`. */
export const INJECTED_OUTAGE = {
  title: 'Injected fault affects a broker',
  cause: 'A fault from the console, the control API or the test is active.',
  remedy: 'End the fault on the Faults page of the console, or where it was injected.',
}

export const CLUSTER_RULES = {
  'broker-down': {
    tone: 'bad',
    title: 'Broker is down',
    cause:
      'The controller has fenced the broker, because it has stopped or sends no heartbeats. If it has no replicas, this is only a note.',
    remedy:
      'Start the broker, and check that it can reach the controller. Unregister it if it is decommissioned.',
  },
  'no-quorum': {
    tone: 'bad',
    title: 'Controller quorum is unavailable',
    cause:
      'A majority of the controllers is down or unreachable, or is still electing a leader. Without a leader, no topic is created, no leader is elected, and stopped brokers remain in the metadata.',
    remedy: 'Start the stopped controllers, and check the network between the nodes.',
  },
  'no-leader': {
    tone: 'bad',
    title: 'Partition has no leader',
    cause:
      'No in-sync replica of the partition is running and reachable, or its leader has just failed and is not replaced yet.',
    remedy: ({ command }) =>
      `Start a broker that has a replica. ${command('brokers')} shows which brokers are down.`,
    absorbs: [
      'broker-down',
      'failed-request',
      'no-response',
      'no-coordinator',
      'growing-lag',
      'not-enough-replicas',
    ],
  },
  'no-coordinator': {
    tone: 'bad',
    title: 'Coordinator is not available',
    cause:
      'The internal topic of the coordinator has no leader, or needs more replicas than the cluster has brokers.',
    remedy:
      'Start the missing brokers. On one broker, set `offsets.topic.replication.factor`, `transaction.state.log.replication.factor` and `transaction.state.log.min.isr` to 1.',
  },
  'unreachable-broker': {
    tone: 'bad',
    title: 'Advertised address is unreachable',
    cause:
      'After the bootstrap connection, clients connect to the address that the broker advertises.',
    remedy:
      'Start the broker if it has just stopped. Otherwise, set `advertised.listeners` to an address that clients can reach. For clients in containers, start samsa with `--docker-port`.',
  },
  'differs-from-project': {
    tone: 'info',
    title: 'Broker differs from its project file',
    cause:
      'A file was edited after the start, the broker runs another release, the data directory has edited or incomplete seed data, or a stricter retention is not confirmed.',
    remedy:
      '`samsa up` applies edited files. `samsa up --accept-data-loss` lets stricter settings delete records. `samsa up --fresh` renames the data directory, and loads the seed again.',
  },
  'not-enough-replicas': {
    tone: 'bad',
    title: 'Too few in-sync replicas',
    cause: 'A write with `acks=all` needs `min.insync.replicas` replicas in sync.',
    remedy: ({ topics, configValue = '1', command }) => [
      'Start the missing brokers.',
      topics &&
        `To accept writes without them, run ${command('configs set', ['topic', topics[0]!, `min.insync.replicas=${configValue}`])}.`,
    ],
  },
} as const satisfies Record<string, Rule>
