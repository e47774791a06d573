import { writePrivateFile } from '../../../env/disk/host-files.js'
import type { ClientAccess } from '../../../harness/nodes/security/client-access.js'
import {
  javaSecurity,
  librdkafkaSecurity,
} from '../../../harness/nodes/security/client-settings.js'
import { propertiesText } from '../../../protocol/java/properties.js'
import type { LoginFiles } from '../../discovery/started.js'
import {
  AUTHORITY_FILE,
  AUTHORITY_KEY_FILE,
  type Credentials,
  PASSWORDS_FILE,
} from './credentials.js'

const JOIN_FILE = 'join.properties'
const TRUSTSTORE_FILE = 'truststore.p12'
/** The truststore holds no secrets, but Java clients require a password. */
export const TRUSTSTORE_PASSWORD = 'changeit'

/**
 * Writes the generated passwords, the certificate authority and the settings for joining nodes, readable
 * only by their owner.
 *
 * @returns the path of the settings for joining nodes, if there are any
 */
export async function writeCredentials(
  { security: { tls }, generatedPasswords, node }: Credentials,
  directory: string,
): Promise<string | undefined> {
  const write = (name: string, content: string | Buffer): void =>
    writePrivateFile(`${directory}/${name}`, content)
  if (generatedPasswords.size > 0) write(PASSWORDS_FILE, propertiesText(generatedPasswords))
  if (tls !== undefined) {
    const { key, certificate } = tls.authority
    const { truststore } = await import('../../../security/tls/stores/truststore.js')
    write(AUTHORITY_KEY_FILE, key)
    write(AUTHORITY_FILE, certificate)
    write(TRUSTSTORE_FILE, truststore(certificate, TRUSTSTORE_PASSWORD))
  }
  if (node?.joining === undefined) return undefined
  // The leading line break makes it safe to append this to a file that does not end with one.
  const header = '\n# Append to the server.properties of each joining node. Contains secrets.\n'
  write(JOIN_FILE, header + propertiesText(node.joining))
  return `${directory}/${JOIN_FILE}`
}

/**
 * Writes client configuration files for each user, readable only by their owner.
 *
 * @param bootstrap comma-separated `host:port` addresses
 * @param directory an absolute path
 */
export function writeLoginFiles(
  { security }: Credentials,
  bootstrap: string,
  directory: string,
): readonly LoginFiles[] {
  return security.clientUsers.map((user, index) => {
    // The first user's files have fixed names.
    const suffix = index === 0 ? '' : `-${encodeURIComponent(user!)}`
    const properties = `${directory}/client${suffix}.properties`
    const kcat = `${directory}/kcat${suffix}.conf`
    const client = security.forClient({ user })
    const javaSettings = { 'bootstrap.servers': bootstrap, ...javaSecurity(client) }
    writePrivateFile(properties, propertiesText(Object.entries(javaSettings)))
    const identityFile = `${directory}/client${suffix}.pem`
    const { identity } = client
    if (identity)
      writePrivateFile(identityFile, `${identity.certificate.trimEnd()}\n${identity.key}`)
    const settings = kcatSettings(client, bootstrap, directory, identityFile)
    writePrivateFile(
      kcat,
      settings
        .filter(isValidForKcat)
        .map(([name, value]) => `${name}=${value}\n`)
        .join(''),
    )
    const notForKcat = settings.filter((each) => !isValidForKcat(each)).map(([name]) => name)
    return { user, properties, kcat, notForKcat }
  })
}

function kcatSettings(
  client: ClientAccess,
  bootstrap: string,
  directory: string,
  identityFile: string,
): readonly (readonly [name: string, value: string])[] {
  const {
    'ssl.ca.pem': authority,
    'ssl.certificate.pem': certificate,
    'ssl.key.pem': key,
    ...security
  } = librdkafkaSecurity(client)
  return Object.entries({
    'bootstrap.servers': bootstrap,
    ...(authority === undefined ? {} : { 'ssl.ca.location': `${directory}/${AUTHORITY_FILE}` }),
    ...(certificate &&
      key && { 'ssl.certificate.location': identityFile, 'ssl.key.location': identityFile }),
    ...security,
  })
}

/** kcat reads one setting per line and trims the value. */
const isValidForKcat = ([, value]: readonly [string, string]): boolean =>
  !value.includes('\n') && value === value.trim()
