import { gzipSync } from 'node:zlib'
import { t } from '#tap'
import type { HttpHead, HttpResponse } from '../../../../../src/env/net/http.ts'
import { PageServer } from '../../../../../src/tools/console/server/page-server.ts'

const HTML = '<!doctype html><title>samsa</title>'
const file = (mediaType: string, text: string) => ({ mediaType, gzip: gzipSync(text) })
const server = new PageServer('/console', async () => {
  return new Map([
    ['index.html', file('text/html; charset=utf-8', HTML)],
    ['main.js', file('text/javascript; charset=utf-8', 'start()')],
  ])
})

async function request(
  target: string,
  headers: HttpHead['headers'] = {},
  method = 'GET',
): Promise<HttpResponse> {
  const client = { address: '127.0.0.1', certificate: undefined }
  const head = { method, target, headers: { host: 'localhost:21000', ...headers }, client }
  const body = Buffer.alloc(0)
  return server.admit(head) ?? server.respond({ ...head, body, onAbandoned: () => {} })
}

t.test('serves gzip only to clients that accept it', async (t) => {
  const compressed = await request('/console/', { 'accept-encoding': 'gzip, deflate, br' })
  t.equal(compressed.headers['content-encoding'], 'gzip')
  t.strictSame(compressed.body, gzipSync(HTML))
  const plain = await request('/console/main.js?again=1')
  t.match(plain, { status: 200, headers: { 'content-type': 'text/javascript; charset=utf-8' } })
  t.equal(plain.headers['content-encoding'], undefined)
  t.equal(plain.body.toString(), 'start()')
})

t.test('the content security policy forbids foreign scripts and framing', async (t) => {
  const { headers } = await request('/console/')
  const policy = headers['content-security-policy']!.split('; ')
  t.ok(policy.includes("default-src 'none'"))
  t.ok(policy.includes("script-src 'self'"))
  t.ok(policy.includes("frame-ancestors 'none'"))
  t.notMatch(headers['content-security-policy'], /unsafe|\*/)
})

t.test('redirects the root and rejects invalid paths, methods and hosts', async (t) => {
  t.match(await request('/console'), { status: 308, headers: { location: '/console/' } })
  t.match(await request('/console/../package.json'), { status: 404 })
  t.match(await request('/console/', {}, 'POST'), { status: 405, headers: { allow: 'GET, HEAD' } })
  t.match(await request('/console/', { host: 'evil.example' }), { status: 403 })
  t.match(await request('/console/', { host: undefined }), { status: 400 })
})

t.test('allows cross-site navigation to the page', async (t) => {
  const { status } = await request('/console/', { 'sec-fetch-site': 'cross-site' })
  t.equal(status, 200)
})
