/** The default host, both for listening and for connecting. */
export const DEFAULT_HOST = 'localhost'
/** The default port of Confluent Schema Registry. */
export const DEFAULT_REGISTRY_PORT = 8081
export const DEFAULT_PORT = 9092
export const DEFAULT_ADDRESS = `${DEFAULT_HOST}:${DEFAULT_PORT}`
