// Builds the TLS settings of a client from the properties of Java or of librdkafka.

import {
  DEFAULT_CIPHERS,
  type SecureContext,
  type SecureContextOptions,
} from '../../env/net/tls.ts'
import type { TlsAdvice, TlsClient } from '../../env/net/tls-client.ts'
import { securityConfigs } from '../../metadata/config/broker/security.ts'
import { Config } from '../../metadata/config/config.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'
import { hasLibrdkafkaNames } from '../librdkafka-names.ts'
import { configuredStores } from './configured-stores.ts'
import { librdkafkaContext } from './librdkafka-context.ts'
import { secureContext } from './secure-context.ts'

type Properties = ReadonlyMap<string, string>

const SSL = 'ssl.'
const HOST_CHECK = 'endpoint.identification.algorithm'
const JAVA_STORE = /^ssl\.(truststore\.|keystore\.(type|key|certificate\.chain)$)/

/**
 * @param prefix replaces `ssl.` in the names, as `schema.registry.ssl.` does
 * @throws ConfigException that names the property, and contains no secrets
 */
export function clientTls(properties: Properties, prefix = SSL): TlsClient {
  const own = new Map<string, string>()
  for (const [name, value] of properties) {
    if (name.startsWith(prefix)) own.set(SSL + name.slice(prefix.length), value)
  }
  const hasJavaStore = own.keys().some((name) => JAVA_STORE.test(name))
  const isLibrdkafka = !hasJavaStore && (hasLibrdkafkaNames(own) || hasLibrdkafkaNames(properties))
  // Without settings, HTTPS keeps Node's security level.
  const defaults = prefix !== SSL && own.size === 0 ? { ciphers: DEFAULT_CIPHERS } : {}
  let context: SecureContext
  try {
    context = isLibrdkafka ? librdkafkaContext(own, defaults) : javaContext(own, defaults)
  } catch (error) {
    if (!(error instanceof ConfigException)) throw error
    throw new ConfigException(error.message.replace(/(?<=^|\s)ssl\./g, prefix))
  }
  const verification = `${prefix.slice(0, -SSL.length)}enable.ssl.certificate.verification`
  const isUnverified =
    isLibrdkafka &&
    prefix.endsWith(SSL) &&
    /^(false|f|0)$/i.test(properties.get(verification) ?? '')
  return {
    context: () => context,
    checksHost: !/^(none)?$/i.test(own.get(SSL + HOST_CHECK)?.trim() ?? 'https'),
    checksIssuer: !isUnverified,
    advice: adviceOf(own, prefix, isLibrdkafka),
  }
}

function javaContext(own: Properties, overrides: SecureContextOptions): SecureContext {
  const settings = new Config(securityConfigs, own)
  const purpose = { isClient: true, trusts: true }
  return secureContext(settings, configuredStores(settings), purpose, overrides)
}

function adviceOf(own: Properties, prefix: string, isLibrdkafka: boolean): TlsAdvice {
  const inline = isLibrdkafka ? 'ca.pem' : 'truststore.certificates'
  const location = isLibrdkafka ? 'ca.location' : 'truststore.location'
  return {
    trust: prefix + (own.has(SSL + inline) ? inline : location),
    ...(prefix.endsWith(SSL) && {
      skipHostCheck: `set ${prefix}${HOST_CHECK} to ${isLibrdkafka ? 'none' : 'an empty string'}`,
    }),
  }
}
