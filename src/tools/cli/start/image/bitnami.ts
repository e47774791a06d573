import type { Disk } from '../../../../env/disk/disk.ts'
import { singleNodeProperties } from '../../../../metadata/config/defaults.ts'
import { entriesOf } from '../../../../node/node-properties.ts'
import { textOrLatin1 } from '../../../../util/text.ts'
import type { Environment } from '../../parsing/environment.ts'
import {
  CONTROLLER,
  CONTROLLER_NAMES,
  listenerProtocols,
  type Settings,
  setDefault,
} from './listeners.ts'
import { readSecret } from './secrets.ts'

export const BITNAMI_PREFIX = 'KAFKA_CFG_'
export const BITNAMI_CONFIG_DIRECTORY = '/opt/bitnami/kafka/config'
/** Files in the first directory override those in the second. */
const CONFIG_DIRECTORIES = ['/bitnami/kafka/config', BITNAMI_CONFIG_DIRECTORY]

/** Variables of Bitnami's image that are not broker settings. Each can be given as a file in `NAME_FILE`. */
const VARIABLES: ReadonlySet<string> = new Set([
  'KAFKA_BROKER_PASSWORD',
  'KAFKA_BROKER_USER',
  'KAFKA_CERTIFICATE_PASSWORD',
  'KAFKA_CLIENT_LISTENER_NAME',
  'KAFKA_CLIENT_PASSWORDS',
  'KAFKA_CLIENT_SASL_MECHANISM',
  'KAFKA_CLIENT_USERS',
  'KAFKA_CONTROLLER_PASSWORD',
  'KAFKA_CONTROLLER_USER',
  'KAFKA_ENABLE_KRAFT',
  'KAFKA_INITIAL_CONTROLLERS',
  'KAFKA_INTER_BROKER_PASSWORD',
  'KAFKA_INTER_BROKER_USER',
  'KAFKA_KRAFT_BOOTSTRAP_SCRAM_USERS',
  'KAFKA_KRAFT_CLUSTER_ID',
  'KAFKA_SKIP_KRAFT_STORAGE_INIT',
  'KAFKA_TLS_TRUSTSTORE_FILE',
  'KAFKA_TLS_TYPE',
])
const CLIENT_AUTH = /^KAFKA_TLS_(\w+_)?CLIENT_AUTH$/

/** Old names that Bitnami's image still reads, with the variables that they override. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ['KAFKA_CLIENT_LISTENER', 'KAFKA_CLIENT_LISTENER_NAME'],
  ['KAFKA_MAX_MESSAGE_BYTES', 'KAFKA_CFG_MESSAGE_MAX_BYTES'],
  ['KAFKA_SEGMENT_BYTES', 'KAFKA_CFG_LOG_SEGMENT_BYTES'],
])

export const isBitnamiVariable = (name: string): boolean =>
  VARIABLES.has(name) || VARIABLES.has(name.replace(/_FILE$/, '')) || CLIENT_AUTH.test(name)

/** Tests whether the environment was written for Bitnami's image, whose defaults then apply. */
export const isForBitnami = (environment: Environment): boolean =>
  Object.keys(environment).some(
    (name) =>
      name.startsWith(BITNAMI_PREFIX) ||
      name === 'ALLOW_PLAINTEXT_LISTENER' ||
      isBitnamiVariable(name),
  )

/** Renames the old variables in an environment for Bitnami's image. The other images ignore them. */
export function withBitnamiAliases(environment: Environment): Environment {
  if (!isForBitnami(environment)) return environment
  const renamed = { ...environment }
  for (const [alias, name] of ALIASES) {
    if (renamed[alias]) renamed[name] = renamed[alias]
    delete renamed[alias]
  }
  return renamed
}

/** Replaces each variable for which `NAME_FILE` is set with that file's content. */
export function withFileVariables(environment: Environment, files: Disk): Environment {
  const read = [...VARIABLES].flatMap((name) => {
    const path = environment[`${name}_FILE`]
    return path ? [[name, readSecret(files, path, `${name}_FILE`)]] : []
  })
  return { ...environment, ...Object.fromEntries(read) }
}

/** Returns the path of a file that is mounted in one of Bitnami's configuration directories. */
export const mountedFile = (files: Disk, name: string): string | undefined =>
  CONFIG_DIRECTORIES.map((directory) => `${directory}/${name}`).find((path) => files.stat(path))

/** Adds the settings of the `server.properties` that Bitnami's image starts from. */
export function addBitnamiDefaults(settings: Settings, environment: Environment): void {
  for (const [name, value] of singleNodeProperties) {
    if (/\.(replication\.factor|min\.isr)$/.test(name)) setDefault(settings, name, value)
  }
  if (settings.has('process.roles')) setDefault(settings, CONTROLLER_NAMES, CONTROLLER)
  // The entries are id@host:port:directory-id.
  const initial = entriesOf(environment.KAFKA_INITIAL_CONTROLLERS)
  if (initial.length > 1) {
    const voters = initial.map((entry) => entry.slice(0, entry.lastIndexOf(':')))
    setDefault(settings, 'controller.quorum.voters', voters.join(','))
  }
}

/**
 * Configures TLS from the files in `certs`, unless the settings name a keystore elsewhere.
 *
 * @throws Error with a user-facing message if a TLS listener has no keystore
 */
export function addBitnamiTls(settings: Settings, environment: Environment, files: Disk): void {
  const listeners = [...listenerProtocols(settings)].filter(([, each]) => each.endsWith('SSL'))
  if (listeners.length === 0) return
  const set = (name: string, value: string | undefined): void => {
    if (value) settings.set(name, value)
  }
  set('ssl.client.auth', environment.KAFKA_TLS_CLIENT_AUTH)
  for (const [name] of listeners) {
    const clientAuth = environment[`KAFKA_TLS_${name}_CLIENT_AUTH`]
    set(`listener.name.${name.toLowerCase()}.ssl.client.auth`, clientAuth)
  }
  const type = (environment.KAFKA_TLS_TYPE || 'JKS').toUpperCase()
  if (type !== 'JKS' && type !== 'PEM') {
    throw new Error(`KAFKA_TLS_TYPE=${environment.KAFKA_TLS_TYPE}: expected JKS or PEM`)
  }
  const suffix = type.toLowerCase()
  const hasOwnKeyStore = [...settings].some(
    ([name, value]) =>
      name.endsWith('ssl.keystore.key') ||
      (name.endsWith('ssl.keystore.location') && files.stat(value) !== undefined),
  )
  if (hasOwnKeyStore && !mountedFile(files, `certs/kafka.keystore.${suffix}`)) return
  const keyStore = certificateFile(files, `kafka.keystore.${suffix}`)
  const trustStore =
    environment.KAFKA_TLS_TRUSTSTORE_FILE || certificateFile(files, `kafka.truststore.${suffix}`)
  const password = environment.KAFKA_CERTIFICATE_PASSWORD
  setDefault(settings, 'ssl.client.auth', 'required')
  set('ssl.key.password', password)
  for (const store of ['keystore', 'truststore']) {
    set(`ssl.${store}.type`, type)
    if (type === 'JKS') set(`ssl.${store}.password`, password)
  }
  set('ssl.truststore.location', trustStore)
  if (type === 'JKS') set('ssl.keystore.location', keyStore)
  else {
    const key = certificateFile(files, 'kafka.keystore.key')
    set('ssl.keystore.key', textOrLatin1(files.readFile(key)!))
    set('ssl.keystore.certificate.chain', textOrLatin1(files.readFile(keyStore)!))
  }
}

function certificateFile(files: Disk, name: string): string {
  const path = mountedFile(files, `certs/${name}`)
  if (path !== undefined) return path
  throw new Error(`A TLS listener needs ${name}: mount it in ${BITNAMI_CONFIG_DIRECTORY}/certs`)
}
