// A token endpoint, a broker that accepts its tokens, and a proxy for a schema registry.

import { generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http'
import { createServer as createSecureServer, type ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { pathToFileURL } from 'node:url'
import type { Test } from '#tap'
import { type RunningBroker, startBroker } from '../../src/index.ts'
import { fileWriter } from './schema-registry/schema-commands.ts'
import type { Teardown } from './teardown.ts'

export const OAUTH = 'org.apache.kafka.common.security.oauthbearer'
export const OAUTH_MODULE = `${OAUTH}.OAuthBearerLoginModule required`

export interface MockRequest {
  readonly method: string
  readonly url: string
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

export interface MockResponse {
  readonly status?: number
  readonly headers?: Readonly<Record<string, string>>
  /** Anything but a string or a buffer is sent as JSON. */
  readonly body?: unknown
}

export interface MockServer {
  readonly url: string
  readonly requests: MockRequest[]
}

export async function serve(
  t: Teardown,
  respond: (request: MockRequest) => MockResponse | Promise<MockResponse>,
  tls?: ServerOptions,
): Promise<MockServer> {
  const requests: MockRequest[] = []
  const listener: RequestListener = async (incoming, response) => {
    const { method = '', url = '', headers } = incoming
    const request = { method, url, headers, body: await text(incoming) }
    requests.push(request)
    const { status = 200, headers: own, body = '' } = await respond(request)
    const isRaw = typeof body === 'string' || Buffer.isBuffer(body)
    response.writeHead(status, own).end(isRaw ? body : JSON.stringify(body))
  }
  const server = tls === undefined ? createServer(listener) : createSecureServer(tls, listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => void server.close().closeAllConnections())
  const { port } = server.address() as AddressInfo
  return { url: `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`, requests }
}

/** Forwards the requests for which `intercept` returns nothing. */
export function registryProxy(
  t: Teardown,
  target: string,
  intercept: (request: MockRequest) => MockResponse | undefined = () => undefined,
  tls?: ServerOptions,
): Promise<MockServer> {
  const forward = async ({ method, url, body }: MockRequest): Promise<MockResponse> => {
    const headers = { 'content-type': 'application/json' }
    const response = await fetch(target + url, { method, headers, body: body || undefined })
    return { status: response.status, body: await response.text() }
  }
  return serve(t, (request) => intercept(request) ?? forward(request), tls)
}

const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })

export function signedToken(lifetimeSeconds = 3600): string {
  const iat = Math.floor(Date.now() / 1000)
  const claims = { sub: 'app', aud: 'kafka', iss: 'test', iat, exp: iat + lifetimeSeconds }
  const content = [{ alg: 'ES256', kid: 'k' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  const key = { key: privateKey, dsaEncoding: 'ieee-p1363' } as const
  return `${content}.${sign('sha256', Buffer.from(content), key).toString('base64url')}`
}

/** Starts a broker that accepts {@link signedToken}, or else unsigned tokens. */
export async function startOauthBroker(t: Test, isSigned = true): Promise<RunningBroker> {
  const keys = [{ ...publicKey.export({ format: 'jwk' }), kid: 'k', alg: 'ES256' }]
  const prefix = 'listener.name.sasl_plaintext.oauthbearer'
  const validator = {
    [`${prefix}.sasl.server.callback.handler.class`]: `${OAUTH}.OAuthBearerValidatorCallbackHandler`,
    'sasl.oauthbearer.jwks.endpoint.url': `${pathToFileURL(fileWriter(t)('keys.json', { keys }))}`,
    'sasl.oauthbearer.expected.audience': 'kafka',
    'sasl.oauthbearer.expected.issuer': 'test',
  }
  const broker = await startBroker({
    users: { admin: 'secret' },
    config: {
      'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
      [`${prefix}.sasl.jaas.config`]: `${OAUTH_MODULE};`,
      ...(isSigned && validator),
    },
  })
  t.teardown(() => broker.close())
  return broker
}

/** Returns the properties of a Java client that gets its token from an endpoint. */
export const oauthProperties = (url: string, options = ''): string[] => [
  'security.protocol=SASL_PLAINTEXT',
  'sasl.mechanism=OAUTHBEARER',
  `sasl.login.callback.handler.class=${OAUTH}.OAuthBearerLoginCallbackHandler`,
  `sasl.oauthbearer.token.endpoint.url=${url}`,
  `sasl.jaas.config=${OAUTH_MODULE} clientId="app" clientSecret="ab+c/d=" ${options};`,
]
