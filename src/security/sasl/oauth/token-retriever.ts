import { readNamedFile } from '../../../env/disk/host-files.ts'
import { fileURLToPath } from '../../../env/disk/host-paths.ts'
import type { Logger } from '../../../env/logger.ts'
import { postForm } from '../../../env/net/node-http.ts'
import type { Clock } from '../../../env/time/clock.ts'
import type { securityConfigs } from '../../../metadata/config/broker/security.ts'
import type { Config } from '../../../metadata/config/config.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { textOrLatin1 } from '../../../util/text.ts'
import type { JaasOptions } from '../jaas-config.ts'

type Settings = Pick<Config<typeof securityConfigs>, 'get'>

const URL_SETTING = 'sasl.oauthbearer.token.endpoint.url'
const TIMEOUT_MS = 10_000

/**
 * Creates a token retriever that uses the client credentials grant (RFC 6749, 4.4) or reads a file. Every
 * authentication retrieves a new token.
 * @param options the login module options, which can also supply `clientId`, `clientSecret` and `scope`
 * @throws ConfigException for invalid settings
 */
export function tokenRetriever(settings: Settings, options: JaasOptions): () => Promise<string> {
  const text = settings.get(URL_SETTING)
  if (text === null || !URL.canParse(text)) {
    throw new ConfigException(`${URL_SETTING} is not a valid URL: ${text}`)
  }
  const url = new URL(text)
  if (url.protocol === 'file:') {
    return async () => textOrLatin1(readNamedFile(fileURLToPath(url))).trim()
  }
  const id = required(
    settings,
    'sasl.oauthbearer.client.credentials.client.id',
    options.get('clientId'),
  )
  const secret = required(
    settings,
    'sasl.oauthbearer.client.credentials.client.secret',
    options.get('clientSecret'),
  )
  const scope = settings.get('sasl.oauthbearer.scope') ?? options.get('scope')
  const authorization = `Basic ${Buffer.from(`${id}:${secret}`).toString('base64')}`
  const form = { grant_type: 'client_credentials', ...(scope && { scope }) }
  return async () => tokenIn(await postForm(url, { authorization }, form, TIMEOUT_MS))
}

/** Falls back to the previous token until it expires, so that nodes can reconnect during an outage. */
export function withPreviousToken(
  retrieve: () => Promise<string>,
  clock: Clock,
  logger: Logger,
): () => Promise<string> {
  let token = ''
  return async () => {
    try {
      token = await retrieve()
    } catch (error) {
      if (expiryMsOf(token) <= clock.now()) throw error
      logger.warn(
        { reason: (error as Error).message },
        'OAuth token retrieval failed; using the previous token',
      )
    }
    return token
  }
}

/** Returns 0 unless the token is a JWT with an expiration time. */
function expiryMsOf(token: string): number {
  try {
    return (
      1000 * JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()).exp || 0
    )
  } catch {
    return 0
  }
}

function required(
  settings: Settings,
  name:
    | 'sasl.oauthbearer.client.credentials.client.id'
    | 'sasl.oauthbearer.client.credentials.client.secret',
  option: string | undefined,
): string {
  const value = settings.get(name) ?? option
  if (value) return value
  throw new ConfigException(`The OAuth configuration option ${name} is required`)
}

/** Extracts the access token. Errors omit the response body, which can contain secrets. */
function tokenIn({ status, text }: { readonly status: number; readonly text: string }): string {
  const token = status === 200 ? accessTokenIn(text) : undefined
  if (typeof token === 'string') return token
  throw new Error(`The server at ${URL_SETTING} returned no access token (status ${status})`)
}

function accessTokenIn(text: string): unknown {
  try {
    return JSON.parse(text)?.access_token
  } catch {
    // The parser's error message would quote part of the body.
    return undefined
  }
}
