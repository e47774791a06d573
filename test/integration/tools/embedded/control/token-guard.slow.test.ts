import { t } from '#tap'
import type { HttpHandler, HttpHead, HttpResponse } from '../../../../../src/env/net/http.ts'
import { type RunningBrokers, startBroker, startCluster } from '../../../../../src/index.ts'
import { ControlClient } from '../../../../../src/tools/cli/context/control-client.ts'
import { TokenGuard } from '../../../../../src/tools/embedded/control/token-guard.ts'

const TOKEN = 'c2VjcmV0'
const ok: HttpResponse = { status: 200, headers: {}, body: 'inside' }
const inside: HttpHandler = { admit: () => ok, respond: async () => ok, refuse: () => ok }
const guard = new TokenGuard(inside, TOKEN)

const client = { address: '127.0.0.1', certificate: undefined }

const request = (target: string, headers: HttpHead['headers'] = {}): HttpResponse =>
  guard.admit({
    method: 'GET',
    target,
    headers: { host: 'localhost:21001', ...headers },
    client,
  }) as HttpResponse

t.test('a token in the URL sets a cookie that grants access', async (t) => {
  const first = request(`/console/?token=${TOKEN}`)
  t.equal(first.status, 200)
  t.not(first.body, 'inside')
  t.match(first.body, /url=\/console\/"/, 'the browser is redirected without the token')
  const [cookie, ...attributes] = first.headers['set-cookie']!.split('; ')
  t.strictSame(attributes, ['Path=/', 'HttpOnly', 'SameSite=Strict'])
  for (const target of ['/console/', '/console/api/about', '/faults']) {
    t.equal(request(target, { cookie: `other=1; ${cookie}` }).body, 'inside', target)
  }
  t.equal(request('/faults', { authorization: `Bearer ${TOKEN}` }).body, 'inside')
  const elsewhere = { cookie, host: 'localhost:21002' }
  t.equal(request('/console/', elsewhere).status, 401, 'the cookie is not valid for another port')
})

t.test('without a token, the response only explains how to get one', async (t) => {
  const page = request('/console/')
  t.match(page, { status: 401, headers: { 'content-type': /^text\/html/ }, body: /samsa console/ })
  t.match(request('/console/api/about'), { status: 401, headers: { 'content-type': /json/ } })
  t.equal(request('/faults').status, 401)
  t.equal(request('/health').status, 401)
  for (const wrong of ['', 'x', `${TOKEN}x`, TOKEN.slice(1)]) {
    t.equal(request(`/console/?token=${wrong}`).status, 401, `token ${wrong}`)
    t.equal(request('/console/', { cookie: `samsa-console-21001=${wrong}` }).status, 401)
    t.equal(request('/console/', { authorization: `Bearer ${wrong}` }).status, 401)
  }
  t.equal(request(`/faults?token=${TOKEN}`).status, 401, 'only the page accepts a token in the URL')
  const foreign = request(`/console/?token=${TOKEN}`, { host: '<b>evil</b>' })
  t.equal(foreign.status, 403)
  t.notMatch(foreign.body, /<b>/)
})

t.test('the console of a secured broker requires a token', async (t) => {
  const open = await startBroker()
  t.teardown(() => open.close())
  t.match(open.consoleUrl, /^http:\/\/127\.0\.0\.1:\d+\/console\/$/)
  t.equal(open.controlToken, undefined)
  const secured = await startBroker({ users: { alice: 'secret' } })
  t.teardown(() => secured.close())
  const url = new URL(secured.consoleUrl!)
  t.match(url.searchParams.get('token'), /^[\w-]{32}$/)
  t.equal((await fetch(new URL('/console/', url))).status, 401)
  t.equal((await fetch(new URL('/reset', url), { method: 'POST' })).status, 401)
  t.equal((await fetch(url)).status, 200)
  t.equal(secured.controlToken, url.searchParams.get('token'))
})

const SECURITY = {
  users: { users: { alice: 'secret' } },
  TLS: { tls: true },
  ACLs: { acls: [] },
}

const statusOf = async ({ controlUrl }: RunningBrokers, path: string, token?: string) => {
  const headers: Record<string, string> =
    token === undefined ? {} : { authorization: `Bearer ${token}` }
  return (await fetch(`${controlUrl}${path}`, { headers })).status
}

for (const start of [startBroker, startCluster]) {
  const size = start === startCluster ? { brokers: 1 } : {}
  for (const [name, security] of Object.entries(SECURITY)) {
    t.test(`${start.name} with ${name} generates a token for the control API`, async (t) => {
      await using brokers = await start({
        ...size,
        ...security,
        controlPort: 0,
        consolePort: false,
      })
      t.match(brokers.controlToken, /^[\w-]{32}$/)
      for (const path of ['/health', '/topics']) {
        t.equal(await statusOf(brokers, path), 401)
        t.equal(await statusOf(brokers, path, 'wrong'), 401)
        t.equal(await statusOf(brokers, path, brokers.controlToken), 200)
      }
    })
  }

  t.test(`${start.name} without security needs only a token that it is given`, async (t) => {
    await using open = await start({ ...size, controlPort: 0 })
    t.strictSame([open.controlToken, await statusOf(open, '/topics')], [undefined, 200])
    await using closed = await start({ ...size, controlPort: 0, controlToken: TOKEN })
    t.strictSame([closed.controlToken, await statusOf(closed, '/topics')], [TOKEN, 401])
  })

  t.test(`an isolated copy of ${start.name} has the same token`, async (t) => {
    await using brokers = await start({ ...size, ...SECURITY.users, controlPort: 0 })
    const api = new ControlClient(async () => ({
      url: brokers.controlUrl!,
      token: brokers.controlToken,
    }))
    const copy = await api.post<RunningBrokers>('/isolated-brokers', {})
    t.not(copy.controlUrl, brokers.controlUrl)
    t.equal(await statusOf(copy, '/topics'), 401)
    t.equal(await statusOf(copy, '/topics', brokers.controlToken), 200)
  })
}

t.test('the console can be disabled', async (t) => {
  const broker = await startBroker({ consolePort: false })
  t.teardown(() => broker.close())
  t.equal(broker.consoleUrl, undefined)
  const withControl = await startBroker({ consolePort: false, controlPort: 0 })
  t.teardown(() => withControl.close())
  t.equal(withControl.consoleUrl, undefined)
  t.equal((await fetch(`${withControl.controlUrl}/health`)).status, 200)
  t.equal((await fetch(`${withControl.controlUrl}/console/`)).status, 404)
})
