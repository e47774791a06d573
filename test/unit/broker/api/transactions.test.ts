import { t } from '#tap'
import { addOffsetsToTxn } from '../../../../src/broker/api/add-offsets-to-txn.ts'
import { addPartitionsToTxn } from '../../../../src/broker/api/add-partitions-to-txn.ts'
import { describeTransactions } from '../../../../src/broker/api/describe-transactions.ts'
import { endTxn } from '../../../../src/broker/api/end-txn.ts'
import { initProducerId } from '../../../../src/broker/api/init-producer-id.ts'
import { listTransactions } from '../../../../src/broker/api/list-transactions.ts'
import { CoordinatorPublisher } from '../../../../src/broker/coordinator-publisher.ts'
import type { GroupCoordinator } from '../../../../src/coordinator/group/group-coordinator.ts'
import { TRANSACTION_STATE_TOPIC } from '../../../../src/coordinator/transaction/transaction-config.ts'
import { TransactionCoordinator } from '../../../../src/coordinator/transaction/transaction-coordinator.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../../../src/security/authorizer.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { type Body, DataPlane, NODE_ID } from '../../../support/broker/data-plane-fixture.ts'
import { settle } from '../../coordinator/tracked-request.ts'
import {
  FakeMarkerChannel,
  TRANSACTION_CONFIG,
} from '../../coordinator/transaction/transaction-fixture.ts'
import { denyingAuthorizer } from '../admin-fixtures.ts'

const ID = 'orders'
const { CLUSTER_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, NONE, NOT_COORDINATOR } =
  ErrorCode
const { OPERATION_NOT_ATTEMPTED, TOPIC_AUTHORIZATION_FAILED } = ErrorCode
const { TRANSACTIONAL_ID_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode

type Teardown = Parameters<typeof DataPlane.start>[0]

/** A broker with a transaction coordinator, accessed through its request handlers. */
class Broker {
  readonly markers = new FakeMarkerChannel()
  readonly transactions: TransactionCoordinator
  readonly groups = { partitions: { partitionFor: () => 7 } } as unknown as GroupCoordinator
  authorizer: Authorizer
  topicId = ''
  readonly plane: DataPlane

  private constructor(plane: DataPlane) {
    this.plane = plane
    this.authorizer = plane.authorizer
    this.transactions = new TransactionCoordinator({
      clocks: plane.clocks,
      logger: silentLogger,
      config: { ...TRANSACTION_CONFIG, stateLogNumPartitions: 50 },
      producerIds: { generate: () => Promise.resolve(1000) },
      markers: this.markers,
      transactionVersion: () => 2,
    })
    const elections = new CoordinatorPublisher({
      nodeId: NODE_ID,
      topic: TRANSACTION_STATE_TOPIC,
      coordinator: this.transactions,
      acks: -1,
      replicas: plane.replicas,
      partitionsToTxn: plane.partitionsToTxn,
      logger: silentLogger,
    })
    plane.publishers.push(elections)
  }

  static async start(t: Teardown): Promise<Broker> {
    const broker = new Broker(await DataPlane.start(t))
    t.teardown(() => broker.transactions.close())
    return broker
  }

  createStateTopic(partitions = 3): void {
    this.topicId = this.plane.createTopic(TRANSACTION_STATE_TOPIC, partitions)
  }

  request(
    handler: (services: Services) => Parameters<DataPlane['request']>[0],
    version: number,
    body: object,
  ): Promise<Body> {
    const { transactions, groups, authorizer } = this
    const { metadata } = this.plane
    const instance = handler({ transactions, groups, authorizer, metadata })
    return this.plane.request(instance, version, body) as Promise<Body>
  }

  async init(version = 5): Promise<Body> {
    return await this.request(initProducerId, version, {
      transactionalId: ID,
      transactionTimeoutMs: 60_000,
    })
  }

  /** Sends AddPartitionsToTxn and returns the error code of each partition. */
  async add(version: number, topics: Record<string, number[]>): Promise<Record<string, number>> {
    const named = Object.entries(topics).map(([name, partitions]) => ({ name, partitions }))
    const producer = { transactionalId: ID, producerId: 1000, producerEpoch: 0 }
    const body =
      version >= 4
        ? { transactions: [{ ...producer, topics: named }] }
        : {
            v3AndBelowTransactionalId: ID,
            v3AndBelowProducerId: 1000,
            v3AndBelowProducerEpoch: 0,
            v3AndBelowTopics: named,
          }
    const response = await this.request(addPartitionsToTxn, version, body)
    const results: Body[] =
      version >= 4
        ? response.resultsByTransaction.flatMap(({ topicResults }: Body) => topicResults)
        : response.resultsByTopicV3AndBelow
    return Object.fromEntries(
      results.flatMap(({ name, resultsByPartition }) =>
        resultsByPartition.map(({ partitionIndex, partitionErrorCode }: Body) => [
          `${name}-${partitionIndex}`,
          partitionErrorCode,
        ]),
      ),
    )
  }
}

type Services = Parameters<typeof addOffsetsToTxn>[0] & Parameters<typeof addPartitionsToTxn>[0]

t.test('the leader of a state topic partition coordinates its ids', async (t) => {
  const broker = await Broker.start(t)
  t.equal((await broker.init()).errorCode, NOT_COORDINATOR)
  broker.createStateTopic()
  await settle()
  t.equal(broker.transactions.partitionCount, 3)
  t.match(await broker.init(), { errorCode: NONE, producerId: 1000, producerEpoch: 0 })
  const partition = broker.transactions.partitionFor(ID)
  broker.plane.electLeader(broker.topicId, partition, NODE_ID + 1)
  t.equal((await broker.init()).errorCode, NOT_COORDINATOR)
  broker.plane.electLeader(broker.topicId, partition, NODE_ID)
  await settle()
  t.match(await broker.init(), { errorCode: NONE, producerId: 1000, producerEpoch: 1 })
})

t.test('adding partitions does not remap ids until the topic is recreated', async (t) => {
  const broker = await Broker.start(t)
  broker.createStateTopic(2)
  await settle()
  await broker.init()
  const partition = broker.transactions.partitionFor(ID)
  broker.plane.addPartition(broker.topicId, 2)
  broker.plane.addPartition(broker.topicId, 3)
  await settle()
  t.equal(broker.transactions.partitionFor(ID), partition)
  t.match(await broker.init(), { errorCode: NONE, producerId: 1000, producerEpoch: 1 })
  broker.plane.deleteTopic(broker.topicId)
  broker.createStateTopic(5)
  await settle()
  t.equal(broker.transactions.partitionCount, 5)
  t.match(await broker.init(), { errorCode: NONE, producerId: 1000, producerEpoch: 0 })
})

t.test('markers carry the epoch of the coordinator', async (t) => {
  const broker = await Broker.start(t)
  broker.createStateTopic()
  await settle()
  await broker.init()
  broker.plane.createTopic('events')
  await broker.add(3, { events: [0] })
  const partition = broker.transactions.partitionFor(ID)
  broker.plane.electLeader(broker.topicId, partition, NODE_ID + 1)
  broker.plane.electLeader(broker.topicId, partition, NODE_ID)
  await settle()
  const producer = { transactionalId: ID, producerId: 1000, producerEpoch: 0, committed: true }
  t.match(await broker.request(endTxn, 4, producer), { errorCode: NONE })
  assertMatch(t, broker.markers.sent, [{ coordinatorEpoch: 2, transactionResult: true }])
})

t.test('all partitions are added, or none', async (t) => {
  const broker = await Broker.start(t)
  broker.createStateTopic()
  await settle()
  await broker.init()
  broker.plane.createTopic('events', 2)
  for (const version of [3, 4, 5]) {
    t.strictSame(await broker.add(version, { events: [0, 2], gone: [0] }), {
      'events-0': OPERATION_NOT_ATTEMPTED,
      'events-2': UNKNOWN_TOPIC_OR_PARTITION,
      'gone-0': UNKNOWN_TOPIC_OR_PARTITION,
    })
  }
  t.strictSame(await broker.add(3, { [TRANSACTION_STATE_TOPIC]: [0] }), {
    [`${TRANSACTION_STATE_TOPIC}-0`]: TOPIC_AUTHORIZATION_FAILED,
  })
  t.strictSame(await broker.add(3, { events: [0, 1] }), { 'events-0': NONE, 'events-1': NONE })
})

t.test('transaction requests require authorization', async (t) => {
  const broker = await Broker.start(t)
  broker.createStateTopic()
  await settle()
  await broker.init()
  broker.plane.createTopic('events')
  broker.plane.createTopic('secrets')
  await broker.add(3, { events: [0], secrets: [0] })
  const producer = { transactionalId: ID, producerId: 1000, producerEpoch: 0 }
  const ofGroup = { ...producer, groupId: 'group' }
  const allowed = broker.authorizer

  broker.authorizer = denyingAuthorizer((_, type) => type === ResourceType.TRANSACTIONAL_ID)
  const refused = TRANSACTIONAL_ID_AUTHORIZATION_FAILED
  t.equal((await broker.init()).errorCode, refused)
  t.strictSame(await broker.add(3, { events: [0] }), { 'events-0': refused })
  t.equal((await broker.request(addOffsetsToTxn, 4, ofGroup)).errorCode, refused)
  t.equal((await broker.request(endTxn, 5, { ...producer, committed: true })).errorCode, refused)
  const hidden = await broker.request(describeTransactions, 0, { transactionalIds: [ID] })
  t.equal(hidden.transactionStates[0].errorCode, refused)
  const filter = { stateFilters: [], producerIdFilters: [] }
  t.strictSame((await broker.request(listTransactions, 2, filter)).transactionStates, [])

  broker.authorizer = denyingAuthorizer((_, type) => type === ResourceType.GROUP)
  t.equal((await broker.request(addOffsetsToTxn, 4, ofGroup)).errorCode, GROUP_AUTHORIZATION_FAILED)

  broker.authorizer = denyingAuthorizer((_, type, name) => {
    return type === ResourceType.TOPIC && name === 'secrets'
  })
  t.strictSame(await broker.add(3, { events: [0], secrets: [0] }), {
    'events-0': OPERATION_NOT_ATTEMPTED,
    'secrets-0': TOPIC_AUTHORIZATION_FAILED,
  })
  const described = await broker.request(describeTransactions, 0, { transactionalIds: [ID] })
  t.strictSame(
    described.transactionStates[0].topics.map(({ topic }: Body) => topic),
    ['events'],
  )

  broker.authorizer = denyingAuthorizer((operation) => operation === AclOperation.CLUSTER_ACTION)
  const transactions = [{ ...producer, topics: [{ name: 'events', partitions: [0] }] }]
  const fromClient = await broker.request(addPartitionsToTxn, 4, { transactions })
  t.equal(fromClient.errorCode, CLUSTER_AUTHORIZATION_FAILED)
  t.strictSame(await broker.add(3, { events: [0] }), { 'events-0': NONE })

  broker.authorizer = denyingAuthorizer((operation) => operation === AclOperation.TWO_PHASE_COMMIT)
  const twoPhase = { transactionalId: ID, transactionTimeoutMs: 60_000, enable2Pc: true }
  t.equal((await broker.request(initProducerId, 6, twoPhase)).errorCode, refused)

  broker.authorizer = allowed
  t.equal((await broker.request(addOffsetsToTxn, 4, ofGroup)).errorCode, NONE)
})
