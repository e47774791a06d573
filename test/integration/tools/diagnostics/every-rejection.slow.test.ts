// Sends generated invalid requests of every API, and fails for an error without a reason.

import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { ApiKey, type ApiName, apiName } from '../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { buildBatch } from '../../../../src/protocol/records/builder.ts'
import { Fixture, type FixtureClient } from '../../../support/broker-fixture.ts'
import { ShareMember } from '../../../support/share-member.ts'
import { unexplainedErrors } from '../../../support/unexplained-errors.ts'
import { until } from '../../../support/until.ts'
import { RequestGenerator, type Values } from './invalid-requests.ts'

/** These accept any values. */
const NEVER_REJECTED: readonly ApiName[] = [
  'DescribeLogDirs',
  'GetTelemetrySubscriptions',
  'ListGroups',
  'ListPartitionReassignments',
]
const OMITTED = [
  // It waits for the session timeout.
  /^JoinGroup v0 .memberId $/,
  // It waits for the partition to appear.
  /^DescribeShareGroupOffsets .*partitions\[\] 77$/,
  // It succeeds, and the later requests need the topic.
  /^DeleteTopics .* __consumer_offsets$/,
]
const ACL = { resourceTypeFilter: 2, resourcePatternType: 3, operation: 3, permissionType: 3 }
const NO_BYTES = Buffer.alloc(0)
const TIMEOUT_MS = 5000

const config = { 'group.initial.rebalance.delay.ms': '0', 'auto.create.topics.enable': 'false' }
const fixture = await Fixture.start(t, { config, logger: silentLogger })
const { broker } = fixture
let lastId = 0
const unique = (prefix: string): string => `${prefix}-${++lastId}`

/** Creates a topic with one record, and returns the values that most requests share. */
async function commonValues(client: FixtureClient): Promise<Values> {
  const topic = unique('topic')
  await fixture.createTopic(topic)
  await client.produce({ [topic]: [0] })
  const { topics } = await client.request('Metadata', 12, { topics: [{ name: topic }] })
  const names = [
    'name',
    'topic',
    'topicName',
    'topicNames',
    'resourceName',
    'subscribedTopicNames',
    'sourceTopics',
  ]
  return {
    ...Object.fromEntries(names.map((field) => [field, topic])),
    topicId: topics[0].topicId,
    groupId: 'group',
    key: 'group',
    timeoutMs: 1000,
    resourceType: 2,
    ...ACL,
    replicaId: -1,
    brokerId: 99,
    controllerId: 99,
    voterId: 99,
    maxBytes: 10_000,
    partitionMaxBytes: 10_000,
    forgottenTopicsData: [],
    transactionTimeoutMs: 60_000,
  }
}

type Setup = (client: FixtureClient, common: Values) => Promise<Values>

const classicMember: Setup = async (client) => {
  const protocols = [{ name: 'range', metadata: NO_BYTES }]
  const timeouts = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 10 }
  const join = {
    groupId: unique('classic'),
    memberId: '',
    protocolType: 'consumer',
    protocols,
    ...timeouts,
  }
  const { memberId, generationId } = await client.request('JoinGroup', 2, join)
  const member = { ...join, memberId, generationId, protocolName: 'range' }
  await client.request('SyncGroup', 2, {
    groupId: join.groupId,
    memberId,
    generationId,
    assignments: [],
  })
  return { ...member, generationIdOrMemberEpoch: generationId, groupsNames: join.groupId }
}

const consumerMember: Setup = async (client, { topic }) => {
  const member = { groupId: unique('consumer'), memberId: 'member', rebalanceTimeoutMs: 1000 }
  const join = { ...member, memberEpoch: 0, subscribedTopicNames: [topic], topicPartitions: [] }
  const { memberEpoch } = await client.request('ConsumerGroupHeartbeat', 1, join)
  return {
    ...member,
    memberEpoch,
    generationId: memberEpoch,
    generationIdOrMemberEpoch: memberEpoch,
  }
}

/** Returns a member that has acquired offset 0. */
const shareMember: Setup = async (client, { topic }) => {
  const groupId = unique('share')
  const configs = [{ name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' }]
  await client.request('IncrementalAlterConfigs', 1, {
    resources: [{ resourceType: 32, resourceName: groupId, configs }],
  })
  const member = new ShareMember(client, groupId, 'member', [topic as string])
  await member.join()
  await member.fetch({ maxWaitMs: TIMEOUT_MS })
  const { memberId, memberEpoch } = member
  return {
    groupId,
    memberId,
    memberEpoch,
    shareSessionEpoch: 1,
    acknowledgeTypes: 1,
    maxRecords: 1,
  }
}

const producer: Setup = async (client) => {
  const transactionalId = unique('transaction')
  const init = { transactionalId, transactionTimeoutMs: 60_000 }
  const { producerId, producerEpoch } = await client.request('InitProducerId', 4, init)
  const batch = { producerId, producerEpoch, transactional: true, baseSequence: 0 }
  const records = buildBatch({ ...batch, timestamp: Date.now(), records: [{ value: null }] })
  const older = { v3AndBelowTransactionalId: transactionalId, v3AndBelowProducerId: producerId }
  return { transactionalId, producerId, producerEpoch, records, acks: -1, ...older }
}

const fetchSession: Setup = async (client, { topic, topicId }) => {
  const topics = [
    { topic, topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] },
  ]
  const { sessionId } = await client.request('Fetch', 17, {
    sessionEpoch: 0,
    topics,
    forgottenTopicsData: [],
  })
  return { sessionId, sessionEpoch: 1 }
}

const nothing: Setup = async () => ({})
const topicConfig: Setup = async () => ({ name: 'retention.ms', value: '1000000' })
const newTopic: Setup = async () => ({
  name: unique('new'),
  numPartitions: 1,
  replicationFactor: 1,
  assignments: [],
  configs: [],
})
const transactionalMember: Setup = async (client, common) => ({
  ...(await producer(client, common)),
  ...(await consumerMember(client, common)),
})

/** Each request gets the state of a new setup, so that earlier ones do not change the check that it fails. */
const SETUPS: Partial<Record<ApiName, readonly Setup[]>> = {
  AddOffsetsToTxn: [producer],
  AddPartitionsToTxn: [producer],
  AlterConfigs: [topicConfig],
  ConsumerGroupHeartbeat: [consumerMember, classicMember],
  CreateTopics: [newTopic],
  DeleteGroups: [classicMember],
  EndTxn: [producer],
  Fetch: [nothing, fetchSession],
  Heartbeat: [classicMember, consumerMember],
  IncrementalAlterConfigs: [topicConfig],
  InitProducerId: [producer],
  JoinGroup: [classicMember],
  LeaveGroup: [classicMember, consumerMember],
  OffsetCommit: [classicMember, consumerMember],
  OffsetDelete: [consumerMember],
  OffsetFetch: [consumerMember],
  Produce: [producer],
  ShareAcknowledge: [shareMember],
  ShareFetch: [shareMember],
  ShareGroupHeartbeat: [shareMember],
  SyncGroup: [classicMember, consumerMember],
  TxnOffsetCommit: [transactionalMember],
}

const client = fixture.client()
await fixture.initTransactions('first')
await until(async () => !(await client.request('FindCoordinator', 1, { key: 'group' })).errorCode)
await until(async () => (await consumerMember(client, { topic: 'none' })).memberEpoch !== 0)
const { apiKeys } = await client.request('ApiVersions', 2, {})
// The broker advertises these only if it has a subscription.
const telemetry = [ApiKey.GetTelemetrySubscriptions, ApiKey.PushTelemetry].map((apiKey) => ({
  apiKey,
  minVersion: 0,
  maxVersion: 0,
}))

/** Sends each mutation of a request, and yields its journal entry. */
async function* sendMutations(api: ApiName, version: number, setup: Setup, common: Values) {
  const generator = new RequestGenerator(apis.get(ApiKey[api])!.request, version)
  for (const mutation of generator.mutations()) {
    const label = `v${version} ${mutation.path} ${mutation.label}`
    if (OMITTED.some((each) => each.test(`${api} ${label}`))) continue
    const body = generator.build({ ...common, ...(await setup(client, common)) }, mutation)
    // A write with acks=0 has no response.
    if ('acks' in body && body.acks === 0) continue
    const after = broker.journal.lastNumber
    await client.send(api, version, body, TIMEOUT_MS)
    yield { label, entry: broker.journal.entries({ api, after })[0]! }
  }
}

for (const { apiKey, minVersion, maxVersion } of [...apiKeys, ...telemetry]) {
  const api = apiName(apiKey)!
  // Produce advertises versions that it does not serve.
  const oldest = Math.max(minVersion, apis.get(apiKey)!.request.versions.min)
  const runs = [...new Set([maxVersion, oldest])].flatMap((version) =>
    (SETUPS[api] ?? [nothing]).map((setup) => ({ version, setup })),
  )
  t.test(`every error of ${api} has a reason`, async (t) => {
    const common = await commonValues(client)
    const unexplained = new Map<string, string>()
    let rejected = 0
    for (const { version, setup } of runs) {
      for await (const { label, entry } of sendMutations(api, version, setup, common)) {
        if (entry.outcome !== 'answered' && !entry.reasons) unexplained.set('no response', label)
        for (const error of unexplainedErrors(entry)) unexplained.getOrInsert(error, label)
        if (entry.errors.length > 0) rejected++
      }
    }
    t.strictSame([...unexplained], [])
    t.equal(rejected === 0, NEVER_REJECTED.includes(api), `${rejected} requests were rejected`)
  })
}

t.test('the requests have reached the coordinators', async (t) => {
  t.strictSame(
    broker.journal.entries({ error: 'NOT_COORDINATOR' }).map(({ api }) => api),
    [],
  )
})
