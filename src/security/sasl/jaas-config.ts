import { ConfigException } from '../../metadata/config/config-exception.ts'
import { END, JavaTokenizer } from './java-tokenizer.ts'

export type JaasOptions = ReadonlyMap<string, string>

/** One entry of a JAAS configuration. */
export interface LoginModule {
  /** The Java class name. */
  readonly name: string
  readonly options: JaasOptions
}

const FLAGS = ['REQUIRED', 'REQUISITE', 'SUFFICIENT', 'OPTIONAL']

/** The class names of Kafka's built-in login modules. */
export const LOGIN_MODULES = {
  plain: 'org.apache.kafka.common.security.plain.PlainLoginModule',
  scram: 'org.apache.kafka.common.security.scram.ScramLoginModule',
  oauth: 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule',
} as const

/** Returns an option from the first module of the given class that sets it. */
export const jaasOption = (
  modules: readonly LoginModule[],
  module: string,
  option: string,
): string | undefined =>
  modules.find(({ name, options }) => name === module && options.has(option))?.options.get(option)

/**
 * Parses `sasl.jaas.config`: `module flag name=value …;` (Kafka's `JaasConfig`).
 * @throws ConfigException with Kafka's message, which contains no option values
 */
export function parseJaasConfig(text: string): LoginModule {
  const tokens = new JavaTokenizer(text)
  const modules: LoginModule[] = []
  while (tokens.next() !== END) modules.push(loginModule(tokens))
  const [module] = modules
  if (module === undefined) throw new ConfigException('Login module not specified in JAAS config')
  if (modules.length === 1) return module
  throw new ConfigException(
    `JAAS config property contains ${modules.length} login modules, should be 1 module`,
  )
}

/** Parses one entry, from the current token (the module name) to its semicolon. */
function loginModule(tokens: JavaTokenizer): LoginModule {
  const name = tokens.text ?? ''
  if (tokens.next() === END) {
    throw new ConfigException('Login module control flag not specified in JAAS config')
  }
  const flag = tokens.text
  if (flag === undefined) {
    throw new ConfigException('Login module control flag is not available in the JAAS config')
  }
  if (!FLAGS.includes(flag.toUpperCase())) {
    throw new ConfigException(`Invalid login module control flag '${flag}' in JAAS config`)
  }
  const options = new Map<string, string>()
  while (tokens.next() !== END && tokens.kind !== ';') {
    const key = tokens.text
    if (tokens.next() !== '=' || tokens.next() === END || tokens.text === undefined) {
      throw new ConfigException(`Value not specified for key '${key ?? null}' in JAAS config`)
    }
    options.set(key ?? '', tokens.text)
  }
  if (tokens.kind !== ';') {
    throw new ConfigException('JAAS config entry not terminated by semi-colon')
  }
  return { name, options }
}

/** Login modules by section name, such as `KafkaServer`. */
export type JaasFile = ReadonlyMap<string, readonly LoginModule[]>

/**
 * Parses a `java.security.auth.login.config` file, with sections `NAME { module flag name=value …; };`.
 * @throws ConfigException whose message contains no option values
 */
export function parseJaasFile(text: string): JaasFile {
  const tokens = new JavaTokenizer(text)
  const sections = new Map<string, LoginModule[]>()
  while (tokens.next() !== END) {
    const name = tokens.text
    if (name === undefined || tokens.next() !== '{') {
      throw new ConfigException('Invalid JAAS file: expected a section of the form NAME { … };')
    }
    const modules: LoginModule[] = []
    while (tokens.next() !== '}') {
      if (tokens.kind === END)
        throw new ConfigException(`Invalid JAAS file: section ${name} has no closing brace`)
      modules.push(loginModule(tokens))
    }
    if (tokens.next() !== ';') {
      throw new ConfigException(`Invalid JAAS file: section ${name} must end with a semicolon`)
    }
    sections.set(name, modules)
  }
  return sections
}
