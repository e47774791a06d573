import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { parseBootstrapServers } from '../../../../src/raft/bootstrap-servers.ts'
import { VoterSet } from '../../../../src/raft/voter-set.ts'
import { NetworkTransport } from '../../../../src/raft/wire/network-transport.ts'
import { fetchRequest } from '../../../support/raft/core/replica-fixture.ts'
import { CLUSTER_ID, OBSERVER, QuorumOnTheWire } from './quorum-on-the-wire.ts'

t.test(
  "a new node learns the leader's address from a bootstrap server that is a follower",
  async (t) => {
    const quorum = new QuorumOnTheWire()
    t.teardown(() => quorum.close())
    for (const id of [1, 2]) await quorum.start(id)
    const { nodeId: leaderId } = await quorum.leader()
    const followerId = leaderId === 1 ? 2 : 1
    const bootstrapServers = parseBootstrapServers([`node-${followerId}:9093`])
    const { world } = quorum
    const transport = new NetworkTransport({
      nodeId: OBSERVER,
      clusterId: CLUSTER_ID,
      voters: () => new VoterSet([]),
      bootstrapServers,
      network: world.network.machine('observer'),
      clock: world.clock,
      random: world.random,
      clientId: 'observer',
      requestTimeoutMs: 2000,
      logger: silentLogger,
    })
    t.teardown(() => transport.close())
    t.equal(transport.addressOf(leaderId), undefined)

    const [server] = bootstrapServers.keys()
    const request = fetchRequest({ epoch: 0, replicaId: OBSERVER })
    const response = await world.run(new Promise((done) => transport.send(server!, request, done)))
    t.match(response, { leaderId })
    t.match(transport.addressOf(leaderId), { host: `node-${leaderId}`, port: 9093 })
  },
)
