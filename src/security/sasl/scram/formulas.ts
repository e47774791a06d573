import { createHash, createHmac, pbkdf2, pbkdf2Sync } from '../../../env/crypto.ts'
import type { Random } from '../../../env/random.ts'
import type { ScramCredential } from '../credentials.ts'
import { ScramMechanism, type ScramMechanismName } from './mechanism.ts'

/** The messages that both sides of an exchange sign. */
export interface AuthMessage {
  readonly clientFirstBare: string
  readonly serverFirst: string
  readonly clientFinalWithoutProof: string
}

/** Computes RFC 5802's `Hi` off the event loop. Like Kafka, it does not apply SASLprep to the password. */
export function saltedPassword(
  mechanism: ScramMechanismName,
  password: string,
  { salt, iterations }: Pick<ScramCredential, 'salt' | 'iterations'>,
): Promise<Buffer> {
  const { hash, hashBytes } = ScramMechanism[mechanism]
  return pbkdf2(password, salt, iterations, hashBytes, hash)
}

/** Derives the stored credential from a password. */
export function scramCredential(
  mechanism: ScramMechanismName,
  password: string,
  { salt, iterations }: Pick<ScramCredential, 'salt' | 'iterations'>,
): ScramCredential {
  const { hash, hashBytes } = ScramMechanism[mechanism]
  const salted = pbkdf2Sync(password, salt, iterations, hashBytes, hash)
  return credentialOf(mechanism, salted, { salt, iterations })
}

/** Like {@link scramCredential}, for an already salted password. */
export function credentialOf(
  mechanism: ScramMechanismName,
  salted: Buffer,
  { salt, iterations }: Pick<ScramCredential, 'salt' | 'iterations'>,
): ScramCredential {
  const storedKey = digest(mechanism, hmac(mechanism, salted, 'Client Key'))
  return { salt, iterations, storedKey, serverKey: serverKey(mechanism, salted) }
}

export const serverKey = (mechanism: ScramMechanismName, salted: Buffer): Buffer =>
  hmac(mechanism, salted, 'Server Key')

/** Computes the proof that the client knows the password. */
export function clientProof(
  mechanism: ScramMechanismName,
  salted: Buffer,
  message: AuthMessage,
): Buffer {
  const clientKey = hmac(mechanism, salted, 'Client Key')
  const storedKey = digest(mechanism, clientKey)
  return xor(clientKey, hmac(mechanism, storedKey, textOf(message)))
}

/** Recovers the stored key from a proof. It equals the user's stored key if the proof is valid. */
export function storedKeyOf(
  mechanism: ScramMechanismName,
  proof: Buffer,
  storedKey: Buffer,
  message: AuthMessage,
): Buffer {
  return digest(mechanism, xor(proof, hmac(mechanism, storedKey, textOf(message))))
}

/** Computes the proof that the server knows the client's credential. */
export const serverSignature = (
  mechanism: ScramMechanismName,
  key: Buffer,
  message: AuthMessage,
): Buffer => hmac(mechanism, key, textOf(message))

/** Returns 130 random bits in base 36, as Kafka generates nonces and salts. */
export const randomText = (random: Random): string =>
  (BigInt(`0x${random.bytes(17).toString('hex')}`) >> 6n).toString(36)

const textOf = ({ clientFirstBare, serverFirst, clientFinalWithoutProof }: AuthMessage): string =>
  `${clientFirstBare},${serverFirst},${clientFinalWithoutProof}`

const hmac = (mechanism: ScramMechanismName, key: Buffer, text: string): Buffer =>
  createHmac(ScramMechanism[mechanism].hash, key).update(text).digest()

const digest = (mechanism: ScramMechanismName, bytes: Buffer): Buffer =>
  createHash(ScramMechanism[mechanism].hash).update(bytes).digest()

/** The buffers must have the same length. */
function xor(a: Buffer, b: Buffer): Buffer {
  const result = Buffer.allocUnsafe(a.length)
  for (let at = 0; at < a.length; at++) result[at] = a[at]! ^ b[at]!
  return result
}
