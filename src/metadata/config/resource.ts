/** `org.apache.kafka.common.config.ConfigResource.Type`. */
export const ConfigResourceType = {
  UNKNOWN: 0,
  TOPIC: 2,
  BROKER: 4,
  BROKER_LOGGER: 8,
  CLIENT_METRICS: 16,
  GROUP: 32,
} as const
export type ConfigResourceType = (typeof ConfigResourceType)[keyof typeof ConfigResourceType]

/** A broker config that samsa describes only to a client that requests it by name. Apache Kafka omits it. */
export const SAMSA_MARKER = 'samsa.broker'
