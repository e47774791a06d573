import { t } from '#tap'
import { assertMatch } from '../../support/assert-match.ts'
import { serverWith } from '../../support/network/server-fixture.ts'
import { until } from '../../support/until.ts'
import { heartbeat, produce, ScriptedHandlers } from './scripted-handlers.ts'

t.test('a listener receives all frames while it is registered', async (t) => {
  const script = new ScriptedHandlers()
  const { server, client } = await serverWith(t, script.all)
  const events: string[] = []
  const listener: NonNullable<typeof server.frameListener> = {
    requested: (_, frame) => events.push(`request ${frame.readInt32BE(4)}`),
    responded: (_, frame) => events.push(`response ${Buffer.concat(frame).toString('hex', 4, 8)}`),
    refused: (_, reason, bytes) => events.push(`${reason}: ${bytes?.toString()}`),
    closed: ({ clientPort }) => events.push(`closed ${clientPort === port}`),
  }
  const c = await client()
  const port = (c.socket.address() as { port: number }).port
  c.send(heartbeat(1, 'a'))
  await until(() => script.started.length === 1, 'the first request')
  server.frameListener = listener
  script.settle('a')
  c.send(produce(2, 'b'), produce(3, 'c'))
  await until(() => script.started.length === 3, 'the next two requests')
  script.settle('c')
  script.settle('b')
  await c.waitForResponses(3)
  server.frameListener = undefined
  c.send(heartbeat(4, 'd'))
  await until(() => script.started.length === 4, 'the unobserved request')
  script.settle('d')
  await c.waitForResponses(4)
  server.frameListener = listener
  c.send(Buffer.from('GET / HTTP/1.1'))
  await c.closed()
  await until(() => events.some((each) => each.startsWith('closed')), 'the connection to close')
  assertMatch(t, events, [
    'response 00000001',
    'request 2',
    'request 3',
    'response 00000002',
    'response 00000003',
    /^an HTTP request.*: GET \/ HTTP\/1\.1$/,
    'closed true',
  ])
})
