import type { HttpAddress } from '../../../client/http-client.ts'
import { httpsTls } from '../../../security/https-settings.ts'
import { registryAddress } from '../../schema-registry/registry-transport.ts'
import { RemoteSchemas } from '../../schema-registry/remote-schemas.ts'
import { UsageError } from '../parsing/usage.ts'
import type { ClientProperties } from './command-config.ts'
import { registryLogin, registryTls, unsupportedLogin } from './registry-login.ts'

export const URL_PROPERTY = 'schema.registry.url'
const LOGIN_ADVICE =
  "Check the schema registry's login: basic.auth.user.info in --command-config, or USER:PASSWORD@ in its URL"
/** A password can contain a comma, so only one before a scheme, or in a text without a login, separates URLs. */
const URL_SEPARATOR = /,\s*(?=https?:\/\/|[^@]*$)/i

/** @throws UsageError, which never quotes the text, because it may contain a password */
function registryUrl(text: string, option: string): string {
  const complete = text.includes('://')
    ? text
    : `http://${/^\d+$/.test(text) ? '127.0.0.1:' : ''}${text}`
  // A generated secret can contain characters that would end the host.
  const url = complete.replace(/(?<=:\/\/).*@/, (login) =>
    login.replace(/[/?#\\]/g, encodeURIComponent),
  )
  if (!/^https?:/i.test(url) || !URL.canParse(url)) {
    throw new UsageError(`${option}: expected a URL such as http://localhost:8081`)
  }
  const { username, password } = new URL(url)
  try {
    decodeURIComponent(`${username}:${password}`)
  } catch {
    throw new UsageError(`${option}: percent-encode the user and the password; write % as %25`)
  }
  return url
}

function addressesOf(list: string, option: string): HttpAddress[] {
  const texts = list.trim().replace(/,$/, '').split(URL_SEPARATOR)
  return texts.map((text) => registryAddress(registryUrl(text.trim(), option)))
}

/**
 * Returns the registry of an option or of client properties, with their login and TLS settings.
 *
 * @throws UsageError
 */
export function remoteRegistry(
  given: ClientProperties | undefined,
  option: string | undefined,
): RemoteSchemas | undefined {
  const properties: ClientProperties = new Map(given)
  const listed = properties.get(URL_PROPERTY)?.trim()
  // Confluent's clients keep such a registry in their own memory.
  const own = listed && !listed.startsWith('mock://') ? addressesOf(listed, URL_PROPERTY) : []
  const addresses = option === undefined ? own : addressesOf(option, '--schema-registry')
  if (addresses.length === 0) return undefined
  const origins = new Set(own.map(({ url }) => url.origin))
  // The login and the client certificate of one registry must not reach another.
  if (own.length > 0 && !addresses.every(({ url }) => origins.has(url.origin))) {
    const loginAdvice = `The login of --command-config applies only to its ${URL_PROPERTY}`
    return new RemoteSchemas({ addresses, loginAdvice })
  }
  const login = registryLogin(properties)
  return new RemoteSchemas({
    addresses: addresses.map(({ url, login: inUrl }) => {
      return { url, login: option === undefined ? (login ?? inUrl) : (inUrl ?? login) }
    }),
    tls: () =>
      httpsTls({ ...registryTls(properties), ...(!given && { place: '--command-config' }) }),
    loginAdvice: unsupportedLogin(properties) ?? LOGIN_ADVICE,
  })
}
