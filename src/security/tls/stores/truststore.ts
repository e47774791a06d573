import { createHmac } from '../../../env/crypto.ts'
import { X509Certificate } from '../../../env/keys.ts'
import { systemRandom } from '../../../env/random.ts'
import {
  bmp,
  type DerValue,
  encode,
  integer,
  nullValue,
  octets,
  oid,
  sequence,
  set,
  tagged,
} from '../../x509/der.ts'
import { deriveKey, KeyPurpose } from './password-encryption.ts'
import { CERTIFICATE, DATA, FRIENDLY_NAME, TRUSTED_KEY_USAGE } from './pkcs12.ts'

const X509_CERTIFICATE = '1.2.840.113549.1.9.22.1'
const ANY_USAGE = '2.5.29.37.0'
const SHA1 = '1.3.14.3.2.26'
const VERSION = 3
const MAC_ITERATIONS = 1024
const SHA1_BYTES = 20
const SALT_BYTES = 20

const data = (content: Buffer): DerValue => sequence(oid(DATA), tagged(0, [octets(content)]))
const attribute = (type: string, value: DerValue): DerValue => sequence(oid(type), set(value))

/**
 * Creates a PKCS #12 truststore for Java clients that contains one CA certificate. The certificate is
 * unencrypted and the MAC uses SHA-1, because Java 8 could read nothing newer until 2021.
 * @param certificate in PEM format
 * @param password required by readers, although the store holds no secret
 */
export function truststore(certificate: string, password: string): Buffer {
  const { raw } = new X509Certificate(certificate)
  const bag = sequence(
    oid(CERTIFICATE),
    tagged(0, [sequence(oid(X509_CERTIFICATE), tagged(0, [octets(raw)]))]),
    set(attribute(FRIENDLY_NAME, bmp('samsa')), attribute(TRUSTED_KEY_USAGE, oid(ANY_USAGE))),
  )
  const content = encode(sequence(data(encode(sequence(bag)))))
  return encode(sequence(integer(VERSION), data(content), macOf(content, password)))
}

function macOf(content: Buffer, password: string): DerValue {
  const salt = systemRandom.bytes(SALT_BYTES)
  const key = deriveKey('sha1', password, salt, MAC_ITERATIONS, KeyPurpose.MAC, SHA1_BYTES)
  const mac = createHmac('sha1', key).update(content).digest()
  return sequence(
    sequence(sequence(oid(SHA1), nullValue()), octets(mac)),
    octets(salt),
    integer(MAC_ITERATIONS),
  )
}
