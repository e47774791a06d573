import type { HttpHead } from '../../env/net/http.ts'
import { badRequest, HttpError } from './http-error.ts'

const LOCAL_NAMES: ReadonlySet<string> = new Set(['localhost', '127.0.0.1', '[::1]'])
const HOST = /^(\[[0-9a-f:.]+\]|[^\s:[\]/@]+)(?::(\d{1,5}))?$/
/** `Sec-Fetch-Site` values that browsers send for cross-origin requests. */
const FOREIGN_SITES: ReadonlySet<string> = new Set(['cross-site', 'same-site'])

/**
 * Accepts or rejects a request by its headers.
 *
 * @throws HttpError
 */
export type Admission = (head: HttpHead) => void

/**
 * Rejects requests from foreign web pages, through either DNS rebinding or cross-site request forgery.
 *
 * @throws HttpError 400, 403
 */
export const requireLocal = (head: HttpHead): void =>
  requireSameOrigin(head, `http://${requireLocalHost(head)}`)

/**
 * Rejects cross-origin requests from browsers.
 *
 * @param own the server's origin, such as `http://localhost:9080`
 * @throws HttpError 403
 */
export function requireSameOrigin({ headers }: HttpHead, own: string): void {
  const { origin } = headers
  if (origin !== undefined && origin.toLowerCase() !== own.toLowerCase()) {
    throw forbidden(`cross-origin requests are not allowed (Origin ${quoted(origin)})`)
  }
  const site = headers['sec-fetch-site']
  if (site !== undefined && FOREIGN_SITES.has(site.toLowerCase())) {
    throw forbidden('cross-origin requests are not allowed')
  }
}

/**
 * Rejects host names other than the loopback ones, which prevents DNS rebinding.
 *
 * @returns the Host header
 * @throws HttpError 400, 403
 */
export function requireLocalHost(head: HttpHead): string {
  return requireHost(head, LOCAL_NAMES.has.bind(LOCAL_NAMES), 'localhost, 127.0.0.1 or [::1]')
}

/**
 * Like {@link requireLocalHost}, but with a custom set of host names.
 *
 * @param names describes the allowed names in the error message
 */
export function requireHost(
  { headers }: HttpHead,
  isAllowed: (name: string) => boolean,
  names: string,
): string {
  const { host } = headers
  if (host === undefined) throw badRequest('the request has no Host header')
  const name = HOST.exec(host.toLowerCase())?.[1] ?? ''
  if (isAllowed(name)) return host
  throw forbidden(`Host ${quoted(host)} is not allowed: use ${names}`)
}

const MAX_QUOTED = 100
const quoted = (text: string): string => JSON.stringify(text.slice(0, MAX_QUOTED))

const forbidden = (message: string): HttpError => new HttpError(403, 'FORBIDDEN', message)
