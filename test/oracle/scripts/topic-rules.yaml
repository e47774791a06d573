# TopicPolicies.java has the same rules for Apache Kafka.
names: ["shop-.+"]
partitions: { max: 2 }
configs:
  segment.ms: { min: 1000 }
  cleanup.policy: { values: [delete] }
forbiddenConfigs: [compression.type]
