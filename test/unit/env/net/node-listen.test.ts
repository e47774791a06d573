import { once } from 'node:events'
import net from 'node:net'
import t from 'tap'
import { listen } from '../../../../src/env/net/node-listen.js'

const create = () => net.createServer((socket) => socket.end('hello'))

t.test('a port is bound, and a used or invalid port is rejected', async (t) => {
  const server = create()
  await listen(server, { host: '127.0.0.1', port: 0 })
  t.teardown(() => server.close())
  const { address, port } = server.address() as net.AddressInfo
  t.equal(address, '127.0.0.1')
  const [greeting] = await once(net.connect(port, address), 'data')
  t.equal(String(greeting), 'hello')

  await t.rejects(listen(create(), { host: address, port }), {
    code: 'EADDRINUSE',
    message: `listen EADDRINUSE: address already in use 127.0.0.1:${port}`,
  })
  for (const invalid of [-1, 65536, 0.5]) {
    await t.rejects(listen(create(), { host: address, port: invalid }), {
      code: 'ERR_SOCKET_BAD_PORT',
    })
  }
})

t.test('a host name is resolved', async (t) => {
  const server = net.createServer()
  await listen(server, { host: 'localhost', port: 0 })
  t.teardown(() => server.close())
  t.match((server.address() as net.AddressInfo).address, /^(127\.0\.0\.1|::1)$/)
})
