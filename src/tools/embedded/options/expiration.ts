// Records and committed offsets expire only if the user configures that.

/**
 * The defaults of every node, unless it has a properties file or runs in the container image. The user's settings
 * override them: `log.retention.hours` has a lower precedence than `log.retention.minutes` and `log.retention.ms`.
 */
export const NO_EXPIRATION: ReadonlyMap<string, string> = new Map([
  ['log.retention.hours', '-1'],
  // This setting has no value for "unlimited". Its maximum is about 4,000 years.
  ['offsets.retention.minutes', '2147483647'],
])

/** Apache Kafka's values of the same settings: seven days. */
export const KAFKA_EXPIRATION: Readonly<Record<string, string>> = {
  'log.retention.hours': '168',
  'offsets.retention.minutes': '10080',
}
