import { t } from '#tap'
import { LATEST_VERSION } from '../../../src/client/node-client.ts'
import { NodeClients } from '../../../src/client/node-clients.ts'
import { VirtualWorld } from '../../support/virtual-world.ts'

t.test("a node's client is reused until its address changes", async (t) => {
  const world = new VirtualWorld()
  const clients = new NodeClients({
    network: world.network.machine('here'),
    clock: world.clock,
    random: world.random,
    clientId: 'test',
    requestTimeoutMs: 1000,
  })
  const first = clients.to(1, { host: 'a', port: 1 })
  t.equal(clients.to(1, { host: 'a', port: 1 }), first)
  t.not(clients.to(2, { host: 'a', port: 1 }), first)
  const moved = clients.to(1, { host: 'b', port: 1 })
  t.not(moved, first)
  const request = (client: typeof first) =>
    client.send(undefined as never, undefined as never, LATEST_VERSION, {})
  await t.rejects(request(first), { code: 'ECANCELED' })
  const second = clients.to(2, { host: 'a', port: 1 })
  clients.remove(second)
  await t.rejects(request(second), { code: 'ECANCELED' })
  t.not(clients.to(2, { host: 'a', port: 1 }), second)
  clients.close()
  await t.rejects(request(moved), { code: 'ECANCELED' })
  await t.rejects(request(clients.to(3, { host: 'c', port: 1 })), { code: 'ECANCELED' })
})
