import {
  type ClientAccess,
  type ClientIdentity,
  checkIdentity,
  type Login,
  type SaslMechanism,
} from '../nodes/security/client-access.ts'
import {
  type ClientTlsOptions,
  javaSecurity,
  librdkafkaSecurity,
  nodeTls,
} from '../nodes/security/client-settings.ts'
import { type KafkajsLogEntry, kafkajsLog } from './kafkajs-log.ts'

/** Options for kafkajs: `new Kafka(broker.clients.kafkajs())`. */
export interface KafkajsOptions {
  brokers: string[]
  clientId: string
  /** Logs only errors from your own handlers. Set another level to see kafkajs's own log. */
  logLevel: 1
  logCreator: (logLevel: number) => (entry: KafkajsLogEntry) => void
  retry: { initialRetryTime: number; maxRetryTime: number; retries: number }
  ssl?: ClientTlsOptions
  sasl?: KafkajsLogin
}

/** The `sasl` option of kafkajs. */
export type KafkajsLogin = {
  [M in SaslMechanism]: { mechanism: Lowercase<M>; username: string; password: string }
}[SaslMechanism]

/** Options for `@platformatic/kafka`: `new Producer(broker.clients.platformatic())`. */
export interface PlatformaticOptions {
  bootstrapBrokers: string[]
  clientId: string
  retries: number
  retryDelay: number
  tls?: ClientTlsOptions
  sasl?: { mechanism: SaslMechanism; username: string; password: string }
}

/** Options for librdkafka and clients based on it, such as confluent-kafka and node-rdkafka. */
export interface LibrdkafkaOptions {
  'bootstrap.servers': string
  'client.id': string
  /** Short, so that the client reconnects as soon as the broker is back. */
  'reconnect.backoff.ms': number
  'reconnect.backoff.max.ms': number
  'topic.metadata.refresh.fast.interval.ms': number
  /** False, because the client otherwise takes a second longer to notice that the broker is back. */
  'enable.sparse.connections': boolean
  'security.protocol'?: 'ssl' | 'sasl_plaintext' | 'sasl_ssl'
  'ssl.ca.pem'?: string
  'ssl.certificate.pem'?: string
  'ssl.key.pem'?: string
  'sasl.mechanism'?: SaslMechanism
  'sasl.username'?: string
  'sasl.password'?: string
}

/** Properties for Apache Kafka's Java clients and libraries based on them. */
export interface JavaOptions extends Record<string, string> {
  'bootstrap.servers': string
  'client.id': string
}

/**
 * Connection options for Kafka client libraries, tuned to reconnect and discover topics quickly. Each method
 * takes a client id, or an identity such as `{ user: 'alice' }`.
 */
export interface ClientOptions {
  kafkajs(client?: string | ClientIdentity): KafkajsOptions
  platformatic(client?: string | ClientIdentity): PlatformaticOptions
  librdkafka(client?: string | ClientIdentity): LibrdkafkaOptions
  java(client?: string | ClientIdentity): JavaOptions
}

const CLIENT_ID = 'test'

/**
 * @param bootstrapServers called each time, because the advertised address can change
 * @param securityFor returns a client's credentials, or throws TypeError for an unknown user
 */
export function clientOptions(
  bootstrapServers: () => string,
  securityFor: (client: ClientIdentity) => ClientAccess,
): ClientOptions {
  const brokers = (): string[] => bootstrapServers().split(',')
  const known = (client: string | ClientIdentity = {}) => {
    const identity = typeof client === 'string' ? { clientId: client } : client
    checkIdentity(identity)
    return { clientId: identity.clientId ?? CLIENT_ID, security: securityFor(identity) }
  }
  return {
    kafkajs: (client) => {
      const { clientId, security } = known(client)
      const ssl = nodeTls(security)
      return {
        brokers: brokers(),
        clientId,
        ...kafkajsLog,
        retry: { initialRetryTime: 20, maxRetryTime: 1000, retries: 8 },
        ...(ssl && { ssl }),
        ...(security.login && { sasl: kafkajsLogin(security.login) }),
      }
    },
    platformatic: (client) => {
      const { clientId, security } = known(client)
      const tls = nodeTls(security)
      return {
        bootstrapBrokers: brokers(),
        clientId,
        retries: 8,
        retryDelay: 50,
        ...(tls && { tls }),
        ...(security.login && { sasl: loginOf(security.login) }),
      }
    },
    librdkafka: (client) => {
      const { clientId, security } = known(client)
      return {
        'bootstrap.servers': bootstrapServers(),
        'client.id': clientId,
        'reconnect.backoff.ms': 20,
        'reconnect.backoff.max.ms': 500,
        'topic.metadata.refresh.fast.interval.ms': 20,
        'enable.sparse.connections': false,
        ...librdkafkaSecurity(security),
      }
    },
    java: (client) => {
      const { clientId, security } = known(client)
      return {
        'bootstrap.servers': bootstrapServers(),
        'client.id': clientId,
        'reconnect.backoff.ms': '20',
        'reconnect.backoff.max.ms': '500',
        ...javaSecurity(security),
      }
    },
  }
}

const loginOf = ({ mechanism, user, password }: Login) => ({ mechanism, username: user, password })

const kafkajsLogin = (login: Login): KafkajsLogin =>
  ({ ...loginOf(login), mechanism: login.mechanism.toLowerCase() }) as KafkajsLogin
