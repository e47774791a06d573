import { once } from 'node:events'
import fs from 'node:fs'
import net from 'node:net'
import tls from 'node:tls'
import { type Test, t } from '#tap'
import { descriptorOf } from '../../../../src/env/net/socket-descriptor.ts'
import { isWindows, skipOnWindows } from '../../../support/platform.ts'

async function connectedPair(t: Test): Promise<{ client: net.Socket; accepted: net.Socket }> {
  const server = net.createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const client = net.connect((server.address() as net.AddressInfo).port, '127.0.0.1')
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')])
  t.teardown(() => {
    client.destroy()
    accepted.destroy()
    server.close()
  })
  return { client, accepted }
}

t.test('a write to the descriptor reaches the peer', skipOnWindows('no descriptor'), async (t) => {
  const { client, accepted } = await connectedPair(t)
  fs.writeSync(descriptorOf(accepted)!, 'direct')
  const [bytes] = await once(client, 'data')
  t.equal(String(bytes), 'direct')
})

t.test('an ended or destroyed socket has no descriptor', async (t) => {
  const { client, accepted } = await connectedPair(t)
  t.equal(descriptorOf(client) === undefined, isWindows)
  client.end()
  t.equal(descriptorOf(client), undefined)
  accepted.destroy()
  t.equal(descriptorOf(accepted), undefined)
})

t.test('a socket whose write is wrapped has no descriptor', async (t) => {
  const { accepted } = await connectedPair(t)
  accepted.write = accepted.write.bind(accepted)
  t.equal(descriptorOf(accepted), undefined)
})

t.test('a socket with a timeout has no descriptor', async (t) => {
  const { accepted } = await connectedPair(t)
  t.equal(descriptorOf(accepted.setTimeout(60_000)), undefined)
})

t.test('a TLS socket has no descriptor', async (t) => {
  const { accepted } = await connectedPair(t)
  t.equal(descriptorOf(new tls.TLSSocket(accepted, { isServer: true })), undefined)
})
