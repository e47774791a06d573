/** Apache Kafka's retention of seven days, which every profile except `kafka` turns off. */
export const KAFKA_EXPIRATION: Readonly<Record<string, string>> = {
  'log.retention.hours': '168',
  'offsets.retention.minutes': '10080',
}
