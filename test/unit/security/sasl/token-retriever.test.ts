import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { pathToFileURL } from 'node:url'
import { t } from '#tap'
import { systemClock } from '../../../../src/env/time/clock.ts'
import { tokenRetriever } from '../../../../src/security/sasl/oauth/token-retriever.ts'
import { kafkaTokenSettings } from '../../../../src/security/sasl/oauth/token-settings.ts'
import { temporaryDirectory } from '../../../support/teardown.ts'

const CREDENTIALS = 'sasl.oauthbearer.client.credentials.client'

type Values = Readonly<Record<string, string>>

function tokenFrom(url: string, settings: Values = {}, options: Values = {}) {
  const all = new Map(Object.entries({ 'sasl.oauthbearer.token.endpoint.url': url, ...settings }))
  const jaas = new Map(Object.entries(options))
  const retrieve = tokenRetriever(kafkaTokenSettings(all, jaas), systemClock)
  return async () => (await retrieve()).value
}

t.test('a node retrieves its token with client credentials', async (t) => {
  const requests: string[] = []
  const server = createServer(async (request, response) => {
    requests.push(`${request.method} ${request.headers.authorization} ${await text(request)}`)
    const isKnown = request.headers.authorization === `Basic ${btoa('node:secret')}`
    response.writeHead(isKnown ? 200 : 401, { connection: 'close' })
    if (request.url === '/text') response.end('a.secret.token')
    else
      response.end(
        isKnown ? '{"access_token":"a.b.c","expires_in":60}' : '{"error":"invalid_client"}',
      )
  }).listen(0, '127.0.0.1')
  await new Promise((resolve) => server.once('listening', resolve))
  t.teardown(() => server.close())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/token`
  const settings = {
    [`${CREDENTIALS}.id`]: 'node',
    [`${CREDENTIALS}.secret`]: 'secret',
    'sasl.oauthbearer.scope': 'a b',
  }
  t.equal(await tokenFrom(url, settings)(), 'a.b.c')
  t.strictSame(requests, [
    `POST Basic ${btoa('node:secret')} grant_type=client_credentials&scope=a+b`,
  ])
  t.equal(await tokenFrom(url, {}, { clientId: 'node', clientSecret: 'secret' })(), 'a.b.c')
  const wrong = tokenFrom(url, {}, { clientId: 'node', clientSecret: 'x' })
  await t.rejects(wrong(), /returned no access token \(status 401\): invalid_client$/)
  const noJson = await tokenFrom(url.replace('/token', '/text'), settings)().catch(String)
  t.match(noJson, /returned no access token \(status 200\)$/)
  t.notMatch(noJson, /secret/)
  t.throws(() => tokenFrom(url), /client.id is required/)
  t.throws(() => tokenFrom('x'), /is not a valid URL/)
})

t.test('reads a token from a file', async (t) => {
  const file = join(temporaryDirectory(t), 'token')
  writeFileSync(file, 'a.b.c\n')
  t.equal(await tokenFrom(`${pathToFileURL(file)}`)(), 'a.b.c')
})
