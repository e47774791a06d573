import { t } from '#tap'
import { NO_DIRECTORY_ID, type Voter, VoterSet } from '../../../../src/raft/voter-set.ts'
import { EndpointResolver } from '../../../../src/raft/wire/endpoint-resolver.ts'

const LISTENER = 'CONTROLLER'

const voter = (id: number, port: number, directoryId = `directory-of-00000000${id}`): Voter => ({
  id,
  directoryId,
  kraftVersionMin: 0,
  kraftVersionMax: 1,
  endpoints: [
    { name: 'ANOTHER', host: `node-${id}`, port: 1 },
    { name: LISTENER, host: `node-${id}`, port },
  ],
})

t.test('voters resolve from the log, and a leader from its own announcement', (t) => {
  let voters = new VoterSet([voter(1, 10), voter(2, 20)])
  const bootstrapServers = new Map([[-2, { host: 'node-2', port: 20 }]])
  const resolver = new EndpointResolver({
    nodeId: 1,
    voters: () => voters,
    listenerName: LISTENER,
    bootstrapServers,
  })
  const portOf = (id: number) => resolver.addressOf(id)?.port
  t.equal(portOf(1), 10)
  t.equal(portOf(2), 20)
  t.equal(portOf(-2), 20)
  t.equal(portOf(3), undefined)

  resolver.setLeaderEndpoint({ nodeId: 3, host: 'node-3', port: 30 })
  t.equal(portOf(3), 30, 'the log does not have it yet')
  resolver.setLeaderEndpoint({ nodeId: 2, host: 'node-2', port: 21 })
  t.equal(portOf(2), 21, 'it has moved')
  voters = new VoterSet([voter(1, 10), voter(2, 22)])
  t.equal(portOf(2), 22, 'a later voter record takes precedence')
  resolver.setLeaderEndpoint({ nodeId: 2, host: 'node-2', port: 22 })
  voters = new VoterSet([voter(1, 10)])
  t.equal(portOf(2), 22, 'a leader that removes itself stays reachable')
  t.end()
})

t.test('the inter-voter listener is selected in any position', (t) => {
  const resolver = new EndpointResolver({
    nodeId: 1,
    voters: () => new VoterSet([]),
    listenerName: LISTENER,
  })
  resolver.onLeaderEndpoints(2, voter(2, 20).endpoints)
  t.match(resolver.addressOf(2), { host: 'node-2', port: 20 })
  t.end()
})

t.test('configured voters resolve from the config', (t) => {
  const voters = new VoterSet([voter(2, 20, NO_DIRECTORY_ID)])
  const resolver = new EndpointResolver({ nodeId: 1, voters: () => voters, listenerName: LISTENER })
  resolver.setLeaderEndpoint({ nodeId: 2, host: 'inside', port: 21 })
  t.match(resolver.addressOf(2), { host: 'node-2', port: 20 })
  t.end()
})
