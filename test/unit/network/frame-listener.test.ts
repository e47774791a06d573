import t from 'tap'
import { assertMatch } from '../../support/assert-match.js'
import { serverWith } from '../../support/network/server-fixture.js'
import { until } from '../../support/until.js'
import { heartbeat, produce, Script } from './script.js'

t.test('a listener receives all frames while it is registered', async (t) => {
  const script = new Script()
  const { server, client } = await serverWith(t, script.all)
  const heard: string[] = []
  const listener: NonNullable<typeof server.frameListener> = {
    requested: (_, frame) => heard.push(`asked ${frame.readInt32BE(4)}`),
    responded: (_, frame) => heard.push(`answered ${Buffer.concat(frame).toString('hex', 4, 8)}`),
    refused: (_, reason, bytes) => heard.push(`${reason}: ${bytes?.toString()}`),
    closed: ({ clientPort }) => heard.push(`closed ${clientPort === port}`),
  }
  const c = await client()
  const port = (c.socket.address() as { port: number }).port
  c.send(heartbeat(1, 'a'))
  await until(() => script.begun.length === 1, 'the first')
  server.frameListener = listener
  script.settle('a')
  c.send(produce(2, 'b'), produce(3, 'c'))
  await until(() => script.begun.length === 3, 'the next two')
  script.settle('c')
  script.settle('b')
  await c.waitForResponses(3)
  server.frameListener = undefined
  c.send(heartbeat(4, 'd'))
  await until(() => script.begun.length === 4, 'one that nobody hears')
  script.settle('d')
  await c.waitForResponses(4)
  server.frameListener = listener
  c.send(Buffer.from('GET / HTTP/1.1'))
  await c.closed()
  await until(() => heard.some((each) => each.startsWith('closed')), 'the end')
  assertMatch(t, heard, [
    'answered 00000001',
    'asked 2',
    'asked 3',
    'answered 00000002',
    'answered 00000003',
    /^an HTTP request.*: GET \/ HTTP\/1\.1$/,
    'closed true',
  ])
})
