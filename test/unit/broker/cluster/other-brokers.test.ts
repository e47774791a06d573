import { t } from '#tap'
import { RegisteredBrokers } from '../../../../src/broker/cluster/other-brokers.ts'
import { NodeClients } from '../../../../src/client/node-clients.ts'
import { VirtualWorld } from '../../../support/virtual-world.ts'
import { ClusterMetadata, registered } from '../cluster-metadata.ts'

const listenerAt = (name: string, host: string) => ({ name, host, port: 9092, securityProtocol: 0 })

t.test('requests to other brokers use the inter-broker listener', async (t) => {
  const world = new VirtualWorld()
  const metadata = new ClusterMetadata([])
  const register = (brokerEpoch: number, host: string): void => {
    const endPoints = [listenerAt('CLIENTS', 'outside'), listenerAt('BROKERS', host)]
    metadata.replay(registered(2, { brokerEpoch, endPoints }))
  }
  const clients = new NodeClients({
    network: world.network.machine('here'),
    clock: world.clock,
    random: world.random,
    clientId: '1',
    requestTimeoutMs: 1000,
  })
  const brokers = new RegisteredBrokers({ metadata, listener: 'BROKERS', clients })
  t.equal(brokers.to(2), undefined)
  register(10, 'here')
  t.match(brokers.addressOf(2), { host: 'here', port: 9092 })
  const client = brokers.to(2)
  t.ok(client)
  t.equal(brokers.to(2), client)
  register(11, 'there')
  t.match(brokers.addressOf(2), { host: 'there' })
  t.not(brokers.to(2), client)
  brokers.close()
})
