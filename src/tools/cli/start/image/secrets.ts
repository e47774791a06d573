import type { Disk } from '../../../../env/disk/disk.ts'
import type { Environment } from '../../parsing/environment.ts'
import { listenerProtocols, type Settings } from './listeners.ts'

/** The directory in which the Apache Kafka and Confluent images look for secrets. */
const SECRETS_DIRECTORY = '/etc/kafka/secrets'

/** Variables that name a secret file, with the setting that receives its path or content. */
export const SECRET_VARIABLES: Readonly<Record<string, string>> = {
  KAFKA_SSL_KEYSTORE_FILENAME: 'ssl.keystore.location',
  KAFKA_SSL_KEYSTORE_CREDENTIALS: 'ssl.keystore.password',
  KAFKA_SSL_KEY_CREDENTIALS: 'ssl.key.password',
  KAFKA_SSL_TRUSTSTORE_FILENAME: 'ssl.truststore.location',
  KAFKA_SSL_TRUSTSTORE_CREDENTIALS: 'ssl.truststore.password',
}

/**
 * Converts the secret variables to settings, like the `configure` script of the Apache Kafka image. That script
 * reads them only if a listener's name ends in `SSL`, and the truststore's only for client authentication.
 * Compose files therefore often contain stale ones, which must not override a direct setting or prevent startup.
 *
 * @throws Error naming the variable if that script would require its file, and the file is missing
 */
export function addSecrets(
  settings: Settings,
  environment: Environment,
  files: Disk,
  warn: (message: string) => void,
): void {
  const readsKeyStore = settings.get('advertised.listeners')?.includes('SSL://') ?? false
  const usesTls = [...listenerProtocols(settings).values()].some((each) => each.endsWith('SSL'))
  if (!readsKeyStore && !usesTls) return
  const authenticatesClients = /required|requested/.test(settings.get('ssl.client.auth') ?? '')
  for (const [variable, setting] of Object.entries(SECRET_VARIABLES)) {
    const name = environment[variable]
    if (!name) continue
    const isNeeded = authenticatesClients || !setting.startsWith('ssl.truststore.')
    const isRequired = readsKeyStore && isNeeded
    if (settings.has(setting) && !isRequired) continue
    if (setting === 'ssl.truststore.password' && !settings.has('ssl.truststore.location')) continue
    const path = `${SECRETS_DIRECTORY}/${name}`
    if (!isRequired && files.stat(path) === undefined) {
      if (isNeeded) warn(`Ignored ${variable}: file ${path} does not exist`)
      continue
    }
    requireFile(files, path, variable)
    settings.set(setting, setting.endsWith('.location') ? path : readSecret(files, path, variable))
  }
}

/** Reads a file without its trailing newlines, as the shell's `$(cat file)` does. */
export function readSecret(files: Disk, path: string, variable: string): string {
  requireFile(files, path, variable)
  return files.readFile(path)!.toString().replace(/\n+$/, '')
}

function requireFile(files: Disk, path: string, variable: string): void {
  if (files.stat(path) === undefined) throw new Error(`${variable}: file ${path} does not exist`)
}
