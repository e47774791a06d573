import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { namedPathType } from '../../../env/disk/host-files.ts'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { parseAddress } from '../../../env/net/address-text.ts'
import type { NetworkAddress } from '../../../env/net/network.ts'
import { parseProperties } from '../../../protocol/java/properties.ts'
import { textOrLatin1 } from '../../../util/text.ts'
import type { Environment } from '../parsing/environment.ts'
import { UsageError } from '../parsing/usage.ts'
import { DEFAULT_HOST, DEFAULT_PORT } from './default-address.ts'

/** Kafka's clients ignore a prefix such as `PLAINTEXT://`. With an HTTP scheme, it is a mistake. */
const LISTENER_NAME = /^(?!https?:)[\w.%-]+:\/\//
const FILE = 'samsa/brokers.properties'
/** The alias file's path as shown in messages. */
export const ALIAS_FILE = `~/.config/${FILE}`

/** @throws UsageError for an invalid address */
export function bootstrapAddresses(text: string): readonly NetworkAddress[] {
  return text
    .replace(/(?<=[^,\s])[,\s]+$/, '')
    .split(',')
    .map((entry) => {
      const given = entry.trim()
      try {
        return parseAddress(withDefaults(given.replace(LISTENER_NAME, '')))
      } catch {
        throw new UsageError(`${given} is neither host:port nor an alias in ${ALIAS_FILE}`)
      }
    })
}

/** Adds the default host or port if it is missing. */
function withDefaults(given: string): string {
  if (/^\d+$/.test(given)) return `${DEFAULT_HOST}:${given}`
  if (/^:\d+$/.test(given)) return `localhost${given}`
  return /:\d+$/.test(given) ? given : `${given}:${DEFAULT_PORT}`
}

/** Reads the user's aliases, such as `staging=kafka1:9092,kafka2:9092`. */
export function readAliases(environment: Environment): ReadonlyMap<string, string> {
  const { XDG_CONFIG_HOME, HOME, USERPROFILE } = environment
  const home = HOME ?? USERPROFILE
  const folder = XDG_CONFIG_HOME || (home && `${home}/.config`)
  if (!folder) return new Map()
  const file = absolutePath(`${folder}/${FILE}`)
  // The home directory may be inaccessible.
  if (namedPathType(file) === undefined) return new Map()
  const content = new NodeDisk().readFile(file)
  const text = content && textOrLatin1(content)
  try {
    return parseProperties(text ?? '')
  } catch (error) {
    throw new Error(`${file}: ${(error as Error).message}`, { cause: error })
  }
}
