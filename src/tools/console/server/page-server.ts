import type {
  HttpHandler,
  HttpHead,
  HttpRefusal,
  HttpRequest,
  HttpResponse,
} from '../../../env/net/http.ts'
import { gunzipSync } from '../../../env/zlib.ts'
import { requireLocalHost } from '../../http/admission.ts'
import { HttpError } from '../../http/http-error.ts'

/** A static file of the console. */
export interface PageFile {
  readonly mediaType: string
  /** The gzipped content. */
  readonly gzip: Buffer
}

const INDEX = 'index.html'
const TEXT = 'text/plain; charset=utf-8'
const MEDIA_TYPES: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
  txt: TEXT,
}
/** Allows only same-origin resources, and no inline scripts or styles. */
const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  "style-src 'self'",
  "img-src 'self' data:",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ')
const HEADERS = {
  'content-security-policy': CONTENT_SECURITY_POLICY,
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
  // A different samsa version may use the same port next time.
  'cache-control': 'no-store',
} as const

/** @param bundle the gzipped, base64-encoded content by file name */
export function decodeFiles(
  bundle: Readonly<Record<string, string>>,
): ReadonlyMap<string, PageFile> {
  const files = Object.entries(bundle).map(([name, base64]) => {
    const mediaType = MEDIA_TYPES[name.slice(name.lastIndexOf('.') + 1)]!
    return [name, { mediaType, gzip: Buffer.from(base64, 'base64') }] as const
  })
  return new Map(files)
}

/** Serves static files under one path. */
export class PageServer implements HttpHandler {
  private readonly root: string
  private readonly files: () => Promise<ReadonlyMap<string, PageFile>>
  private readonly scriptPolicy

  /**
   * @param root path prefix, such as `/console`
   * @param files loads the files by name when a browser requests one
   * @param scriptPolicy the Content-Security-Policy directives for scripts and their requests
   */
  constructor(
    root: string,
    files: () => Promise<ReadonlyMap<string, PageFile>>,
    scriptPolicy = "script-src 'self'; connect-src 'self'",
  ) {
    this.root = root
    this.files = files
    this.scriptPolicy = scriptPolicy
  }

  admit(head: HttpHead): HttpResponse | undefined {
    try {
      requireLocalHost(head)
    } catch (error) {
      if (error instanceof HttpError) return textResponse(error.status, error.message)
      throw error
    }
    if (head.method === 'GET' || head.method === 'HEAD') return undefined
    const refused = textResponse(405, 'Method not allowed: use GET or HEAD')
    return { ...refused, headers: { ...refused.headers, allow: 'GET, HEAD' } }
  }

  async respond({ target, headers }: HttpRequest): Promise<HttpResponse> {
    const [path = ''] = target.split('?', 1)
    if (path === this.root) return redirect(`${this.root}/`)
    const name = path.slice(this.root.length + 1)
    let file: PageFile | undefined
    try {
      file = (await this.files()).get(name === '' ? INDEX : name)
    } catch (error) {
      return textResponse(error instanceof HttpError ? error.status : 500, (error as Error).message)
    }
    if (file === undefined) return textResponse(404, `Not found: ${path}`)
    const { mediaType, gzip } = file
    const common = {
      ...HEADERS,
      'content-security-policy': `${CONTENT_SECURITY_POLICY}; ${this.scriptPolicy}`,
      'content-type': mediaType,
      vary: 'accept-encoding',
    }
    if (!/\bgzip\b/.test(headers['accept-encoding'] ?? '')) {
      return { status: 200, headers: common, body: gunzipSync(gzip) }
    }
    return { status: 200, headers: { ...common, 'content-encoding': 'gzip' }, body: gzip }
  }

  refuse(_: HttpRefusal): HttpResponse {
    return textResponse(400, 'Invalid HTTP request')
  }
}

const textResponse = (status: number, text: string): HttpResponse => ({
  status,
  headers: { ...HEADERS, 'content-type': TEXT },
  body: `${text}\n`,
})

const redirect = (location: string): HttpResponse => ({
  status: 308,
  headers: { ...HEADERS, location },
  body: '',
})
