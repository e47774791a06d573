import type { HttpHandler, HttpHead, HttpRequest, HttpResponse } from '../../../env/net/http.ts'
import { isSameSecret } from '../../../env/secret.ts'
import { requireLocalHost } from '../../http/admission.ts'
import { HttpError } from '../../http/http-error.ts'
import { CONSOLE_PATH } from './endpoint.ts'

const PAGE = `${CONSOLE_PATH}/`
const API = `${PAGE}api/`
const HEADERS = {
  'cache-control': 'no-store',
  'content-security-policy': "default-src 'none'; frame-ancestors 'none'",
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
} as const
const HELP =
  'This console requires a token. Open the URL that samsa printed at startup, ' +
  'which includes the token, or run: samsa console'

/** The bearer token of the API that shares the console's port. */
export interface ApiToken {
  readonly token: string
  /** Response to unauthenticated requests outside the console's path. */
  readonly refusal: HttpResponse
}

/**
 * Admits only requests with a valid token. A browser passes it in the page URL once and then stores it in a
 * cookie, which removes it from the address bar. Programs send `Authorization: Bearer TOKEN`.
 */
export class TokenGuard implements HttpHandler {
  private readonly inside: HttpHandler
  private readonly token: string
  private readonly api: ApiToken | undefined

  constructor(inside: HttpHandler, token: string, api?: ApiToken) {
    this.inside = inside
    this.token = token
    this.api = api
  }

  admit(head: HttpHead): ReturnType<HttpHandler['admit']> {
    const [path = '', query = ''] = head.target.split('?', 2)
    if (this.#isKnown(head)) return this.inside.admit(head)
    if (this.api !== undefined && !`${path}/`.startsWith(PAGE)) return this.api.refusal
    const brought = path === PAGE ? new URLSearchParams(query).get('token') : null
    return brought !== null && isSameSecret(brought, this.token)
      ? this.#setCookie(head)
      : refused(path.startsWith(PAGE) && !path.startsWith(API))
  }

  respond(request: HttpRequest): Promise<HttpResponse | undefined> {
    return this.inside.respond(request)
  }

  refuse(...refusal: Parameters<HttpHandler['refuse']>): HttpResponse {
    return this.inside.refuse(...refusal)
  }

  #isKnown({ headers }: HttpHead): boolean {
    const { cookie = '', authorization = '' } = headers
    const name = cookieName(headers)
    // Multiple Cookie headers are joined with commas.
    const cookies = cookie.split(/[;,] */).map((each) => each.split('=', 2))
    const kept = cookies.find(([key]) => key === name)?.[1]
    const [, specified = ''] = /^Bearer (\S+)$/i.exec(authorization) ?? []
    if (this.api !== undefined && isSameSecret(specified, this.api.token)) return true
    return isSameSecret(kept ?? specified, this.token)
  }

  /**
   * Sets the cookie and forwards with a meta refresh. With an HTTP redirect, a browser that followed a link
   * from another site would not send the cookie.
   */
  #setCookie(head: HttpHead): HttpResponse {
    try {
      requireLocalHost(head)
    } catch (error) {
      if (error instanceof HttpError) return page(error.status, escaped(error.message))
      throw error
    }
    const cookie = `${cookieName(head.headers)}=${this.token}; Path=/; HttpOnly; SameSite=Strict`
    const refresh = `<meta http-equiv="refresh" content="0;url=${PAGE}">`
    const { headers, ...rest } = page(200, `<a href="${PAGE}">Open the console</a>`, refresh)
    return { ...rest, headers: { ...headers, 'set-cookie': cookie } }
  }
}

/** Includes the port, because cookies are not scoped by port and several brokers may run on one host. */
const cookieName = ({ host = '' }: HttpHead['headers']): string =>
  `samsa-console-${/:(\d+)$/.exec(host)?.[1] ?? '80'}`

function refused(isBrowserPage: boolean): HttpResponse {
  if (isBrowserPage) return page(401, HELP)
  const body = JSON.stringify({ error: { code: 'UNAUTHORIZED', message: HELP } })
  return { status: 401, headers: { ...HEADERS, 'content-type': 'application/json' }, body }
}

/** Escapes HTML: an error message may quote the request. */
const escaped = (text: string): string =>
  text.replace(/[&<>]/g, (each) => `&#${each.charCodeAt(0)};`)

/** @param content HTML */
const page = (status: number, content: string, head = ''): HttpResponse => ({
  status,
  headers: { ...HEADERS, 'content-type': 'text/html; charset=utf-8' },
  body: `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="color-scheme" content="light dark">${head}<title>samsa</title><p>${content}</p></html>\n`,
})
