import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { t } from '#tap'
import { forwardEvents } from '../../../../src/env/net/node-socket.ts'
import { until } from '../../../support/until.ts'

t.test('every chunk that a paused socket has buffered is delivered after a reset', async (t) => {
  const server = createServer().listen(0, '127.0.0.1')
  t.teardown(() => server.close())
  await once(server, 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').setNoDelay()
  const [socket] = (await once(server, 'connection')) as [Socket]
  const events: string[] = []
  forwardEvents(socket, {
    onData: (bytes) => void events.push(`${bytes}`),
    onEnd: () => {},
    onClose: () => void events.push(' closed'),
  })
  socket.on('error', () => {}).pause()
  for (const count of [1, 2, 3]) {
    client.write(`${count}`)
    await until(() => socket.readableLength === count)
  }
  client.resetAndDestroy()
  await until(() => events.includes(' closed'))
  t.equal(events.join(''), '123 closed')
})
