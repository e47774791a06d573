import { t } from '#tap'
import {
  RETRY_TIMEOUT_MS,
  ShareCoordinators,
} from '../../../../src/broker/share/share-coordinators.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { NetworkError } from '../../../../src/env/net/network.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import { settle, TrackedRequest } from '../../coordinator/tracked-request.ts'
import { ClusterMetadata } from '../cluster-metadata.ts'
import { FakeBrokers } from '../fake-brokers.ts'

interface Request {
  readonly groupId: string
  readonly topics: readonly {
    readonly topicId: string
    readonly partitions: readonly { readonly partition: number; readonly startOffset?: number }[]
  }[]
}

const { COORDINATOR_NOT_AVAILABLE, FENCED_STATE_EPOCH, NONE, NOT_COORDINATOR } = ErrorCode
const { UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode

const respondWith =
  (errorCode: ErrorCode) =>
  ({ topics }: Request) => ({
    results: topics.map(({ topicId, partitions }) => ({
      topicId,
      partitions: partitions.map(({ partition }) => ({ partition, errorCode, errorMessage: null })),
    })),
  })
const respond = respondWith(NONE)

/** Sets up broker 1. The coordinators of partitions 0, 1 and 2 are broker 1, broker 2 and offline. */
function createFixture({ hasStates = true } = {}) {
  const metadata = new ClusterMetadata([1, 2])
  metadata.addTopic('pets', [1, 1, 1, 1])
  const addStates = (): void => metadata.addTopic('__share_group_state', [1, 2, -1])
  if (hasStates) addStates()
  const topicId = metadata.topicsByName.get('pets')!.id
  const brokers = new FakeBrokers<Request, ReturnType<typeof respond>>(respond)
  const own: Request[] = []
  const created: string[] = []
  const clock = new ManualClock()
  const handle = async (request: Request) => {
    own.push(request)
    return respond(request)
  }
  const persister = new ShareCoordinators({
    nodeId: 1,
    metadata,
    own: {
      partitionFor: (key: string) => Number(key.split(':').at(-1)),
      initialize: handle,
      read: handle,
      write: handle,
      delete: handle,
      readSummary: handle,
    } as never,
    brokers,
    createTopic: async () => {
      created.push('topic')
      addStates()
    },
    clock,
    logger: silentLogger,
  })
  const write = (partition: number, startOffset = 0) =>
    persister.write('g', [
      {
        topicId,
        partition,
        startOffset,
        stateEpoch: 0,
        leaderEpoch: 0,
        deliveryCompleteCount: 0,
        stateBatches: [],
      },
    ])
  return { persister, metadata, topicId, brokers, own, created, clock, write }
}

t.test('the request for each partition goes to its coordinator', async (t) => {
  const { persister, topicId, brokers, own } = createFixture()
  const partitions = [1, 0].map((partition) => ({ topicId, partition }))
  assertMatch(t, await persister.delete('g', partitions), [
    { topicId, partition: 1, errorCode: NONE },
    { topicId, partition: 0, errorCode: NONE },
  ])
  assertMatch(t, own, [{ groupId: 'g', topics: [{ topicId, partitions: [{ partition: 0 }] }] }])
  assertMatch(t, brokers.requests, [
    [2, { groupId: 'g', topics: [{ topicId, partitions: [{ partition: 1 }] }] }],
  ])
})

t.test('the first request creates the state topic', async (t) => {
  const { created, write } = createFixture({ hasStates: false })
  const responses = await Promise.all([write(0), write(1)])
  assertMatch(t, responses, [[{ errorCode: NONE }], [{ errorCode: NONE }]])
  t.equal(created.length, 1)
})

t.test('retriable errors are retried in order', async (t) => {
  const { brokers, clock, write } = createFixture()
  brokers.respond = respondWith(NOT_COORDINATOR)
  const first = new TrackedRequest(write(1, 10))
  const second = new TrackedRequest(write(1, 20))
  await settle()
  brokers.respond = () => {
    throw new NetworkError('ECONNRESET', 'gone')
  }
  clock.advance(20)
  await settle()
  t.equal(first.isSettled, false)
  brokers.respond = respond
  clock.advance(1000)
  await settle()
  assertMatch(t, [first.response, second.response], [[{ errorCode: NONE }], [{ errorCode: NONE }]])
  const offsets = brokers.requests.map(([, { topics }]) => topics[0]!.partitions[0]!.startOffset)
  t.strictSame(offsets, [10, 10, 10, 20])
})

t.test('non-retriable errors are returned immediately', async (t) => {
  const { persister, brokers, write } = createFixture()
  brokers.respond = respondWith(FENCED_STATE_EPOCH)
  assertMatch(t, await write(1), [{ errorCode: FENCED_STATE_EPOCH }])
  brokers.respond = respondWith(UNKNOWN_TOPIC_OR_PARTITION)
  const gone = [{ topicId: 'ESIzRFVmd4iZqrvM3e7_ZZ', partition: 1 }]
  assertMatch(t, await persister.readSummary('g', gone), [
    { errorCode: UNKNOWN_TOPIC_OR_PARTITION },
  ])
})

t.test('waiting for a coordinator times out', async (t) => {
  const { persister, clock, write } = createFixture()
  const pending = new TrackedRequest(write(2))
  for (let waitedMs = 0; waitedMs <= RETRY_TIMEOUT_MS - 1000; waitedMs += 500) {
    await settle()
    t.equal(pending.isSettled, false)
    clock.advance(500)
  }
  await settle()
  clock.advance(500)
  await settle()
  assertMatch(t, pending.response, [{ errorCode: COORDINATOR_NOT_AVAILABLE }])
  const last = new TrackedRequest(write(2))
  await settle()
  persister.close()
  await settle()
  assertMatch(t, last.response, [{ errorCode: COORDINATOR_NOT_AVAILABLE }])
  t.equal(clock.pendingTimers, 0)
})
