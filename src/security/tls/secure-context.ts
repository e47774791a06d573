import { type KeyObject, noRenegotiation, X509Certificate } from '../../env/keys.ts'
import {
  createSecureContext,
  DEFAULT_CIPHERS,
  type SecureContext,
  type SecureContextOptions,
  type SecureVersion,
} from '../../env/net/tls.ts'
import { RUNTIME } from '../../env/process/runtime.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'
import { bucketsOfGrownMap, inHashOrder, javaHashCode } from '../../protocol/java/hash.ts'
import type { ConfiguredStores, TlsSettings } from './configured-stores.ts'
import type { KeyEntry, KeyStore } from './stores/key-store.ts'

const VERSIONS = ['TLSv1.2', 'TLSv1.3'] as const satisfies SecureVersion[]
/** Java accepts these in the configuration but never negotiates them. */
const OLD_VERSIONS = ['SSLv2Hello', 'SSLv3', 'TLSv1', 'TLSv1.1']
/** By default, OpenSSL rejects signatures and keys that Java accepts, such as those of old CAs. */
const JAVA_SECURITY_LEVEL = '@SECLEVEL=0'
/** Bun uses BoringSSL, which has neither security levels nor DHE cipher suites, and rejects their options. */
const HAS_OPENSSL = RUNTIME !== 'Bun'
/** Sessions resume only in the context that created them, which has the same client authentication mode. */
const SESSION_CONTEXT = 'samsa'
/** The causes of OpenSSL's errors, by their text. */
const CAUSES: readonly (readonly [RegExp, string])[] = [
  [/KEY.VALUES.MISMATCH/i, 'the private key in the keystore does not match its certificate'],
  [/NO.CIPHER.MATCH/i, 'ssl.cipher.suites selects no cipher suite'],
  [/ECDH curve/, 'ssl.curves.list has an unknown curve'],
  [/::reason\(0\)/, 'ssl.sigalgs.list has an unknown algorithm'],
  [/CRL/, 'ssl.crl.location has a corrupt revocation list'],
]

export interface SecureContextPurpose {
  /** Whether the context is for outgoing connections. */
  readonly isClient: boolean
  /** Whether the peer presents a certificate to verify. */
  readonly trusts: boolean
}

/**
 * @param overrides options in OpenSSL's form, which Java's settings cannot express
 * @throws ConfigException
 */
export function secureContext(
  settings: TlsSettings,
  stores: ConfiguredStores,
  { isClient, trusts }: SecureContextPurpose,
  overrides: SecureContextOptions = {},
): SecureContext {
  const entries = selectKeys(stores.keyStore)
  const options: SecureContextOptions = {
    key: entries.map(({ key }) => ({ pem: pemOf(key()) })),
    cert: entries.map(({ chain }) => chain.map(certificatePem).join('')),
    ...trustOptions(stores.trustStore, trusts),
    ...protocolOptions(settings, isClient),
    ...(HAS_OPENSSL && { dhparam: 'auto' }),
    honorCipherOrder: true,
    sessionIdContext: SESSION_CONTEXT,
    secureOptions: noRenegotiation(),
    ...overrides,
  }
  try {
    return createSecureContext(options)
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    const cause = CAUSES.find(([pattern]) => pattern.test(`${code} ${message}`))?.[1]
    throw new ConfigException(cause ?? message)
  }
}

/** Selects one key per key type: the first in hash order, as Java's `SunX509KeyManagerImpl` does. */
export function selectKeys(store: KeyStore | undefined): readonly KeyEntry[] {
  const keys = store?.keys ?? []
  const ordered = inHashOrder(
    keys,
    ({ alias }) => javaHashCode(alias),
    bucketsOfGrownMap(keys.length),
  )
  const kinds = new Map<string | undefined, KeyEntry>()
  for (const entry of ordered) {
    const { asymmetricKeyType } = entry.key()
    kinds.getOrInsert(asymmetricKeyType, entry)
  }
  return [...kinds.values()]
}

/** Returns the certificates that Java trusts in a store, which include those of its key entries. */
export const trustedBy = ({ keys, trusted }: KeyStore): Buffer[] => [
  ...trusted.map(({ certificate }) => certificate),
  ...keys.flatMap(({ chain }) => chain.slice(0, 1)),
]

function trustOptions(store: KeyStore | undefined, trusts: boolean): SecureContextOptions {
  if (!trusts) return { ca: [] }
  // Like Java, Node falls back to its list of public root CAs.
  if (store === undefined) return {}
  return { ca: trustedBy(store).map(certificatePem), allowPartialTrustChain: true }
}

function protocolOptions(settings: TlsSettings, isClient: boolean): SecureContextOptions {
  const enabled = settings.get('ssl.enabled.protocols')
  const unknown = enabled.find((name) => ![...OLD_VERSIONS, ...VERSIONS].includes(name))
  if (unknown !== undefined) {
    throw new ConfigException(`ssl.enabled.protocols includes the unsupported protocol ${unknown}`)
  }
  const versions = VERSIONS.filter((version) => enabled.length === 0 || enabled.includes(version))
  const suites = opensslNames(settings.get('ssl.cipher.suites'))
  requireSelectable(suites)
  const usable = versions.filter(
    (version) =>
      suites.length === 0 ||
      suites.some((suite) => isTls13Suite(suite) === (version === 'TLSv1.3')),
  )
  if (usable.length === 0) {
    throw new ConfigException(
      'ssl.enabled.protocols and ssl.cipher.suites have no usable TLS version in common',
    )
  }
  // OpenSSL requires a pre-1.3 suite even if only TLS 1.3 is enabled.
  const names =
    suites.length === 0
      ? [DEFAULT_CIPHERS]
      : [...suites, ...(usable[0] === 'TLSv1.3' ? ['HIGH'] : [])]
  return {
    minVersion: usable[0]!,
    // Java applies `ssl.protocol` to clients only.
    maxVersion: isClient && settings.get('ssl.protocol') === 'TLSv1.2' ? 'TLSv1.2' : usable.at(-1)!,
    ciphers: [...names, ...(HAS_OPENSSL ? [JAVA_SECURITY_LEVEL] : [])].join(':'),
  }
}

/** Deno ignores every selection of cipher suites, and Bun ignores one for TLS 1.3. */
export function requireSelectable(suites: readonly string[]): void {
  const ignored = { Node: [], Bun: suites.filter(isTls13Suite), Deno: suites }[RUNTIME]
  if (ignored.length === 0) return
  throw new ConfigException(
    `${RUNTIME} cannot restrict TLS to the cipher suite ${ignored[0]}; unset ssl.cipher.suites or use Node`,
  )
}

const pemOf = (key: KeyObject): string => key.export({ type: 'pkcs8', format: 'pem' }).toString()
const certificatePem = (der: Buffer): string => new X509Certificate(der).toString()

const TLS13_SUITE = /^TLS_(AES_\d+_(GCM|CCM)|CHACHA20_POLY1305)_SHA\d+$/
const TLS12_SUITE =
  /^TLS_(?:RSA|(ECDHE_ECDSA|ECDHE_RSA|DHE_RSA|DHE_DSS))_WITH_(?:AES_(128|256)_(GCM_|CBC_)|(CHACHA20_POLY1305)_)(SHA(?:256|384)?)$/

/**
 * Converts Java's (RFC) cipher suite names to OpenSSL's.
 * @throws ConfigException for an unsupported suite
 */
export function opensslNames(names: readonly string[]): string[] {
  return names.map((name) => {
    const converted = TLS13_SUITE.test(name) ? name : tls12Name(name)
    if (converted !== undefined) return converted
    throw new ConfigException(`ssl.cipher.suites includes the unsupported suite ${name}`)
  })
}

/**
 * Converts a suite older than TLS 1.3: `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256` becomes
 * `ECDHE-RSA-AES128-GCM-SHA256`.
 */
function tls12Name(name: string): string | undefined {
  const [matched, exchange, bits, mode, chacha, hash] = TLS12_SUITE.exec(name) ?? []
  if (matched === undefined) return undefined
  const cipher = chacha ?? `AES${bits}${mode === 'GCM_' ? '-GCM' : ''}-${hash}`
  return [exchange, cipher].filter(Boolean).join('-').replaceAll('_', '-')
}

/** Returns whether a suite belongs to TLS 1.3, which shares no suites with earlier versions. */
const isTls13Suite = (opensslName: string): boolean => TLS13_SUITE.test(opensslName)
