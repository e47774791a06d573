import { once } from 'node:events'
import net from 'node:net'
import { t } from '#tap'
import { listen } from '../../../../src/env/net/node-listen.ts'

/** Ignores socket errors, because a client can reset its connection. */
const create = () => net.createServer((socket) => socket.on('error', () => {}).end('hello'))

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

/** Listens as on a system where a bind succeeds beside another listener. @returns whether it has bound the port */
async function listenAs(platform: string, host: string, port: number): Promise<boolean> {
  const descriptor = Object.getOwnPropertyDescriptor(process, 'platform')!
  let isBound = false
  const server = Object.assign(net.createServer(), {
    listen: (_: object, onListening: () => void) => {
      isBound = true
      onListening()
    },
  })
  Object.defineProperty(process, 'platform', { value: platform })
  const listening = listen(server, { host, port })
  Object.defineProperty(process, 'platform', descriptor)
  await listening
  return isBound
}

for (const [other, own] of [
  ['0.0.0.0', '127.0.0.1'],
  ['127.0.0.1', '0.0.0.0'],
  ['127.0.0.1', ''],
] as const) {
  t.test(`macOS and Windows refuse '${own}' beside a listener on ${other}`, async (t) => {
    const server = create().listen(0, other)
    server.on('connection', (socket) => socket.resume())
    await once(server, 'listening')
    const { port } = server.address() as net.AddressInfo
    for (const platform of ['darwin', 'win32']) {
      await t.rejects(listenAs(platform, own, port), {
        code: 'EADDRINUSE',
        message: `listen EADDRINUSE: address already in use ${own}:${port}`,
      })
    }
    t.equal(await listenAs('linux', own, port), true, 'Linux relies on the bind')
    await once(server.close(), 'close')
    t.equal(await listenAs('darwin', own, port), true, 'the port is free')
    t.equal(await listenAs('darwin', own, 0), true)
  })
}
