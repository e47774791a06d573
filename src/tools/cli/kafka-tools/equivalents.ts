/** Patterns for the scripts and main classes that are not built in, with the closest commands. */
const EQUIVALENTS: readonly (readonly [RegExp, string])[] = [
  [/client-?metrics/i, 'kafka-configs --entity-type client-metrics'],
  [/dump-?log|metadata-?shell/i, 'samsa decode FILE'],
  [/groups$|Groups?Command$/, 'samsa groups'],
  [/transactions/i, 'samsa transactions'],
  [/server-stop/, 'samsa stop'],
  [/verifiable-?producer/i, 'samsa produce TOPIC'],
  [/(verifiable|share)-?consumer$/i, 'samsa records TOPIC --follow, which joins no group'],
  [
    /application-reset|StreamsResetter/,
    'samsa groups reset, and samsa topics delete for the internal topics',
  ],
  [/mirror-?maker/i, 'samsa export and samsa import, for a single copy'],
  [/schema-registry-start/, 'samsa start --schema-registry'],
  [/zookeeper-server-start|QuorumPeerMain/, 'samsa start, which needs no ZooKeeper'],
]

/** Returns advice for a tool that is not built in. */
export function alternativeTo(name: string): string {
  const [, command] = EQUIVALENTS.find(([pattern]) => pattern.test(name)) ?? []
  return command
    ? `The closest equivalent is ${command}`
    : "Apache Kafka's own tools can connect to samsa"
}
