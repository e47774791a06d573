import { absolutePath } from '../../../env/disk/absolute-path.ts'
import { readNamedFile } from '../../../env/disk/host-files.ts'
import { KNOWN_CLASSES } from '../../../node/supported-config.ts'
import { jaasText } from '../../../protocol/java/jaas-text.ts'
import { parseProperties } from '../../../protocol/java/properties.ts'
import { LIBRDKAFKA_NAMES } from '../../../security/librdkafka-names.ts'
import { isDefaultClass } from '../../../security/sasl/default-classes.ts'
import { parseJaasFile } from '../../../security/sasl/jaas-config.ts'
import { textOrLatin1 } from '../../../util/text.ts'
import { LOGIN_PROPERTIES } from '../../cluster-client/login/configured-login.ts'
import { readClientConfig } from '../context/command-config.ts'
import type { Environment } from '../parsing/environment.ts'
import { jaasFileIn } from '../start/options/container.ts'
import { ToolError, type ToolOptions } from './options.ts'

type Properties = ReadonlyMap<string, string>

/** The properties of a producer, consumer or admin client, beyond those of the connection. */
export interface ClientKind {
  /** The default `client.id`. */
  readonly clientId: string
  readonly supported: readonly string[]
  /** Unsupported properties that would change the data. Any other causes a warning. */
  readonly rejected: readonly string[]
}

export const ADMIN_CLIENT: ClientKind = { clientId: 'samsa', supported: [], rejected: [] }

const CONNECTION_PROPERTIES = [
  'bootstrap.servers',
  'client.id',
  'default.api.timeout.ms',
  'security.protocol',
  'reconnect.backoff.ms',
  'reconnect.backoff.max.ms',
  ...LOGIN_PROPERTIES,
  ...LIBRDKAFKA_NAMES,
  'ssl.protocol',
  'ssl.enabled.protocols',
  'ssl.cipher.suites',
  'ssl.endpoint.identification.algorithm',
  'ssl.key.password',
  'ssl.keystore.key',
  'ssl.keystore.certificate.chain',
  'ssl.truststore.certificates',
  ...['location', 'password', 'type'].flatMap((each) => [
    `ssl.keystore.${each}`,
    `ssl.truststore.${each}`,
  ]),
]
/** Unsupported properties that would change how the client authenticates or whom it trusts. */
const REJECTED_WITH_SASL = ['security.providers']
const REJECTED_WITH_TLS = ['ssl.engine.factory.class', 'ssl.provider', 'security.providers']
const JAAS_SECTION = 'KafkaClient'

/** Merges `--command-config`, `--command-property` and the JAAS file in `KAFKA_OPTS`. */
export function clientProperties(options: ToolOptions, environment: Environment): Properties {
  const file = options.value('command-config')
  const properties = new Map([
    ...(file ? readClientConfig(file) : []),
    ...options.pairs('command-property'),
  ])
  const jaasFile = jaasFileIn(environment.KAFKA_OPTS)
  const needsJaas = protocolOf(properties).startsWith('SASL') && !properties.has('sasl.jaas.config')
  if (needsJaas && jaasFile !== undefined) properties.set('sasl.jaas.config', clientJaas(jaasFile))
  return properties
}

const protocolOf = (properties: Properties): string =>
  (properties.get('security.protocol') ?? '').trim().toUpperCase()

function clientJaas(file: string): string {
  const [module] = readToolFile('JAAS file', file, parseJaasFile).get(JAAS_SECTION) ?? []
  if (module !== undefined) return jaasText(module.name, Object.fromEntries(module.options))
  throw new ToolError(`Could not find a '${JAAS_SECTION}' entry in the JAAS file ${file}`)
}

/**
 * Reports the properties that take no effect, by name only, because values may be secret.
 *
 * @throws ToolError for one that affects data or security
 */
export function checkClientProperties(
  properties: Properties,
  { supported, rejected }: ClientKind,
  warn: (message: string) => void,
): void {
  const protocol = protocolOf(properties)
  const isDefault = (name: string): boolean =>
    isDefaultClass(name, properties.get('sasl.mechanism') ?? '', properties.get(name) ?? '') ||
    (KNOWN_CLASSES[name]?.includes(properties.get(name)?.trim() ?? '') ?? false)
  const refused = [
    ...rejected,
    ...(protocol.startsWith('SASL') ? REJECTED_WITH_SASL : []),
    ...(protocol.endsWith('SSL') ? REJECTED_WITH_TLS : []),
  ].find((name) => properties.get(name)?.trim() && !isDefault(name))
  if (refused !== undefined) {
    throw new ToolError(`The client property ${refused} is not supported by samsa`)
  }
  const names = [...properties.keys()].filter(
    (name) => !name.startsWith('config.providers') && !isDefault(name),
  )
  warnUnknown('client', names, [...CONNECTION_PROPERTIES, ...supported], warn)
}

/** Warns about the property names that are not among the known ones. */
export function warnUnknown(
  kind: string,
  names: Iterable<string>,
  known: readonly string[],
  warn: (message: string) => void,
): void {
  const unknown = [...names].filter((name) => !known.includes(name))
  if (unknown.length > 0) warn(`these ${kind} properties have no effect: ${unknown.join(', ')}`)
}

/** @throws ToolError that names the file */
export function readToolFile<T>(label: string, file: string, parse: (text: string) => T): T {
  try {
    return parse(textOrLatin1(readNamedFile(absolutePath(file))))
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    throw new ToolError(`${label} ${file}: ${code === 'ENOENT' ? 'no such file' : message}`)
  }
}

/** Reads the properties file that an option names, if the option is present. */
export function propertiesFile(options: ToolOptions, name: string): Properties {
  const file = options.value(name)
  return file === undefined ? new Map() : readToolFile(`--${name}`, file, parseProperties)
}

/** Returns a property in lower case. The first choice is the default. @throws ToolError */
export function choiceProperty<Choice extends string>(
  properties: Properties,
  name: string,
  choices: readonly Choice[],
): Choice {
  const text = properties.get(name)?.trim().toLowerCase() ?? choices[0]
  const choice = choices.find((each) => each === text)
  if (choice !== undefined) return choice
  throw invalidProperty(name, text!, `expected one of ${choices.join(', ')}`)
}

/** @throws ToolError */
export function booleanProperty(properties: Properties, name: string, fallback: boolean): boolean {
  return choiceProperty(properties, name, [String(fallback), String(!fallback)]) === 'true'
}

/** @throws ToolError unless the property is a non-negative integer */
export function integerProperty(properties: Properties, name: string, fallback: number): number {
  const text = properties.get(name)?.trim()
  if (text === undefined) return fallback
  if (/^\+?\d+$/.test(text)) return Number(text)
  throw invalidProperty(name, text, 'expected a non-negative integer')
}

export const invalidProperty = (name: string, value: string, reason: string): ToolError =>
  new ToolError(`Invalid value ${value} for configuration ${name}: ${reason}`)
