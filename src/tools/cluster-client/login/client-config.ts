import type { ClientSecurity } from '../../../client/authentication.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { type ClientEnvironment, configuredLogin } from './configured-login.ts'

const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL']

/**
 * Builds client security from Kafka client properties: `security.protocol`, `ssl.*` and `sasl.*`.
 * @returns undefined for PLAINTEXT
 * @throws ConfigException that names the invalid setting and contains no secrets
 */
export async function clientSecurity(
  properties: ReadonlyMap<string, string>,
  environment: ClientEnvironment,
): Promise<ClientSecurity | undefined> {
  const protocol = (properties.get('security.protocol') ?? 'PLAINTEXT').trim().toUpperCase()
  if (!PROTOCOLS.includes(protocol)) {
    throw new ConfigException(
      `Invalid security.protocol ${protocol}: must be one of ${PROTOCOLS.join(', ')}`,
    )
  }
  if (protocol === 'PLAINTEXT') return undefined
  return {
    ...(protocol.endsWith('SSL') && { tls: await brokerTls(properties) }),
    ...(protocol.startsWith('SASL') && { login: await configuredLogin(properties, environment) }),
  }
}

/** Imports the keystore readers lazily, because only TLS clients need them. */
async function brokerTls(properties: ReadonlyMap<string, string>): Promise<ClientSecurity['tls']> {
  const { clientTls } = await import('../../../security/tls/client-tls.ts')
  return clientTls(properties)
}
