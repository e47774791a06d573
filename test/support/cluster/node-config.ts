/** `process.roles` */
export type Roles = 'broker,controller' | 'broker' | 'controller'

/** Broker settings for durability and fast failure detection. */
export const FAST_FAILOVER_CONFIG = {
  'default.replication.factor': 3,
  'min.insync.replicas': 2,
  'offsets.topic.replication.factor': 3,
  'offsets.topic.num.partitions': 2,
  'transaction.state.log.replication.factor': 3,
  'transaction.state.log.min.isr': 2,
  'transaction.state.log.num.partitions': 2,
  'broker.heartbeat.interval.ms': 500,
  'broker.session.timeout.ms': 3_000,
  'replica.lag.time.max.ms': 3_000,
  'replica.socket.timeout.ms': 3_000,
  'group.initial.rebalance.delay.ms': 0,
}
