import type { IncomingResponse } from '../env/net/http-sender.ts'

const BASIC = 'Basic '

/** Returns the `authorization` header, and the headers that accompany it. */
export type HttpLogin = () => Promise<Readonly<Record<string, string>>>

/** Creates the login of RFC 7617. @param userInfo `user:password` */
export function basicLogin(userInfo: string): HttpLogin {
  const credentials = Buffer.from(userInfo.includes(':') ? userInfo : `${userInfo}:`)
  return async () => ({ authorization: `${BASIC}${credentials.toString('base64')}` })
}

/** Removes the request's secrets from an error response, because some servers quote them. */
export function withoutCredentials(
  response: IncomingResponse,
  authorization: string | undefined,
): IncomingResponse {
  if (response.status < 400 || authorization === undefined) return response
  const patterns = secretsIn(authorization)
    .flatMap((secret) => [secret, JSON.stringify(secret).slice(1, -1)])
    .filter((secret) => secret !== '')
    .map((secret) => RegExp.escape(secret))
  // A short password also occurs inside ordinary words.
  const pattern = new RegExp(`(?<!\\w)(${patterns.join('|')})(?!\\w)`, 'g')
  const hide = (text: string): string => text.replace(pattern, '[hidden]')
  return { ...response, text: hide(response.text), statusText: hide(response.statusText) }
}

function secretsIn(authorization: string): string[] {
  const credentials = authorization.slice(authorization.indexOf(' ') + 1)
  if (!authorization.startsWith(BASIC)) return [credentials]
  const userInfo = Buffer.from(credentials, 'base64').toString()
  const password = userInfo.slice(userInfo.indexOf(':') + 1)
  // An OAuth client can send its secret in form encoding.
  return [credentials, password, new URLSearchParams(`p=${password}`).get('p')!]
}
