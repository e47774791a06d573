import { t } from '#tap'
import { loadConsole } from '../../../../../src/tools/console/load-console.ts'
import { EmbeddedBroker } from '../../../../../src/tools/embedded/embedded-broker.ts'

t.test('every listener keeps its free port across a restart', async (t) => {
  const config = {
    listeners: 'PLAINTEXT://127.0.0.1:0,other://127.0.0.1:0',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,OTHER:PLAINTEXT',
  }
  const broker = await EmbeddedBroker.start({ config }, loadConsole)
  t.teardown(() => broker.close())
  const ports = () => broker.endpoints.map(({ port }) => port)
  const before = ports()
  await broker.restart()
  t.equal(new Set(before).size, 2)
  t.same(ports(), before)
})
