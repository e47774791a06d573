import type { Random } from '../../../env/random.ts'
import type { NewRecord } from '../../../metadata/record.ts'
import { credentialOf, randomText, scramCredential } from './formulas.ts'
import { isScram, MAX_ITERATIONS, ScramMechanism, type ScramMechanismName } from './mechanism.ts'

const KNOWN = ['name', 'salt', 'iterations', 'password', 'saltedpassword']
/** Padding is optional, as in Java's decoder. */
const BASE64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}(?:==)?|[A-Za-z0-9+/]{3}=?)?$/

type Settings = ReadonlyMap<string, string>

/**
 * Parses a `kafka-storage format --add-scram` argument into a bootstrap record. The format is
 * `SCRAM-SHA-256=[name=alice,password=secret]`, optionally with `iterations`, `salt` and `saltedpassword`.
 * @throws Error with the message of Kafka's `ScramParser`, minus anything that might be a password
 */
export function parseScramArgument(text: string, random: Random): NewRecord {
  const [mechanism, settings] = partsOf(text.trim())
  const name = settings.get('name')
  if (name === undefined) throw new Error("You must supply 'name' to add-scram")
  const given = decoded(settings, 'salt')
  const password = settings.get('password')
  const salted = password === undefined ? decoded(settings, 'saltedpassword') : undefined
  if (password === undefined && salted === undefined) {
    throw new Error("You must supply one of 'password' or 'saltedpassword' to add-scram")
  }
  if (password === undefined && given === undefined) {
    throw new Error("You must supply 'salt' with 'saltedpassword' to add-scram")
  }
  const unknown = [...settings.keys()].filter((each) => !KNOWN.includes(each)).sort()
  if (unknown.length > 0) throw new Error(`Unknown SCRAM configurations: ${unknown.join(', ')}`)
  if (password === '') throw new Error("The 'password' for add-scram must not be empty")
  const iterations = iterationsOf(mechanism, settings.get('iterations'))
  const salt = given ?? Buffer.from(randomText(random))
  const credential =
    password === undefined
      ? credentialOf(mechanism, salted!, { salt, iterations })
      : scramCredential(mechanism, password, { salt, iterations })
  return recordOf(mechanism, name, credential)
}

/** Creates the bootstrap record of a user, with a random salt and the default iteration count. */
export function scramRecord(
  mechanism: ScramMechanismName,
  name: string,
  password: string,
  random: Random,
): NewRecord {
  const salting = {
    salt: Buffer.from(randomText(random)),
    iterations: ScramMechanism[mechanism].minIterations,
  }
  return recordOf(mechanism, name, scramCredential(mechanism, password, salting))
}

function recordOf(
  mechanism: ScramMechanismName,
  name: string,
  { salt, storedKey, serverKey, iterations }: ReturnType<typeof scramCredential>,
): NewRecord {
  const { type } = ScramMechanism[mechanism]
  return {
    type: 'UserScramCredentialRecord',
    version: 0,
    data: { name, mechanism: type, salt, storedKey, serverKey, iterations },
  }
}

function partsOf(text: string): [ScramMechanismName, Settings] {
  const at = text.indexOf('=')
  if (at < 0) throw new Error('Failed to find equals sign in SCRAM argument')
  const [mechanism, list] = [text.slice(0, at), text.slice(at + 1)]
  if (!isScram(mechanism)) throw new Error(`The add-scram mechanism ${mechanism} is not supported.`)
  if (!list.startsWith('[')) throw new Error('Expected configuration string to start with [')
  if (!list.endsWith(']')) throw new Error('Expected configuration string to end with ]')
  const settings = new Map(list.slice(1, -1).split(',').map(settingOf))
  return [mechanism, settings]
}

/** Parses `name=alice` or `name="alice"`. */
function settingOf(text: string): [name: string, value: string] {
  const at = text.indexOf('=')
  if (at < 0) throw new Error('No equals sign found in SCRAM component')
  const value = text.slice(at + 1).trim()
  return [text.slice(0, at).trim(), /^".*"$/.test(value) ? value.slice(1, -1) : value]
}

function decoded(settings: Settings, name: 'salt' | 'saltedpassword'): Buffer | undefined {
  const text = settings.get(name)
  if (text === undefined) return undefined
  if (BASE64.test(text)) return Buffer.from(text, 'base64')
  throw new Error(`Failed to decode given ${name === 'salt' ? name : 'saltedPassword'}`)
}

function iterationsOf(mechanism: ScramMechanismName, text: string | undefined): number {
  const { minIterations: min } = ScramMechanism[mechanism]
  const iterations = Number(text ?? min)
  const javaName = mechanism.replaceAll('-', '_')
  if (!Number.isInteger(iterations)) throw new Error(`Failed to parse iterations count: ${text}`)
  const [limit, isWrong] =
    iterations < min ? [`>= ${min}`, true] : [`<= ${MAX_ITERATIONS}`, iterations > MAX_ITERATIONS]
  if (!isWrong) return iterations
  throw new Error(`The 'iterations' value must be ${limit} for add-scram using ${javaName}`)
}
