import { RemoteSchemas } from '../../schema-registry/remote-schemas.ts'
import { UsageError } from '../parsing/usage.ts'
import type { ClientProperties } from './command-config.ts'

export const URL_PROPERTY = 'schema.registry.url'
export const LOGIN_PROPERTIES = ['basic.auth.user.info', 'schema.registry.basic.auth.user.info']
const OTHER_LOGIN = /^(schema\.registry\.)?(bearer\.auth\.|basic\.auth\.credentials\.source$)/

/** @throws UsageError, which never quotes the text, because it may contain a password */
function registryUrl(text: string, option = '--schema-registry'): string {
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

/**
 * Returns the registry of an option or of client properties, with their login.
 *
 * @throws UsageError
 */
export function remoteRegistry(
  given: ClientProperties | undefined,
  option: string | undefined,
): RemoteSchemas | undefined {
  const properties: ClientProperties = given ?? new Map()
  const listed = properties.get(URL_PROPERTY)?.split(',')[0]?.trim()
  // Confluent's clients keep such a registry in their own memory.
  const own =
    listed && !listed.startsWith('mock://') ? new URL(registryUrl(listed, URL_PROPERTY)) : undefined
  const url = option === undefined ? own : new URL(registryUrl(option))
  if (url === undefined) return undefined
  // The login of one registry must not reach another.
  if (own !== undefined && own.origin !== url.origin) return new RemoteSchemas(url.href)
  const login = LOGIN_PROPERTIES.map((name) => properties.get(name)).find(Boolean)
  if (login !== undefined && (option === undefined || url.username === '')) {
    const [username, ...password] = login.trim().split(':').map(encodeURIComponent)
    Object.assign(url, { username, password: password.join(':') })
  }
  const other = [...properties].find(
    ([name, value]) => OTHER_LOGIN.test(name) && !/^(URL|USER_INFO)$/.test(value.trim()),
  )
  const advice = other && `samsa does not support ${other[0]}; use ${LOGIN_PROPERTIES[0]}`
  return new RemoteSchemas(url.href, advice)
}
