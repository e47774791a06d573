import { namedPathType, readNamedFile } from '../../env/disk/host-files.ts'
import { basename, isAbsolute, join, normalize, sep } from '../../env/disk/host-paths.ts'
import { parseProperties } from '../../protocol/java/properties.ts'
import { textOf } from '../../util/text.ts'
import { ConfigException } from './config-exception.ts'

const PROVIDERS = 'config.providers'
const PACKAGE = 'org.apache.kafka.common.config.provider'
/** `${provider:key}` or `${provider:path:key}`. */
const VARIABLE = /\$\{([^:{}]*):([^{}]*)\}/g

type Properties = ReadonlyMap<string, string>
/** Looks up a value, or returns why there is none. */
type Provider = (path: string, key: string) => string | { readonly reason: string }

export interface ResolveOptions {
  /** The properties that define the providers; by default, those being resolved. */
  readonly definitions?: Properties
  readonly environment?: Readonly<Record<string, string | undefined>>
  /** Called for each unresolved variable and each provider setting without effect. */
  readonly warn?: (setting: string, message: string) => void
}

export const isProviderSetting = (name: string): boolean => `${name}.`.startsWith(`${PROVIDERS}.`)

/**
 * Replaces variables with values from Kafka's built-in config providers (KIP-421). As in Kafka, a
 * variable without a value is left unchanged.
 *
 * @throws ConfigException for an unreadable file, an invalid allowlist, or a variable of a custom provider
 */
export function resolveConfigVariables(
  properties: Properties,
  options: ResolveOptions = {},
): Map<string, string> {
  const { definitions = properties, environment = process.env, warn = () => {} } = options
  const providers = createProviders({ definitions, environment, warn })
  const resolve = (name: string, variable: string, alias: string, rest: string): string => {
    const provider = providers.get(alias)
    const colon = rest.indexOf(':')
    // Without a provider, the text may be part of a literal password, so it must not be logged.
    const result =
      provider === undefined
        ? { reason: `its provider is not listed in ${PROVIDERS} or has no class` }
        : withContext(`Cannot resolve ${variable} in ${name}`, () =>
            provider(rest.slice(0, Math.max(colon, 0)), rest.slice(colon + 1)),
          )
    if (typeof result === 'string') return result
    warn(name, `A variable in ${name} is unresolved and used literally: ${result.reason}`)
    return variable
  }
  return new Map(
    [...properties].map(([name, value]) => [
      name,
      value.replace(VARIABLE, (variable, alias: string, rest: string) =>
        resolve(name, variable, alias, rest),
      ),
    ]),
  )
}

function createProviders({
  definitions,
  environment,
  warn,
}: Required<ResolveOptions>): ReadonlyMap<string, Provider> {
  const providers = new Map<string, Provider>()
  const used = new Set([PROVIDERS])
  // Kafka does not trim these names.
  for (const alias of definitions.get(PROVIDERS)?.split(',') ?? []) {
    if (alias === '') continue
    const classSetting = `${PROVIDERS}.${alias}.class`
    const className = definitions.get(classSetting)
    const add = (parameter: string, create: (value: string | undefined) => Provider): void => {
      const setting = `${PROVIDERS}.${alias}.param.${parameter}`
      used.add(classSetting).add(setting)
      providers.set(
        alias,
        withContext(`Invalid ${setting}`, () => create(definitions.get(setting))),
      )
    }
    if (className === undefined) {
      warn(PROVIDERS, `Config provider "${alias}" is ignored: "${classSetting}" is not set`)
    } else if (className === `${PACKAGE}.FileConfigProvider`) {
      add('allowed.paths', (paths) => withAllowedPaths(paths, readProperty))
    } else if (className === `${PACKAGE}.DirectoryConfigProvider`) {
      add('allowed.paths', (paths) => withAllowedPaths(paths, readDirectoryEntry))
    } else if (className === `${PACKAGE}.EnvVarConfigProvider`) {
      add('allowlist.pattern', (pattern) => environmentProvider(environment, pattern))
    } else {
      providers.set(alias, () => {
        throw new Error(
          `samsa cannot load the Java class "${className}". Set ${classSetting} to ` +
            `${PACKAGE}.FileConfigProvider, DirectoryConfigProvider or EnvVarConfigProvider`,
        )
      })
    }
  }
  for (const name of definitions.keys()) {
    if (!isProviderSetting(name) || used.has(name)) continue
    warn(name, `${name} is ignored: no built-in provider listed in ${PROVIDERS} uses it`)
  }
  return providers
}

const readProperty: Provider = (path, key) =>
  parseProperties(textOf(readNamedFile(path))).get(key) ?? { reason: `${path} has no key ${key}` }

const readDirectoryEntry: Provider = (path, key) =>
  key === basename(key) && namedPathType(join(path, key)) === 'file'
    ? textOf(readNamedFile(join(path, key)))
    : { reason: `${path} has no file ${key}` }

/** Restricts a provider to a comma-separated list of paths. Like Kafka, it does not resolve links. */
function withAllowedPaths(list: string | undefined, provider: Provider): Provider {
  const allowed = list ? list.split(',').filter((path) => path !== '') : undefined
  for (const path of allowed ?? []) {
    if (!isAbsolute(path)) throw new Error(`"${path}" is not an absolute path`)
    if (namedPathType(path) === undefined) throw new Error(`"${path}" does not exist`)
  }
  return (path, key) => {
    if (path === '') return { reason: 'it has no path' }
    if (allowed === undefined) return provider(path, key)
    return allowed.some((parent) => join(path, sep).startsWith(join(parent, sep)))
      ? provider(normalize(path), key)
      : { reason: `${path} is not in allowed.paths` }
  }
}

function environmentProvider(
  environment: NonNullable<ResolveOptions['environment']>,
  pattern = '.*',
): Provider {
  // Unicode mode rejects syntax that only Java has, instead of giving it another meaning.
  const { source } = new RegExp(pattern, 'u')
  const allowed = new RegExp(`^(?:${source})$`, 'u')
  return (path, key) => {
    if (path !== '') throw new Error('EnvVarConfigProvider takes no path')
    if (!allowed.test(key)) return { reason: `${key} does not match allowlist.pattern` }
    const value = environment[key]
    return typeof value === 'string' ? value : { reason: `environment variable ${key} is not set` }
  }
}

function withContext<T>(context: string, action: () => T): T {
  try {
    return action()
  } catch (error) {
    throw new ConfigException(`${context}: ${(error as Error).message}`)
  }
}
