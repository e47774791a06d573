import type { Disk } from '../../../../env/disk/disk.ts'
import { systemRandom } from '../../../../env/random.ts'
import type { NewRecord } from '../../../../metadata/record.ts'
import { entriesOf } from '../../../../node/node-properties.ts'
import { propertiesText } from '../../../../protocol/java/properties.ts'
import { LOGIN_MODULES } from '../../../../security/sasl/jaas-config.ts'
import { isScram } from '../../../../security/sasl/scram/mechanism.ts'
import { scramRecord } from '../../../../security/sasl/scram/scram-argument.ts'
import type { Environment } from '../../parsing/environment.ts'
import { BITNAMI_CONFIG_DIRECTORY, mountedFile } from './bitnami.ts'
import {
  controllerNames,
  interBrokerListener,
  listenerProtocols,
  type Settings,
  setDefault,
} from './listeners.ts'

const JAAS_FILE = 'java.security.auth.login.config'
const MECHANISMS = 'sasl.enabled.mechanisms'
const DEFAULT_MECHANISMS = 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512'
const DEFAULT_USER = 'user'
const DEFAULT_PASSWORD = 'bitnami'

type User = readonly [name: string, password: string]

/** The users that the variables define for one mechanism of a listener. */
interface Login {
  readonly mechanism: string
  readonly users: readonly User[]
  /** Whether the JAAS configuration was generated from the variables. */
  readonly isGenerated: boolean
}

/**
 * Generates the JAAS configuration of each SASL listener that has none, from Bitnami's user variables.
 *
 * @returns the SCRAM credentials for a new cluster
 * @throws Error with a user-facing message
 */
export function addBitnamiSasl(
  settings: Settings,
  environment: Environment,
  files: Disk,
  warn: (message: string) => void,
): NewRecord[] {
  const listeners = [...listenerProtocols(settings)].filter(([, each]) => each.startsWith('SASL_'))
  const hasUsers = Boolean(environment.KAFKA_CLIENT_USERS || environment.KAFKA_CLIENT_PASSWORDS)
  if (listeners.length === 0 && !hasUsers) return []
  setDefault(settings, MECHANISMS, DEFAULT_MECHANISMS)
  setDefault(settings, JAAS_FILE, mountedFile(files, 'kafka_jaas.conf'))
  if (settings.has(JAAS_FILE) && !hasUsers) return []
  const clients = clientUsers(environment)
  const logins = listeners.flatMap(([name]) => addJaasConfigs(settings, environment, name, clients))
  warnAboutDefaultPasswords(logins, warn)
  const scramUsers = logins
    .filter(({ mechanism }) => isScram(mechanism))
    .flatMap(({ users }) => users)
  return scramCredentials(settings, hasUsers ? [...clients, ...scramUsers] : scramUsers)
}

/** Generates the missing JAAS configurations of one listener. */
function addJaasConfigs(
  settings: Settings,
  environment: Environment,
  listener: string,
  clients: readonly User[],
): Login[] {
  const { node, users } = listenerUsers(settings, environment, listener, clients)
  const prefix = `listener.name.${listener.toLowerCase()}`
  const logins: Login[] = []
  for (const mechanism of mechanismsOf(settings, prefix)) {
    if (mechanism !== 'PLAIN' && !isScram(mechanism)) continue
    const setting = `${prefix}.${mechanism.toLowerCase()}.sasl.jaas.config`
    if (!settings.has(setting)) {
      settings.set(setting, jaasConfig(mechanism, node, users))
      logins.push({ mechanism, users, isGenerated: true })
    } else if (
      node !== undefined &&
      listener === interBrokerListener(settings) &&
      environment.KAFKA_INTER_BROKER_PASSWORD
    ) {
      // A mounted configuration has its own login, but relies on the variables to create that user.
      logins.push({ mechanism, users: [node], isGenerated: false })
    }
  }
  return logins
}

function warnAboutDefaultPasswords(
  logins: readonly Login[],
  warn: (message: string) => void,
): void {
  const names = logins
    .filter(({ isGenerated }) => isGenerated)
    .flatMap(({ users }) => users)
    .filter(([, password]) => password === DEFAULT_PASSWORD)
    .map(([name]) => name)
  if (names.length === 0) return
  warn(
    `These SASL users have the default password of Bitnami's image: ${[...new Set(names)].join(', ')}. Set ` +
      'KAFKA_CLIENT_PASSWORDS, KAFKA_INTER_BROKER_PASSWORD and KAFKA_CONTROLLER_PASSWORD to change it',
  )
}

/** Creates a credential for each enabled SCRAM mechanism and user. A repeated user gets the last password. */
function scramCredentials(settings: Settings, users: readonly User[]): NewRecord[] {
  const enabled = [...settings].flatMap(([name, value]) =>
    name.endsWith(MECHANISMS) ? entriesOf(value) : [],
  )
  const distinctUsers = [...new Map(users)]
  return [...new Set(enabled)]
    .filter(isScram)
    .flatMap((mechanism) =>
      distinctUsers.map(([name, password]) => scramRecord(mechanism, name, password, systemRandom)),
    )
}

const mechanismsOf = (settings: Settings, prefix: string): string[] =>
  entriesOf(settings.get(`${prefix}.${MECHANISMS}`) ?? settings.get(MECHANISMS))

function clientUsers(environment: Environment): User[] {
  const split = (text: string) => text.split(/[,;\s]+/).filter((each) => each !== '')
  const { KAFKA_CLIENT_USERS, KAFKA_CLIENT_PASSWORDS, KAFKA_BROKER_USER, KAFKA_BROKER_PASSWORD } =
    environment
  const names = split(KAFKA_CLIENT_USERS || KAFKA_BROKER_USER || DEFAULT_USER)
  const passwords = split(KAFKA_CLIENT_PASSWORDS || KAFKA_BROKER_PASSWORD || DEFAULT_PASSWORD)
  if (names.length === passwords.length) return names.map((name, i) => [name, passwords[i]!])
  throw new Error(
    `KAFKA_CLIENT_USERS has ${names.length} entries, but KAFKA_CLIENT_PASSWORDS has ${passwords.length}: ` +
      'specify one password for each user',
  )
}

/** Returns the users that a listener accepts, and the one that this node uses on it. */
function listenerUsers(
  settings: Settings,
  environment: Environment,
  listener: string,
  clients: readonly User[],
): { readonly node?: User; readonly users: readonly User[] } {
  const enabled = mechanismsOf(settings, `listener.name.${listener.toLowerCase()}`)
  const preferred = enabled.includes('PLAIN') ? 'PLAIN' : enabled[0]
  if (controllerNames(settings).includes(listener)) {
    setDefault(settings, 'sasl.mechanism.controller.protocol', preferred)
    const mechanism = settings.get('sasl.mechanism.controller.protocol')
    setDefault(settings, `listener.name.${listener.toLowerCase()}.${MECHANISMS}`, mechanism)
    const node: User = [
      environment.KAFKA_CONTROLLER_USER || 'controller_user',
      environment.KAFKA_CONTROLLER_PASSWORD || DEFAULT_PASSWORD,
    ]
    return { node, users: [node] }
  }
  if (listener !== interBrokerListener(settings)) return { users: clients }
  setDefault(settings, 'sasl.mechanism.inter.broker.protocol', preferred)
  const name = environment.KAFKA_INTER_BROKER_USER || DEFAULT_USER
  const password = environment.KAFKA_INTER_BROKER_PASSWORD || new Map(clients).get(name)
  const node: User = [name, password ?? DEFAULT_PASSWORD]
  return { node, users: [...clients, node] }
}

/** Returns a login module with this node's own user and, for PLAIN, the users that it accepts. */
export function jaasConfig(
  mechanism: string,
  own: User | undefined,
  accepted: readonly User[],
): string {
  const quote = (text: string) => `"${text.replace(/["\\]/g, '\\$&').replace(/\n/g, '\\n')}"`
  const options = own === undefined ? [] : [`username=${quote(own[0])} password=${quote(own[1])}`]
  for (const [name, password] of isScram(mechanism) ? [] : accepted) {
    options.push(`${quote(`user_${name}`)}=${quote(password)}`)
  }
  const module = isScram(mechanism) ? LOGIN_MODULES.scram : LOGIN_MODULES.plain
  return `${[module, 'required', ...options].join(' ')};`
}

/** Writes the client configuration files that health checks for Bitnami's image use, unless they are mounted. */
export function writeBitnamiClientFiles(
  settings: Settings,
  environment: Environment,
  files: Disk,
): void {
  if (files.stat(BITNAMI_CONFIG_DIRECTORY) === undefined) return
  const client = new Map([...settings].filter(([name]) => /^ssl\.(key|truststore)/.test(name)))
  const listener = (environment.KAFKA_CLIENT_LISTENER_NAME || 'CLIENT').toUpperCase()
  const protocol = listenerProtocols(settings).get(listener)
  if (protocol !== undefined) client.set('security.protocol', protocol)
  if (protocol?.startsWith('SASL_')) {
    const enabled = mechanismsOf(settings, `listener.name.${listener.toLowerCase()}`)
    const strongest = ['SCRAM-SHA-512', 'SCRAM-SHA-256'].find((each) => enabled.includes(each))
    const mechanism = environment.KAFKA_CLIENT_SASL_MECHANISM || (strongest ?? 'PLAIN')
    client.set('sasl.mechanism', mechanism)
    client.set('sasl.jaas.config', jaasConfig(mechanism, clientUsers(environment)[0], []))
  }
  for (const name of ['producer.properties', 'consumer.properties']) {
    const path = `${BITNAMI_CONFIG_DIRECTORY}/${name}`
    if (files.stat(path) === undefined) files.writeFile(path, Buffer.from(propertiesText(client)))
  }
}
