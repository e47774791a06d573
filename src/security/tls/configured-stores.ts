import { readNamedFile } from '../../env/disk/host-files.ts'
import type { securityConfigs } from '../../metadata/config/broker/security.ts'
import type { Config } from '../../metadata/config/config.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'
import { textOrLatin1 } from '../../util/text.ts'
import { JKS_MAGIC, readJks } from './stores/jks.ts'
import { type KeyStore, KeyStoreError, type TrustedEntry } from './stores/key-store.ts'
import { readPemCertificates, readPemKey } from './stores/pem.ts'
import { readPkcs12 } from './stores/pkcs12.ts'

const PEM = 'PEM'
const TYPES = ['JKS', 'PKCS12', PEM]

/** The configured stores; undefined if not set. */
export interface ConfiguredStores {
  readonly keyStore: KeyStore | undefined
  readonly trustStore: KeyStore | undefined
}

/**
 * Loads a listener's stores (Kafka's `DefaultSslEngineFactory`).
 * @throws ConfigException that names the invalid setting
 */
export const configuredStores = (settings: TlsSettings): ConfiguredStores => ({
  keyStore: keyStoreOf(settings),
  trustStore: trustStoreOf(settings),
})

function keyStoreOf(settings: TlsSettings): KeyStore | undefined {
  const type = settings.get('ssl.keystore.type')
  const path = settings.get('ssl.keystore.location')
  const password = settings.get('ssl.keystore.password') ?? undefined
  const keyPassword = settings.get('ssl.key.password') ?? undefined
  const key = settings.get('ssl.keystore.key')
  const chain = settings.get('ssl.keystore.certificate.chain')
  if (key !== null || chain !== null) {
    ensure(key !== null, 'ssl.keystore.certificate.chain is set, but ssl.keystore.key is missing')
    ensure(chain !== null, 'ssl.keystore.key is set, but ssl.keystore.certificate.chain is missing')
    validateInline('ssl.keystore.key', 'ssl.keystore', type, path, password)
    return withSettingInErrors('ssl.keystore.key', () =>
      withDecryptedKeys(keyOnly(key!, chain!, keyPassword)),
    )
  }
  if (path === null) {
    ensure(password === undefined, 'ssl.keystore.password is set, but ssl.keystore.location is not')
    return undefined
  }
  const what = `ssl.keystore.location=${path}`
  if (type === PEM) {
    ensure(
      password === undefined,
      'ssl.keystore.password cannot be used with PEM; use ssl.key.password',
    )
    const text = textOrLatin1(contentOf(what, path))
    return withSettingInErrors(what, () => withDecryptedKeys(keyOnly(text, text, keyPassword)))
  }
  validateType('ssl.keystore.type', type)
  ensure(password !== undefined, `${what} needs ssl.keystore.password`)
  return withSettingInErrors(what, () =>
    withDecryptedKeys(readStore(contentOf(what, path), password, keyPassword)),
  )
}

function keyOnly(key: string, certificates: string, password: string | undefined): KeyStore {
  return { keys: [readPemKey(key, certificates, password)], trusted: [] }
}

function trustStoreOf(settings: TlsSettings): KeyStore | undefined {
  const type = settings.get('ssl.truststore.type')
  const path = settings.get('ssl.truststore.location')
  const password = settings.get('ssl.truststore.password') ?? undefined
  const certificates = settings.get('ssl.truststore.certificates')
  const only = (trusted: readonly TrustedEntry[]): KeyStore => ({ keys: [], trusted })
  if (certificates !== null) {
    validateInline('ssl.truststore.certificates', 'ssl.truststore', type, path, password)
    return withSettingInErrors('ssl.truststore.certificates', () =>
      only(readPemCertificates(certificates)),
    )
  }
  if (path === null) {
    ensure(
      password === undefined,
      'ssl.truststore.password is set, but ssl.truststore.location is not',
    )
    return undefined
  }
  const what = `ssl.truststore.location=${path}`
  if (type === PEM) {
    ensure(password === undefined, 'ssl.truststore.password cannot be used with PEM')
    return withSettingInErrors(what, () =>
      only(readPemCertificates(textOrLatin1(contentOf(what, path)))),
    )
  }
  validateType('ssl.truststore.type', type)
  return withSettingInErrors(what, () => readStore(contentOf(what, path), password))
}

/** Validates the settings that accompany an inline PEM key or certificate. */
function validateInline(
  name: string,
  prefix: string,
  type: string,
  path: string | null,
  password: string | undefined,
): void {
  ensure(type === PEM, `${name} requires the type PEM, but ${prefix}.type is ${type}`)
  ensure(path === null, `${name} and ${prefix}.location cannot both be set`)
  ensure(password === undefined, `${prefix}.password cannot be used with PEM`)
}

function validateType(name: string, type: string): void {
  ensure(TYPES.includes(type.toUpperCase()), `${name} must be JKS, PKCS12 or PEM, but is ${type}`)
}

function ensure(condition: boolean, message: string): void {
  if (!condition) throw new ConfigException(message)
}

export function contentOf(what: string, path: string): Buffer {
  try {
    return readNamedFile(path)
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const reasons: Readonly<Record<string, string>> = {
      ENOENT: 'no such file',
      EACCES: 'permission denied',
      EISDIR: 'the path is a directory',
    }
    throw new ConfigException(`${what}: ${reasons[code ?? ''] ?? message}`)
  }
}

/** Decrypts all keys eagerly, as Java does, so that a store with an undecryptable key is rejected. */
export const withDecryptedKeys = ({ keys, trusted }: KeyStore): KeyStore => ({
  trusted,
  keys: keys.map((entry) => {
    const key = entry.key()
    return { ...entry, key: () => key }
  }),
})

export function withSettingInErrors<T>(what: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    if (error instanceof KeyStoreError) throw new ConfigException(`${what}: ${error.message}`)
    throw error
  }
}

const DER_SEQUENCE = 0x30
const PEM_DASH = '-'.charCodeAt(0)

/**
 * Reads a JKS or PKCS12 store. Like Java, it detects the format from the content.
 * @param keyPassword the password of the private keys, if different
 * @throws KeyStoreError
 */
export function readStore(
  bytes: Buffer,
  password: string | undefined,
  keyPassword = password,
): KeyStore {
  if (bytes[0] === DER_SEQUENCE) return readPkcs12(bytes, password, keyPassword)
  if (bytes.length > 4 && bytes.readUInt32BE() === JKS_MAGIC) {
    return readJks(bytes, password, keyPassword)
  }
  if (bytes[0] === PEM_DASH) {
    throw new KeyStoreError(
      'the file is in PEM format: set the store type to PEM and remove the store password',
    )
  }
  throw new KeyStoreError('the file is not in JKS or PKCS #12 format')
}

/** The `ssl.*` settings of a listener or a client, which use the same names. */
export type TlsSettings = Pick<Config<typeof securityConfigs>, 'get' | 'originals'>
