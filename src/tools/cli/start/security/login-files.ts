import { propertiesText } from '../../../../protocol/java/properties.ts'
import type { ClientAccess } from '../../../embedded/nodes/security/client-access.ts'
import {
  javaSecurity,
  librdkafkaSecurity,
} from '../../../embedded/nodes/security/client-settings.ts'
import type { LoginFiles } from '../../discovery/started.ts'
import {
  AUTHORITY_FILE,
  AUTHORITY_KEY_FILE,
  type Credentials,
  PASSWORDS_FILE,
} from './credentials.ts'
import type { GeneratedFiles } from './generated-files.ts'

const JOIN_FILE = 'join.properties'
const TRUSTSTORE_FILE = 'truststore.p12'
/** The truststore holds no secrets, but Java clients require a password. */
export const TRUSTSTORE_PASSWORD = 'changeit'
/** The leading line break makes it safe to append the file to one that does not end with one. */
const JOIN_HEADER = '\n# Append to the server.properties of each joining node. Contains secrets.\n'

/**
 * Writes the generated passwords, the certificate authority and the settings for joining nodes, readable
 * only by their owner.
 *
 * @returns the path of the settings for joining nodes, if there are any
 */
export async function writeCredentials(
  { security: { tls }, generatedPasswords, node }: Credentials,
  files: GeneratedFiles,
): Promise<string | undefined> {
  if (generatedPasswords.size > 0) files.write(PASSWORDS_FILE, propertiesText(generatedPasswords))
  if (tls !== undefined) {
    const { key, certificate } = tls.authority
    const { truststore } = await import('../../../../security/tls/stores/truststore.ts')
    files.write(AUTHORITY_KEY_FILE, key)
    files.write(AUTHORITY_FILE, certificate)
    files.write(TRUSTSTORE_FILE, truststore(certificate, TRUSTSTORE_PASSWORD))
  }
  if (node?.joining === undefined) return undefined
  return files.write(JOIN_FILE, JOIN_HEADER + propertiesText(node.joining))
}

export interface WrittenLogin {
  readonly files: LoginFiles
  /** All librdkafka settings. */
  readonly settings: ReadonlyMap<string, string>
}

/**
 * Writes client configuration files for each user, readable only by their owner.
 *
 * @param bootstrap comma-separated `host:port` addresses
 */
export function writeLoginFiles(
  { security }: Credentials,
  bootstrap: string,
  files: GeneratedFiles,
): readonly WrittenLogin[] {
  return security.clientUsers.map((user, index) => {
    // The first user's files have fixed names.
    const suffix = index === 0 ? '' : `-${encodeURIComponent(user!)}`
    const client = security.forClient({ user })
    const javaSettings = { 'bootstrap.servers': bootstrap, ...javaSecurity(client) }
    const javaText = propertiesText(Object.entries(javaSettings))
    const properties = files.write(`client${suffix}.properties`, javaText)
    const { identity } = client
    const identityFile =
      identity &&
      files.write(`client${suffix}.pem`, `${identity.certificate.trimEnd()}\n${identity.key}`)
    const settings = kcatSettings(client, bootstrap, files.directory, identityFile)
    const kcatLines = settings.filter(isValidForKcat).map(([name, value]) => `${name}=${value}\n`)
    const kcat = files.write(`kcat${suffix}.conf`, kcatLines.join(''))
    const notForKcat = settings.filter((each) => !isValidForKcat(each)).map(([name]) => name)
    return { files: { user, properties, kcat, notForKcat }, settings: new Map(settings) }
  })
}

function kcatSettings(
  client: ClientAccess,
  bootstrap: string,
  directory: string,
  identityFile: string | undefined,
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
    ...(identityFile && {
      'ssl.certificate.location': identityFile,
      'ssl.key.location': identityFile,
    }),
    ...security,
  })
}

/** kcat reads one setting per line and trims the value. */
const isValidForKcat = ([, value]: readonly [string, string]): boolean =>
  !value.includes('\n') && value === value.trim()
