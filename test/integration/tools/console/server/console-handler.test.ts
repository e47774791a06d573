import { t } from '#tap'
import { assertMatch } from '../../../../support/assert-match.ts'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'

t.test('serves the console alongside the control API', async (t) => {
  const control = await ControlFixture.start(t)
  const about = await control.get('/console/api/about')
  assertMatch(t, about, { kafka: control.broker.bootstrapServers, has: ['controls', 'logFiles'] })
  t.equal((await control.request('GET', '/console/api/nothing')).status, 404)
  t.equal((await control.get('/health')).status, 'ok')
  const { paths } = await control.get('/openapi.json')
  t.notOk(Object.keys(paths).some((path) => path.startsWith('/console')))
})

t.test('rejects cross-origin API requests', async (t) => {
  const control = await ControlFixture.start(t)
  const foreign = { origin: 'http://evil.example' }
  t.equal((await control.request('GET', '/console/api/about', undefined, foreign)).status, 403)
})
