/** The connection properties that librdkafka has and the Java client lacks, as far as samsa reads them. */
export const LIBRDKAFKA_NAMES: readonly string[] = [
  'metadata.broker.list',
  'sasl.mechanisms',
  'sasl.username',
  'sasl.password',
  'sasl.oauthbearer.method',
  'sasl.oauthbearer.config',
  'sasl.oauthbearer.client.id',
  'sasl.oauthbearer.client.secret',
  'sasl.oauthbearer.extensions',
  'enable.ssl.certificate.verification',
  'ssl.crl.location',
  'ssl.curves.list',
  'ssl.sigalgs.list',
  'ssl.engine.location',
  ...['ssl.ca', 'ssl.certificate', 'ssl.key', 'https.ca'].flatMap((prefix) => [
    `${prefix}.location`,
    `${prefix}.pem`,
  ]),
]

export const hasLibrdkafkaNames = (properties: ReadonlyMap<string, string>): boolean =>
  LIBRDKAFKA_NAMES.some((name) => properties.has(name)) ||
  properties.get('ssl.endpoint.identification.algorithm') === 'none'
