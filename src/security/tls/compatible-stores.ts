import { X509Certificate } from '../../env/keys.ts'
import { ConfigException } from '../../metadata/config/config-exception.ts'
import type { ListenerConfig } from '../../metadata/config/listener-config.ts'
import type { ConfiguredStores } from './configured-stores.ts'
import { subjectName } from './distinguished-name.ts'
import type { KeyStore } from './stores/key-store.ts'

/**
 * Validates new stores for a running listener (Kafka's `SslFactory`), so that existing clients still
 * recognize it.
 * @param settings the listener's startup configuration
 * @throws ConfigException
 */
export function requireCompatible(
  settings: ListenerConfig,
  old: ConfiguredStores,
  next: ConfiguredStores,
): void {
  const { keyStore } = next
  if ((old.keyStore === undefined) !== (keyStore === undefined)) {
    throw new ConfigException(
      old.keyStore === undefined
        ? 'cannot add a keystore to a listener that was started without one'
        : 'cannot remove the keystore of a running listener',
    )
  }
  if (old.trustStore === undefined && next.trustStore !== undefined) {
    throw new ConfigException('cannot add a truststore to a listener that was started without one')
  }
  if (old.keyStore === undefined || keyStore === undefined) return
  if (!settings.get('ssl.allow.dn.changes'))
    requireSame(old.keyStore, keyStore, 'DistinguishedName')
  if (!settings.get('ssl.allow.san.changes')) requireSame(old.keyStore, keyStore, 'SubjectAltNames')
}

const certificatesOf = ({ keys, trusted }: KeyStore): Buffer[] => [
  ...keys.map(({ chain }) => chain[0]!),
  ...trusted.map(({ certificate }) => certificate),
]

function requireSame(
  old: KeyStore,
  next: KeyStore,
  what: 'DistinguishedName' | 'SubjectAltNames',
): void {
  const before = certificatesOf(old)
  const after = certificatesOf(next)
  if (before.length !== after.length) {
    throw new ConfigException(
      `the current keystore has ${before.length} entries, but the new one has ${after.length}`,
    )
  }
  for (const [index, certificate] of after.entries()) {
    const had = before[index]!
    const isSame = what === 'DistinguishedName' ? hasSameName : hasSameHosts
    if (isSame(had, certificate)) continue
    const setting = what === 'DistinguishedName' ? 'ssl.allow.dn.changes' : 'ssl.allow.san.changes'
    const [from, to] = [had, certificate].map((each) =>
      what === 'DistinguishedName' ? subjectName(each) : hostsOf(each).join(', '),
    )
    throw new ConfigException(
      `the certificate's ${what} changed from ${from} to ${to}. To allow this, start the broker with ${setting}=true`,
    )
  }
}

const hasSameName = (old: Buffer, next: Buffer): boolean =>
  subjectName(old).toLowerCase() === subjectName(next).toLowerCase()

/** Hosts may be added. */
const hasSameHosts = (old: Buffer, next: Buffer): boolean => {
  const hosts = hostsOf(next)
  return hostsOf(old).every((host) => hosts.includes(host))
}

const hostsOf = (certificate: Buffer): string[] =>
  new X509Certificate(certificate).subjectAltName?.split(', ') ?? []
