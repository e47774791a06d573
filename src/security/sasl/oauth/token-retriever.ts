import {
  HttpClient,
  type HttpService,
  jsonOf,
  NoResponseError,
  type ServiceResponse,
} from '../../../client/http-client.ts'
import { basicLogin } from '../../../client/http-credentials.ts'
import { readNamedFile } from '../../../env/disk/host-files.ts'
import { fileURLToPath } from '../../../env/disk/host-paths.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { ConfigException } from '../../../metadata/config/config-exception.ts'
import { excerpt } from '../../../util/format.ts'
import { textOrLatin1 } from '../../../util/text.ts'
import { type HttpsSettings, httpsTls } from '../../https-settings.ts'
import type { IssuedToken } from './token-cache.ts'

const TIMEOUT_MS = 10_000
const MAX_SHOWN = 400
const HEADERS = { accept: 'application/json', 'content-type': 'application/x-www-form-urlencoded' }

/** A value, and the name that it has or would have in the user's file. */
export interface Setting {
  readonly name: string
  readonly value: string | undefined
}

export interface TokenSettings {
  readonly url: Setting
  readonly clientId: Setting
  readonly clientSecret: Setting
  /** Further parameters of the request, such as `scope`. */
  readonly form: Readonly<Record<string, string | undefined>>
  /** Whether the id and the secret are sent in form encoding (RFC 6749, 2.3.1). */
  readonly encodesCredentials?: boolean
  readonly tls: HttpsSettings
}

/**
 * Creates a token retriever that uses the client credentials grant (RFC 6749, 4.4) or reads a file.
 *
 * @param backoffMs selects the retries (default: none)
 * @throws ConfigException for invalid settings
 */
export function tokenRetriever(
  settings: TokenSettings,
  clock: Clock,
  backoffMs: HttpService['backoffMs'] = () => undefined,
): () => Promise<IssuedToken> {
  const url = URL.parse(required(settings.url))
  if (url?.protocol === 'file:')
    return async () => ({ value: textOrLatin1(readNamedFile(fileURLToPath(url))).trim() })
  if (url === null || !/^https?:$/.test(url.protocol))
    throw new ConfigException(`${settings.url.name} is not a valid URL for HTTPS, HTTP or a file`)
  const credentials = [required(settings.clientId), required(settings.clientSecret)]
  const sent = settings.encodesCredentials ? credentials.map(formEncode) : credentials
  const service: HttpService = {
    name: 'the token endpoint',
    addresses: [{ url, login: basicLogin(sent.join(':')) }],
    tls: () => httpsTls(settings.tls),
    timeoutMs: TIMEOUT_MS,
    backoffMs,
  }
  const client = new HttpClient(service, clock)
  const form = new URLSearchParams({ grant_type: 'client_credentials' })
  for (const [name, value] of Object.entries(settings.form)) {
    if (value) form.set(name, value)
  }
  return async () => {
    try {
      const request = { method: 'POST', headers: HEADERS, body: form.toString() }
      return tokenIn(await client.request('', request), settings.url.name)
    } catch (error) {
      // A NetworkError would be reported as one of the broker.
      if (!(error instanceof NoResponseError)) throw error
      throw new Error(`${settings.url.name}: ${error.message}`)
    }
  }
}

const formEncode = (text: string): string => new URLSearchParams({ '': text }).toString().slice(1)

function required({ name, value }: Setting): string {
  if (value !== undefined) return value
  throw new ConfigException(`The OAuth configuration option ${name} is required`)
}

/** Errors quote only the fields of RFC 6749, 5.2 and those of Okta, because the rest can contain a token. */
function tokenIn(response: ServiceResponse, setting: string): IssuedToken {
  const { status, address } = response
  const body = (jsonOf(response) ?? {}) as Readonly<Record<string, unknown>>
  const [value] = [body.access_token, body.id_token].filter(isText)
  if (value !== undefined && (status === 200 || status === 201))
    return { value: value.trim(), lifetimeMs: 1000 * Number(body.expires_in) || undefined }
  const details = [body.error, body.error_description, body.errorCode, body.errorSummary]
    .filter(isText)
    .map((text) => `: ${excerpt(text.replace(/\s+/g, ' '), MAX_SHOWN)}`)
  throw new Error(
    `${setting}: POST ${address} returned no access token (status ${status})${details.join('')}`,
  )
}

const isText = (value: unknown): value is string => typeof value === 'string' && value.trim() !== ''
