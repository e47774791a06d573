import { propertiesText } from '../../../../protocol/java/properties.ts'
import type { BrokerSecurity } from './broker-security.ts'
import type { ClientAccess } from './client-access.ts'
import { javaSecurity, librdkafkaSecurity } from './client-settings.ts'

export const AUTHORITY_FILE = 'ca.pem'

/** The paths of a user's client settings. */
export interface LoginFiles {
  /** Null for a broker without users. */
  readonly user: string | null
  /** For Apache Kafka tools and clients, and for samsa commands. */
  readonly properties: string
  readonly kcat: string
  /** Settings that kcat's file format cannot express, such as a password with a trailing space. */
  readonly notForKcat: readonly string[]
}

export interface WrittenLogin {
  readonly files: LoginFiles
  /** All librdkafka settings. */
  readonly settings: ReadonlyMap<string, string>
}

/** A directory whose files only their owner can read. */
export interface PrivateFiles {
  readonly directory: string
  /** @returns the file's path */
  write(name: string, text: string): string
}

/**
 * Writes client configuration files for each user, readable only by their owner.
 *
 * @param bootstrap comma-separated `host:port` addresses
 */
export function writeLoginFiles(
  security: BrokerSecurity,
  bootstrap: string,
  files: PrivateFiles,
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
