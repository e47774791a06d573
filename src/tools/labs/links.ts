import type { Link } from './lab.ts'

const page = (title: string, path: string): Link => ({
  title,
  url: `https://kafka.apache.org/42/${path}`,
})

/** Pages of Kafka's documentation. */
export const DOCS = {
  introduction: page('Introduction', 'getting-started/introduction/'),
  producer: page('The producer', 'design/design/#the-producer'),
  consumer: page('The consumer', 'design/design/#the-consumer'),
  efficiency: page('Efficiency', 'design/design/#efficiency'),
  persistence: page('Persistence', 'design/design/#persistence'),
  delivery: page('Delivery semantics', 'design/design/#message-delivery-semantics'),
  replication: page('Replication', 'design/design/#replication'),
  compaction: page('Log compaction', 'design/design/#log-compaction'),
  protocol: page('Protocol', 'design/protocol/'),
  format: page('Message format', 'implementation/message-format/'),
  offsets: page('Offset tracking', 'implementation/distribution/'),
  producerConfigs: page('Producer configs', 'configuration/producer-configs/'),
  consumerConfigs: page('Consumer configs', 'configuration/consumer-configs/'),
  topicConfigs: page('Topic configs', 'configuration/topic-configs/'),
  operations: page('Basic operations', 'operations/basic-kafka-operations/'),
  rebalance: page('Consumer rebalance protocol', 'operations/consumer-rebalance-protocol/'),
  eligibleLeaders: page('Eligible leader replicas', 'operations/eligible-leader-replicas/'),
  kraft: page('KRaft', 'operations/kraft/'),
  zooKeeper: page('KRaft and ZooKeeper', 'getting-started/zk2kraft/'),
  datacenters: page('Datacenters', 'operations/datacenters/'),
}
