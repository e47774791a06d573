// Reads the properties file of a librdkafka client, such as kcat.

import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { jaasText } from '../../../protocol/java/jaas-text.ts'
import { hasLibrdkafkaNames } from '../../../security/librdkafka-names.ts'
import { LOGIN_MODULES } from '../../../security/sasl/jaas-config.ts'
import { isScram } from '../../../security/sasl/scram/mechanism.ts'

type Properties = ReadonlyMap<string, string>

const JAVA_NAMES: Readonly<Record<string, string>> = {
  'metadata.broker.list': 'bootstrap.servers',
  'sasl.mechanisms': 'sasl.mechanism',
}

/**
 * Parses the lines `name=value` as kcat does, and adds the Java client's properties for the brokers and the login.
 *
 * @returns undefined for the file of a Java client
 * @throws ConfigException that contains no secrets
 */
export function parseLibrdkafkaProperties(text: string): Map<string, string> | undefined {
  if (/^\s*(sasl\.jaas\.config|ssl\.truststore\.\w+)\b/m.test(text)) return undefined
  const properties = new Map<string, string>()
  for (const [, name, written] of text.matchAll(/^[ \t]*([^#\s=]+)[ \t]*=(.*)$/gm)) {
    const value = written!.trim().replace(/\\(?=[:=])/g, '')
    properties.set(name!, value)
    if (Object.hasOwn(JAVA_NAMES, name!)) properties.set(JAVA_NAMES[name!]!, value)
  }
  if (!hasLibrdkafkaNames(properties)) return undefined
  if (/^SASL/i.test(properties.get('security.protocol') ?? '')) addLogin(properties)
  return properties
}

function addLogin(properties: Map<string, string>): void {
  const mechanism = properties.get('sasl.mechanism')?.toUpperCase()
  if (mechanism === undefined) return
  properties.set('sasl.mechanism', mechanism)
  if (mechanism === 'OAUTHBEARER') {
    properties.set('sasl.jaas.config', jaasText(LOGIN_MODULES.oauth, oauthOptions(properties)))
  } else if (mechanism === 'PLAIN' || isScram(mechanism)) {
    const username = required(properties, 'sasl.username', mechanism)
    const password = required(properties, 'sasl.password', mechanism)
    const module = isScram(mechanism) ? LOGIN_MODULES.scram : LOGIN_MODULES.plain
    properties.set('sasl.jaas.config', jaasText(module, { username, password }))
  }
}

function required(properties: Properties, name: string, purpose: string): string {
  const value = properties.get(name)
  if (value === undefined) throw new ConfigException(`${name} is required for ${purpose}`)
  return value
}

function oauthOptions(properties: Properties): Record<string, string> {
  if (properties.get('sasl.oauthbearer.method')?.toLowerCase() !== 'oidc') {
    throw new ConfigException(
      "OAUTHBEARER needs sasl.oauthbearer.method=oidc, because samsa cannot run an application's token callback",
    )
  }
  required(properties, 'sasl.oauthbearer.token.endpoint.url', 'sasl.oauthbearer.method=oidc')
  const extensions = properties.get('sasl.oauthbearer.extensions') ?? ''
  const pairs = [...extensions.matchAll(/([^,=\s]+)=([^,]*)/g)]
  return Object.fromEntries(pairs.map(([, name, value]) => [`extension_${name}`, value!.trim()]))
}
