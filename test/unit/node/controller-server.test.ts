import { t } from '#tap'
import { LATEST_VERSION } from '../../../src/client/node-client.ts'
import { supportedFeatures } from '../../../src/metadata/features.ts'
import { apiName } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import {
  BrokerRegistrationRequest,
  BrokerRegistrationResponse,
} from '../../../src/protocol/schema/broker-registration.ts'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../src/protocol/schema/create-topics.ts'
import {
  DescribeClusterRequest,
  DescribeClusterResponse,
} from '../../../src/protocol/schema/describe-cluster.ts'
import {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../../../src/protocol/schema/describe-quorum.ts'
import {
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse,
} from '../../../src/protocol/schema/update-raft-voter.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { CLUSTER_ID, Controllers, IDS } from './controllers.ts'

/** Types of endpoints (KIP-919). */
const BROKER = 1
const CONTROLLER = 2

t.test('three controllers elect, lose their leader, and elect again', async (t) => {
  const controllers = new Controllers(t)
  for (const id of IDS) await controllers.start(id)
  const first = await controllers.leader()
  await controllers.world.pass(10_000)
  await controllers.leader()
  const before = controllers.world.passedMs
  await controllers.stop(first.nodeId)
  const second = await controllers.leader()
  t.ok(controllers.world.passedMs - before < 1_000, `${controllers.world.passedMs - before} ms`)
  t.not(second.nodeId, first.nodeId)
  await controllers.start(first.nodeId)
  await controllers.world.pass(10_000)
  await controllers.leader()
  t.equal(controllers.log(2), controllers.log(1))
  t.equal(controllers.log(3), controllers.log(1))
})

t.test('only the active controller registers brokers', async (t) => {
  const controllers = new Controllers(t)
  for (const id of IDS) await controllers.start(id)
  const { nodeId: leaderId } = await controllers.leader()
  const register = (id: number) =>
    controllers.world.run(
      controllers
        .clientOf(id)
        .send(BrokerRegistrationRequest, BrokerRegistrationResponse, LATEST_VERSION, {
          brokerId: 4,
          clusterId: CLUSTER_ID,
          incarnationId: Buffer.from('incarnation-of-4').toString('base64url'),
          listeners: [{ name: 'PLAINTEXT', host: 'node-4', port: 9092, securityProtocol: 0 }],
          features: [...supportedFeatures].map(([name, { min, max }]) => ({
            name,
            minSupportedVersion: min,
            maxSupportedVersion: max,
          })),
          rack: null,
          logDirs: [Buffer.from('directory-of-004').toString('base64url')],
        }),
    )
  const other = IDS.find((id) => id !== leaderId)!
  t.match(await register(other), { errorCode: ErrorCode.NOT_CONTROLLER, brokerEpoch: -1 })
  const topic = { name: 'a', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const creation = controllers
    .clientOf(other)
    .send(CreateTopicsRequest, CreateTopicsResponse, LATEST_VERSION, { topics: [topic] })
  const { topics } = await controllers.world.run(creation)
  assertMatch(
    t,
    topics,
    [{ name: 'a', errorCode: ErrorCode.NOT_CONTROLLER }],
    'an inactive controller rejects the request',
  )
  const { errorCode, brokerEpoch } = await register(leaderId)
  t.equal(errorCode, ErrorCode.NONE)
  t.ok(brokerEpoch > 0)
})

t.test('the leader reports replica progress and learns replica endpoints', async (t) => {
  const controllers = new Controllers(t)
  for (const id of IDS) await controllers.start(id)
  const { nodeId: leaderId, raft } = await controllers.leader()
  const other = IDS.find((id) => id !== leaderId)!
  const describe = async (id: number) => {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]
    const pending = controllers
      .clientOf(id)
      .send(DescribeQuorumRequest, DescribeQuorumResponse, LATEST_VERSION, { topics })
    const response = await controllers.world.run(pending)
    return { ...response, ...response.topics[0]!.partitions[0]! }
  }
  assertMatch(t, await describe(other), { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, nodes: [] })
  const described = await describe(leaderId)
  assertMatch(t, described, { errorCode: ErrorCode.NONE, leaderId, leaderEpoch: 1, observers: [] })
  t.strictSame(
    described.currentVoters.map(({ replicaId }) => replicaId),
    IDS,
  )
  t.ok(described.currentVoters.every(({ logEndOffset }) => logEndOffset > 0))
  t.ok(described.highWatermark <= raft.logEndOffset)
  assertMatch(t, described.nodes[2], { nodeId: 3, listeners: [{ host: 'node-3', port: 9093 }] })

  const update = async (id: number, changes: object = {}) => {
    const pending = controllers
      .clientOf(id)
      .send(UpdateRaftVoterRequest, UpdateRaftVoterResponse, LATEST_VERSION, {
        clusterId: CLUSTER_ID,
        currentLeaderEpoch: 1,
        voterId: other,
        voterDirectoryId: Buffer.from('directory-of-004').toString('base64url'),
        listeners: [{ name: 'CONTROLLER', host: `node-${other}`, port: 9093 }],
        kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
        ...changes,
      })
    return (await controllers.world.run(pending)).errorCode
  }
  // The error codes match Apache Kafka 4.3.1.
  t.equal(await update(leaderId), ErrorCode.NONE)
  t.equal(await update(other), ErrorCode.NOT_LEADER_OR_FOLLOWER)
  t.equal(await update(leaderId, { currentLeaderEpoch: 0 }), ErrorCode.FENCED_LEADER_EPOCH)
  t.equal(await update(leaderId, { currentLeaderEpoch: 2 }), ErrorCode.UNKNOWN_LEADER_EPOCH)
  t.equal(await update(leaderId, { voterId: 77 }), ErrorCode.VOTER_NOT_FOUND)
  t.equal(await update(leaderId, { clusterId: 'x' }), ErrorCode.INCONSISTENT_CLUSTER_ID)
  t.equal(await update(leaderId, { listeners: [] }), ErrorCode.INVALID_REQUEST)
  const later = { minSupportedVersion: 5, maxSupportedVersion: 6 }
  t.equal(await update(leaderId, { kRaftVersionFeature: later }), ErrorCode.INVALID_REQUEST)
})

t.test('each controller returns the addresses of all controllers (KIP-919)', async (t) => {
  const controllers = new Controllers(t)
  for (const id of IDS) await controllers.start(id)
  const { nodeId: controllerId } = await controllers.leader()
  const describe = async (endpointType: number) => {
    const client = controllers.clientOf(IDS.find((id) => id !== controllerId)!)
    const body = { endpointType, includeClusterAuthorizedOperations: false }
    return controllers.world.run(
      client.send(DescribeClusterRequest, DescribeClusterResponse, LATEST_VERSION, body),
    )
  }
  await controllers.world.pass(5_000)
  const described = await describe(CONTROLLER)
  t.match(described, { errorCode: ErrorCode.NONE, clusterId: CLUSTER_ID, controllerId })
  t.strictSame(
    described.brokers.map(({ brokerId, host, port }) => [brokerId, host, port]).sort(),
    IDS.map((id) => [id, `node-${id}`, 9093]),
  )
  t.match(await describe(BROKER), {
    errorCode: ErrorCode.MISMATCHED_ENDPOINT_TYPE,
    errorMessage:
      'The request was sent to an endpoint of type CONTROLLER, but we wanted an endpoint of type BROKER',
  })
})

t.test('the feature epoch is the offset of the last feature change', async (t) => {
  const controllers = new Controllers(t)
  for (const id of IDS) await controllers.start(id)
  const { nodeId, raft } = await controllers.leader()
  const { finalizedFeaturesEpoch } = await controllers.versions(nodeId)
  t.ok(finalizedFeaturesEpoch > 0)
  const committed = raft.highWatermark!
  // No-op records advance the log.
  await controllers.world.runUntil(() => raft.highWatermark! > committed)
  t.match(await controllers.versions(nodeId), { finalizedFeaturesEpoch })
  for (const id of IDS) await controllers.stop(id)
  for (const id of IDS) await controllers.start(id)
  const restarted = await controllers.versions((await controllers.leader()).nodeId)
  t.ok(
    restarted.finalizedFeaturesEpoch >= committed,
    'after a restart, the epoch covers the loaded log',
  )
})

t.test("the controller listener has its own APIs, in Apache Kafka's versions", async (t) => {
  const controllers = new Controllers(t)
  await controllers.start(1)
  const { apiKeys } = await controllers.versions(1)
  t.strictSame(
    apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiName(apiKey), minVersion, maxVersion]),
    [
      ['Fetch', 4, 18],
      ['SaslHandshake', 0, 1],
      ['ApiVersions', 0, 5],
      ['CreateTopics', 2, 7],
      ['DeleteTopics', 1, 6],
      ['DescribeAcls', 1, 3],
      ['CreateAcls', 1, 3],
      ['DeleteAcls', 1, 3],
      ['DescribeConfigs', 1, 4],
      ['AlterConfigs', 0, 2],
      ['SaslAuthenticate', 0, 2],
      ['CreatePartitions', 0, 3],
      ['CreateDelegationToken', 1, 3],
      ['RenewDelegationToken', 1, 2],
      ['ExpireDelegationToken', 1, 2],
      ['ElectLeaders', 0, 2],
      ['IncrementalAlterConfigs', 0, 1],
      ['AlterPartitionReassignments', 0, 1],
      ['ListPartitionReassignments', 0, 0],
      ['AlterClientQuotas', 0, 1],
      ['AlterUserScramCredentials', 0, 0],
      ['Vote', 0, 2],
      ['BeginQuorumEpoch', 0, 1],
      ['EndQuorumEpoch', 0, 1],
      ['DescribeQuorum', 0, 2],
      ['AlterPartition', 2, 3],
      ['UpdateFeatures', 0, 2],
      ['Envelope', 0, 0],
      ['FetchSnapshot', 0, 1],
      ['DescribeCluster', 0, 2],
      ['BrokerRegistration', 0, 4],
      ['BrokerHeartbeat', 0, 2],
      ['UnregisterBroker', 0, 0],
      ['AllocateProducerIds', 0, 0],
      ['ControllerRegistration', 0, 0],
      ['AssignReplicasToDirs', 0, 0],
      ['AddRaftVoter', 0, 1],
      ['RemoveRaftVoter', 0, 0],
      ['UpdateRaftVoter', 0, 0],
      ['UnregisterController', 0, 0],
    ],
  )
})

t.test('a single controller commits alone and has no successor to resign to', async (t) => {
  const controllers = new Controllers(t)
  await controllers.start(1, { 'controller.quorum.voters': '1@node-1:9093' })
  const { raft } = await controllers.leader()
  await controllers.world.runUntil(() => raft.logEndOffset > 10)
  const before = controllers.world.passedMs
  await controllers.stop(1)
  t.ok(controllers.world.passedMs - before < 100, `${controllers.world.passedMs - before} ms`)
})

t.test('a missing cluster id is reported', async (t) => {
  const controllers = new Controllers(t)
  await t.rejects(controllers.start(1, {}, null), /--cluster-id/)
})
