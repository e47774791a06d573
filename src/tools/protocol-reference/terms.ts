/** Glossary of the terms that the reference and the console use. */
export const terms: { readonly [term: string]: string } = {
  acks: 'The producer setting that determines when a write counts as successful: once it is sent (`0`), once the leader has appended it (`1`), or once the whole ISR has it (`all`).',
  ACL: 'Access control list entry: a rule that allows or denies a principal an operation, such as reading a topic.',
  batch: 'Records of one partition that a producer sends, and a broker stores, as a unit.',
  'bootstrap server':
    'A broker that a client first connects to, in order to discover the other brokers.',
  broker: 'A node that stores records and serves clients.',
  'classic group':
    'A consumer group in which one member, the group leader, assigns the partitions. With the consumer protocol (KIP-848), the coordinator assigns them.',
  'committed offset':
    'The offset at which a consumer group resumes in a partition: the next one to read.',
  compaction:
    'A cleanup policy that retains at least the latest record for each key, and removes older ones in the background.',
  consumer: 'A client that reads records from topics. Reading does not remove them.',
  'consumer group':
    'Consumers with the same `group.id`. Each partition is assigned to one of them, and each group reads independently of the others.',
  controller:
    'A node that manages cluster metadata, such as topics and partition leaders. Only one controller is active at a time.',
  coordinator:
    'The broker that manages a group or the transactions of a producer. Clients locate it with FindCoordinator.',
  deserializer:
    'Client code that converts the bytes of a key or value to an object. Brokers store only bytes, so it must match the serializer of the producer.',
  epoch:
    'A counter that increases whenever a leader, a producer or a broker incarnation replaces the previous one. Requests with an older epoch are rejected.',
  fenced:
    'A broker is fenced while it is starting, after it shuts down, or when the controller receives no heartbeats from it. It stays registered, but cannot lead partitions and is hidden from clients. A producer or group member is fenced when its epoch is outdated or a newer instance has taken over its id.',
  follower: 'A replica that fetches records from the leader.',
  'high watermark':
    'The offset below which every in-sync replica has the records. Consumers can read only below it.',
  idempotent: 'A producer whose records are written exactly once, even when it retries.',
  ISR: 'In-sync replicas: the leader and the followers that are caught up with it.',
  KRaft:
    'The Raft-based protocol with which controllers elect a leader and replicate the cluster metadata. It replaces ZooKeeper.',
  lag: 'The number of offsets by which a consumer group or a follower is behind the end of a partition.',
  'last stable offset':
    'The offset below which every transaction is complete. Consumers with `isolation.level=read_committed` can read only below it.',
  leader:
    'The replica of a partition that accepts writes and, by default, serves reads. The leader of the quorum is the active controller, and the leader of a classic group is the member that assigns the partitions.',
  offset: 'The position of a record in its partition, starting at 0.',
  partition: 'One of the ordered logs that make up a topic.',
  producer: 'A client that writes records to topics.',
  quorum:
    'The set of voting controllers. A majority must store a metadata record before it is committed.',
  rebalance: 'The reassignment of partitions among the members of a group.',
  record:
    'The unit of data in Kafka, also called a message or an event: a key, a value, a timestamp and headers. By default, the key determines the partition.',
  replica: 'A copy of a partition. Each replica is on a different broker.',
  'replication factor': 'The number of replicas of each partition of a topic.',
  retention:
    'The age (`retention.ms`) or partition size (`retention.bytes`) beyond which the oldest segments are deleted, whether or not a consumer has read them.',
  segment: 'One of the files that make up the log of a partition.',
  'share group':
    'Consumers that read a topic like a queue. Several can read one partition, and each record is acknowledged separately.',
  'tiered storage':
    'Storage of older segments outside the brokers, for example in an object store.',
  tombstone: 'A record with a null value. In a compacted topic, it deletes its key.',
  topic: 'A named stream of records, divided into partitions.',
  transaction:
    'Writes to one or more partitions that are committed or aborted together. A marker ends it in each partition, and occupies one offset.',
  'transaction version':
    'The level of the cluster feature `transaction.version`. From version 2, brokers add partitions to a transaction, and every transaction has its own producer epoch.',
  'under-replicated':
    'A partition whose ISR is smaller than its replication factor, which excludes the replicas that a reassignment is adding.',
}
