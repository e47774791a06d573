// Reads librdkafka's `ssl.*` properties, which follow OpenSSL's rules instead of Java's.

import { isNamedDirectory, namedDirectoryEntries } from '../../env/disk/host-files.ts'
import { createPrivateKey, type KeyObject, X509Certificate } from '../../env/keys.ts'
import {
  type SecureContext,
  type SecureContextOptions,
  systemCertificates,
} from '../../env/net/tls.ts'
import { RUNTIME } from '../../env/process/runtime.ts'
import { securityConfigs } from '../../metadata/config/broker/security.ts'
import { Config } from '../../metadata/config/config.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'
import { textOrLatin1 } from '../../util/text.ts'
import {
  contentOf,
  readStore,
  withDecryptedKeys,
  withSettingInErrors,
} from './configured-stores.ts'
import { requireSelectable, secureContext } from './secure-context.ts'
import { type KeyStore, KeyStoreError } from './stores/key-store.ts'
import { readPemCertificates } from './stores/pem.ts'

type Properties = ReadonlyMap<string, string>

/** PEM text, and the property that supplied it. */
interface Pem {
  readonly setting: string
  readonly text: string
}

/** The names under which OpenSSL finds the certificates of a directory. */
const HASHED_NAME = /^[\da-f]{8}\.\d+$/
const REVOCATION_LIST = /-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/g
/** Other runtimes can ignore the options for these properties. */
const ONLY_ON_NODE = ['ssl.crl.location', 'ssl.curves.list', 'ssl.sigalgs.list']

/** @throws ConfigException that names the property */
export function librdkafkaContext(
  properties: Properties,
  defaults: SecureContextOptions,
): SecureContext {
  const unsupported = ['ssl.engine.location', ...(RUNTIME === 'Node' ? [] : ONLY_ON_NODE)]
  const refused = unsupported.find((name) => properties.get(name))
  if (refused) throw new ConfigException(`${refused} is not supported by samsa on ${RUNTIME}`)
  const stores = { keyStore: keyStoreOf(properties), trustStore: trustStoreOf(properties) }
  const ciphers = properties.get('ssl.cipher.suites')
  const ecdhCurve = properties.get('ssl.curves.list')
  const sigalgs = properties.get('ssl.sigalgs.list')
  if (ciphers) requireSelectable(ciphers.split(':'))
  const overrides = {
    ...defaults,
    ...(ciphers && { ciphers }),
    ...(ecdhCurve && { ecdhCurve }),
    ...(sigalgs && { sigalgs }),
    ...(stores.trustStore === undefined && { ca: systemCertificates() }),
    crl: revocationLists(properties),
  }
  const settings = new Config(securityConfigs, new Map())
  return secureContext(settings, stores, { isClient: true, trusts: true }, overrides)
}

/** Node reads only the first list of a text. */
function revocationLists(properties: Properties): string[] | undefined {
  const pem = pemOf(properties, 'ssl.crl')
  const lists = pem?.text.match(REVOCATION_LIST)
  if (lists === null) throw new ConfigException(`${pem!.setting}: no PEM revocation list found`)
  return lists
}

function trustStoreOf(properties: Properties): KeyStore | undefined {
  const path = properties.get('ssl.ca.location')
  if (path === 'probe' && !properties.get('ssl.ca.pem')) return undefined
  const pem = path && isNamedDirectory(path) ? directoryPem(path) : pemOf(properties, 'ssl.ca')
  if (pem === undefined) return undefined
  return {
    keys: [],
    trusted: withSettingInErrors(pem.setting, () => readPemCertificates(pem.text)),
  }
}

function directoryPem(path: string): Pem {
  const setting = `ssl.ca.location=${path}`
  const files = namedDirectoryEntries(path).filter((name) => HASHED_NAME.test(name))
  if (files.length === 0) {
    throw new ConfigException(
      `${setting}: the directory has no certificate under its hash. Specify a PEM file, or run openssl rehash on the directory`,
    )
  }
  return { setting, text: files.map((name) => contentOf(setting, `${path}/${name}`)).join('\n') }
}

function keyStoreOf(properties: Properties): KeyStore | undefined {
  const path = properties.get('ssl.keystore.location')
  if (path) {
    const setting = `ssl.keystore.location=${path}`
    const password = properties.get('ssl.keystore.password') ?? ''
    return withSettingInErrors(setting, () =>
      withDecryptedKeys(readStore(contentOf(setting, path), password)),
    )
  }
  const keyPem = pemOf(properties, 'ssl.key')
  const chainPem = pemOf(properties, 'ssl.certificate')
  // OpenSSL presents no certificate without its key.
  if (keyPem === undefined) return undefined
  if (chainPem === undefined)
    throw new ConfigException(`${keyPem.setting} needs ssl.certificate.location`)
  const key = withSettingInErrors(keyPem.setting, () =>
    privateKeyOf(keyPem.text, properties.get('ssl.key.password')),
  )
  const entries = withSettingInErrors(chainPem.setting, () => readPemCertificates(chainPem.text))
  const chain = entries.map(({ certificate }) => certificate)
  if (!new X509Certificate(chain[0]!).checkPrivateKey(key))
    throw new ConfigException(`${keyPem.setting} does not match ${chainPem.setting}`)
  return { keys: [{ alias: '', key: () => key, chain }], trusted: [] }
}

/** Reads `NAME.pem`, or else the file of `NAME.location`. */
function pemOf(properties: Properties, name: string): Pem | undefined {
  const inline = properties.get(`${name}.pem`)
  if (inline) {
    // A line of a properties file has spaces in place of line breaks.
    const text = inline.replace(/\s*(-----[A-Z ]+-----)\s*/g, '\n$1\n')
    return { setting: `${name}.pem`, text }
  }
  const path = properties.get(`${name}.location`)
  if (!path) return undefined
  const setting = `${name}.location=${path}`
  return { setting, text: textOrLatin1(contentOf(setting, path)) }
}

function privateKeyOf(text: string, passphrase: string | undefined): KeyObject {
  try {
    return createPrivateKey({ key: text, passphrase: passphrase ?? '' })
  } catch (cause) {
    if (!text.includes('ENCRYPTED'))
      throw new KeyStoreError('no valid PEM private key found', { cause })
    const problem = passphrase ? 'wrong' : 'missing'
    throw new KeyStoreError(`the private key is encrypted, and ssl.key.password is ${problem}`, {
      cause,
    })
  }
}
