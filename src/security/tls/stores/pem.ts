import { createPrivateKey, type KeyObject, X509Certificate } from '../../../env/keys.ts'
import { decode } from '../../x509/der.ts'
import { type KeyEntry, KeyStoreError, type TrustedEntry } from './key-store.ts'
import { keyOf } from './pkcs12.ts'

/** The alias that Kafka gives to PEM entries. */
const ALIAS = 'kafka'

/** Extracts the PEM blocks with the given label, skipping any headers. */
function entries(text: string, name: string): { readonly label: string; readonly bytes: Buffer }[] {
  const pattern = new RegExp(
    `-+BEGIN ([^-]*${name})[^-]*-+\\s+(?:[^\\n:]*:[^\\n]*\\n)*([a-zA-Z0-9/+=\\s]*)-+END [^-]*-+`,
    'g',
  )
  return [...text.matchAll(pattern)].map(([, label, base64]) => ({
    label: label!,
    bytes: Buffer.from(base64!, 'base64'),
  }))
}

/** @throws KeyStoreError */
export function readPemCertificates(text: string): TrustedEntry[] {
  const found = entries(text, 'CERTIFICATE')
  if (found.length === 0) throw new KeyStoreError('no PEM certificate found')
  return found.map(({ bytes }, index) => {
    try {
      return { alias: `${ALIAS}${index}`, certificate: new X509Certificate(bytes).raw }
    } catch (cause) {
      throw new KeyStoreError('a certificate is corrupt', { cause })
    }
  })
}

/**
 * Reads a private key and its certificate chain. As in Kafka, the key must be PKCS #8.
 * @throws KeyStoreError
 */
export function readPemKey(
  key: string,
  certificates: string,
  password: string | undefined,
): KeyEntry {
  const chain = readPemCertificates(certificates).map(({ certificate }) => certificate)
  return { alias: ALIAS, key: () => privateKey(key, password), chain }
}

function privateKey(text: string, password: string | undefined): KeyObject {
  const [first, ...others] = entries(text, 'PRIVATE KEY')
  if (first === undefined) throw new KeyStoreError('no PEM private key found')
  if (others.length > 0) {
    throw new KeyStoreError(`expected one private key, but found ${1 + others.length}`)
  }
  const { label, bytes } = first
  if (label === 'ENCRYPTED PRIVATE KEY') {
    if (password !== undefined) return keyOf(decode(bytes), password)
    throw new KeyStoreError('the private key is encrypted, but ssl.key.password is missing')
  }
  if (label !== 'PRIVATE KEY') {
    throw new KeyStoreError(
      `the private key has the type ${label}, but Kafka requires PKCS #8: ` +
        'convert it with openssl pkcs8 -topk8 -nocrypt',
    )
  }
  if (password !== undefined) {
    throw new KeyStoreError('the private key is not encrypted, but ssl.key.password is set')
  }
  try {
    return createPrivateKey({ key: bytes, format: 'der', type: 'pkcs8' })
  } catch (cause) {
    throw new KeyStoreError('the private key is corrupt', { cause })
  }
}
