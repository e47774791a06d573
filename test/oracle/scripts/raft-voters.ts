import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'

const ZERO_ID = 'AAAAAAAAAAAAAAAAAAAAAA'
const DIRECTORY = 'c2Ftc2EtZGlyZWN0b3J5MQ'
const UPGRADE = 1
/** `endpointType` of DescribeCluster. */
const CONTROLLERS = 2

/** Voter changes (KIP-853), in a static quorum and after its upgrade to a dynamic one. */
export const raftVoters: Script = {
  name: 'raft-voters',
  isForController: true,
  async run(t) {
    const { clusterId } = await t.requestUnrecorded(ApiKey.DescribeCluster, 1, {
      endpointType: CONTROLLERS,
    })
    t.registerId(clusterId)
    const quorum = await describe(t)
    await updates(t, quorum)
    await additions(t)
    await removals(t, quorum)
    await upgrade(t, 'an unsupported level [INVALID_UPDATE_VERSION]', 2, false)
    await upgrade(t, 'validate only', 1, true)
    await upgrade(t, 'the upgrade', 1, false)
    await upgrade(t, 'the upgrade again', 1, false)
    await upgrade(t, 'back [INVALID_UPDATE_VERSION]', 0, false, 2)
    await upgrade(t, 'an unsafe downgrade [INVALID_UPDATE_VERSION]', 0, false, 3)
    await recordFeatures(t)
    const dynamic = await describe(t)
    await updates(t, dynamic)
    await additions(t)
    await removals(t, dynamic)
  },
}

interface Quorum {
  readonly epoch: number
  readonly directoryId: string
}

const METADATA = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }]

async function describe(t: Session): Promise<Quorum> {
  const { topics } = await t.requestUnrecorded(ApiKey.DescribeQuorum, 2, { topics: METADATA })
  const { leaderEpoch, currentVoters } = topics[0].partitions[0]
  const directoryId = currentVoters[0].replicaDirectoryId
  if (directoryId !== ZERO_ID) t.registerId(directoryId)
  return { epoch: leaderEpoch, directoryId }
}

async function recordFeatures(t: Session): Promise<void> {
  const { finalizedFeatures } = await t.requestUnrecorded(ApiKey.ApiVersions, 4, {
    clientSoftwareName: 'oracle',
    clientSoftwareVersion: '1.0',
  })
  const now = { kind: 'response', body: { finalizedFeatures }, bytes: Buffer.alloc(0) } as const
  t.record('features', now, { unordered: true })
}

function upgrade(t: Session, label: string, level: number, validateOnly: boolean, type = UPGRADE) {
  const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel: level, upgradeType: type }]
  return t.request(label, ApiKey.UpdateFeatures, 2, {
    featureUpdates,
    validateOnly,
    timeoutMs: 10_000,
  })
}

async function updates(t: Session, { epoch, directoryId }: Quorum): Promise<void> {
  const request = (label: string, change: object = {}) =>
    t.request(label, ApiKey.UpdateRaftVoter, 0, {
      clusterId: null,
      currentLeaderEpoch: epoch,
      voterId: 1,
      voterDirectoryId: directoryId === ZERO_ID ? DIRECTORY : directoryId,
      listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 9 }],
      kRaftVersionFeature: { minSupportedVersion: 0, maxSupportedVersion: 1 },
      ...change,
    })
  await request('another cluster [INCONSISTENT_CLUSTER_ID]', { clusterId: 'another' })
  await request('an old epoch [FENCED_LEADER_EPOCH]', { currentLeaderEpoch: epoch - 1 })
  await request('a future epoch [UNKNOWN_LEADER_EPOCH]', { currentLeaderEpoch: epoch + 1 })
  await request('no directory [INVALID_REQUEST]', { voterDirectoryId: ZERO_ID })
  await request('no voter [INVALID_REQUEST]', { voterId: -1 })
  await request('no listener [INVALID_REQUEST]', { listeners: [] })
  await request('another listener [INVALID_REQUEST]', {
    listeners: [{ name: 'OTHER', host: 'localhost', port: 9 }],
  })
  for (const [min, max] of [
    [1, 0],
    [-1, 1],
    [2, 3],
    [0, 0],
  ]) {
    const kRaftVersionFeature = { minSupportedVersion: min, maxSupportedVersion: max }
    await request(`versions ${min} to ${max} [ANY_ERROR]`, { voterId: 7, kRaftVersionFeature })
  }
  await request('an unknown node [VOTER_NOT_FOUND]', { voterId: 7 })
  // A static quorum ignores directory ids, so this would update the leader, which makes Apache Kafka exit.
  if (directoryId !== ZERO_ID)
    await request('another directory [VOTER_NOT_FOUND]', { voterDirectoryId: DIRECTORY })
}

async function additions(t: Session): Promise<void> {
  for (const version of [0, 1]) {
    const request = (label: string, change: object = {}) =>
      t.request(label, ApiKey.AddRaftVoter, version, {
        clusterId: null,
        timeoutMs: 5000,
        voterId: 2,
        voterDirectoryId: DIRECTORY,
        listeners: [{ name: 'CONTROLLER', ...t.address }],
        ...change,
      })
    await request('another cluster [INCONSISTENT_CLUSTER_ID]', { clusterId: 'another' })
    await request('no directory [INVALID_REQUEST]', { voterDirectoryId: ZERO_ID })
    await request('no voter [INVALID_REQUEST]', { voterId: -1 })
    await request('no listener [INVALID_REQUEST]', { listeners: [] })
    await request('another listener [INVALID_REQUEST]', {
      listeners: [{ name: 'OTHER', host: 'localhost', port: 9 }],
    })
    await request('an existing voter [ANY_ERROR]', { voterId: 1 })
    await request('a replica that has not caught up [ANY_ERROR]')
  }
}

async function removals(t: Session, { directoryId }: Quorum): Promise<void> {
  const request = (label: string, change: object = {}) =>
    t.request(label, ApiKey.RemoveRaftVoter, 0, {
      clusterId: null,
      voterId: 2,
      voterDirectoryId: DIRECTORY,
      ...change,
    })
  await request('another cluster [INCONSISTENT_CLUSTER_ID]', { clusterId: 'another' })
  await request('no directory [INVALID_REQUEST]', { voterDirectoryId: ZERO_ID })
  await request('no voter [INVALID_REQUEST]', { voterId: -1 })
  await request('an unknown node [ANY_ERROR]')
  await request('another directory [ANY_ERROR]', { voterId: 1 })
  await request('the only voter [ANY_ERROR]', { voterId: 1, voterDirectoryId: directoryId })
}
