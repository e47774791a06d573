// Reads the properties file of a librdkafka client, such as kcat, under the names of the Java client.

import { readNamedFile } from '../../../env/disk/host-files.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { jaasText } from '../../../protocol/java/jaas-text.ts'
import { LOGIN_MODULES } from '../../../security/sasl/jaas-config.ts'
import { isScram } from '../../../security/sasl/scram/mechanism.ts'
import { textOrLatin1 } from '../../../util/text.ts'

const JAVA_NAMES: Readonly<Record<string, string>> = {
  'metadata.broker.list': 'bootstrap.servers',
  'sasl.mechanisms': 'sasl.mechanism',
  'sasl.oauthbearer.client.id': 'sasl.oauthbearer.client.credentials.client.id',
  'sasl.oauthbearer.client.secret': 'sasl.oauthbearer.client.credentials.client.secret',
}

/** The Java property that takes the text of each PEM property, or of the file that it names. */
const PEM_NAMES: Readonly<Record<string, string>> = {
  'ssl.ca': 'ssl.truststore.certificates',
  'ssl.certificate': 'ssl.keystore.certificate.chain',
  'ssl.key': 'ssl.keystore.key',
}

const OWN_PROPERTY =
  /^\s*(metadata\.broker\.list|sasl\.(mechanisms|username|password)|sasl\.oauthbearer\.(method|config|client\.id)|ssl\.(ca|certificate|key)\.(location|pem)|ssl\.endpoint\.identification\.algorithm(?=\s*=\s*none))\s*=/m

export const isLibrdkafkaFile = (text: string): boolean =>
  OWN_PROPERTY.test(text) && !/^\s*(sasl\.jaas\.config|ssl\.truststore\.\w+)\b/m.test(text)

/**
 * Parses the lines `name=value`, which have no escapes. Other properties keep their names.
 * @throws ConfigException that contains no secrets
 */
export function parseLibrdkafkaProperties(text: string): Map<string, string> {
  const properties = new Map<string, string>()
  for (const [, name, value] of text.matchAll(/^[ \t]*([^#\s=]+)[ \t]*=[ \t]*(.*)$/gm))
    properties.set(Object.hasOwn(JAVA_NAMES, name!) ? JAVA_NAMES[name!]! : name!, value!)
  const protocol = properties.get('security.protocol')?.trim().toUpperCase() ?? ''
  if (protocol.endsWith('SSL')) convertTls(properties)
  if (protocol.startsWith('SASL')) convertLogin(properties)
  return properties
}

function take(properties: Map<string, string>, name: string): string | undefined {
  const value = properties.get(name)
  properties.delete(name)
  return value
}

function convertTls(properties: Map<string, string>): void {
  if (properties.get('ssl.endpoint.identification.algorithm')?.trim() === 'none')
    properties.set('ssl.endpoint.identification.algorithm', '')
  for (const [prefix, javaName] of Object.entries(PEM_NAMES)) {
    const path = take(properties, `${prefix}.location`)?.trim()
    // `probe` selects the system's certificates, which are the default.
    const pem = take(properties, `${prefix}.pem`) ?? (path === 'probe' ? '' : readPem(prefix, path))
    if (!pem) continue
    properties.set(javaName, pem)
    properties.set(javaName.replace(/store\..*/, 'store.type'), 'PEM')
  }
}

function readPem(prefix: string, path: string | undefined): string | undefined {
  try {
    return path && textOrLatin1(readNamedFile(path))
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const reason = { ENOENT: 'no such file', EISDIR: 'specify a PEM file, not a directory' }[code!]
    throw new ConfigException(`${prefix}.location=${path}: ${reason ?? message}`)
  }
}

function convertLogin(properties: Map<string, string>): void {
  const mechanism = properties.get('sasl.mechanism')?.trim().toUpperCase()
  if (mechanism === undefined) return
  properties.set('sasl.mechanism', mechanism)
  if (mechanism === 'OAUTHBEARER') {
    properties.set('sasl.jaas.config', jaasText(LOGIN_MODULES.oauth, oauthOptions(properties)))
  } else if (mechanism === 'PLAIN' || isScram(mechanism)) {
    const [username, password] = ['sasl.username', 'sasl.password'].map((name) => {
      const value = take(properties, name)
      if (value === undefined) throw new ConfigException(`${name} is required for ${mechanism}`)
      return value
    })
    const module = isScram(mechanism) ? LOGIN_MODULES.scram : LOGIN_MODULES.plain
    properties.set(
      'sasl.jaas.config',
      jaasText(module, { username: username!, password: password! }),
    )
  }
}

function oauthOptions(properties: Map<string, string>): Record<string, string> {
  if (take(properties, 'sasl.oauthbearer.method')?.trim().toLowerCase() !== 'oidc') {
    throw new ConfigException(
      "OAUTHBEARER needs sasl.oauthbearer.method=oidc, because samsa cannot run an application's token callback",
    )
  }
  const extensions = take(properties, 'sasl.oauthbearer.extensions') ?? ''
  const pairs = [...extensions.matchAll(/([^,=\s]+)=([^,]*)/g)]
  return Object.fromEntries(pairs.map(([, name, value]) => [`extension_${name}`, value!.trim()]))
}
