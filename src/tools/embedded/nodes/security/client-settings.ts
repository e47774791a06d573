import { jaasText } from '../../../../protocol/java/jaas-text.ts'
import { LOGIN_MODULES } from '../../../../security/sasl/jaas-config.ts'
import type { ClientAccess, Login, SaslMechanism } from './client-access.ts'

/** TLS options for Node clients. All values are PEM. */
export interface ClientTlsOptions {
  ca: string
  cert?: string
  key?: string
}

export function nodeTls({ authority, identity }: ClientAccess): ClientTlsOptions | undefined {
  if (authority === undefined) return undefined
  const own = identity && { cert: identity.certificate, key: identity.key }
  return { ca: authority, ...own }
}

/** Returns librdkafka's security settings, with inline PEM instead of `ssl.ca.location` and similar files. */
export function librdkafkaSecurity(security: ClientAccess): Record<string, string> {
  const { protocol, authority, identity, login } = security
  if (protocol === 'PLAINTEXT') return {}
  return {
    'security.protocol': protocol.toLowerCase(),
    ...(authority === undefined ? {} : { 'ssl.ca.pem': authority }),
    ...(identity && { 'ssl.certificate.pem': identity.certificate, 'ssl.key.pem': identity.key }),
    ...(login && {
      'sasl.mechanism': login.mechanism,
      'sasl.username': login.user,
      'sasl.password': login.password,
    }),
  }
}

/** Returns the security settings for Java clients 2.7 and later. Older ones need a truststore file. */
export function javaSecurity(security: ClientAccess): Record<string, string> {
  const { protocol, authority, identity, login } = security
  if (protocol === 'PLAINTEXT') return {}
  return {
    'security.protocol': protocol,
    ...(authority === undefined
      ? {}
      : { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': authority }),
    ...(identity && {
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.certificate.chain': identity.certificate,
      'ssl.keystore.key': identity.key,
    }),
    ...(login && { 'sasl.mechanism': login.mechanism, 'sasl.jaas.config': jaasOf(login) }),
  }
}

/** Returns the JAAS login module of a mechanism. */
export const moduleOf = (mechanism: SaslMechanism): string =>
  mechanism === 'PLAIN' ? LOGIN_MODULES.plain : LOGIN_MODULES.scram

const jaasOf = ({ mechanism, user, password }: Login): string =>
  jaasText(moduleOf(mechanism), { username: user, password })
