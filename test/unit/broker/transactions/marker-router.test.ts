import { t } from '#tap'
import { MarkerRouter } from '../../../../src/broker/transactions/marker-router.ts'
import type {
  TransactionMarker,
  WrittenMarker,
} from '../../../../src/coordinator/transaction/transaction-services.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { NetworkError } from '../../../../src/env/net/network.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { ClusterMetadata } from '../cluster-metadata.ts'
import { FakeBrokers } from '../fake-brokers.ts'

interface Markers {
  readonly markers: readonly TransactionMarker[]
}

const {
  NONE,
  UNKNOWN_TOPIC_OR_PARTITION,
  LEADER_NOT_AVAILABLE,
  NOT_LEADER_OR_FOLLOWER,
  NETWORK_EXCEPTION,
} = ErrorCode

const responseTo = (
  { markers }: Markers,
  errorCode: ErrorCode = NONE,
): { markers: WrittenMarker[] } => ({
  markers: markers.map(({ producerId, topics }) => ({
    producerId,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode })),
    })),
  })),
})

const markerFor = (producerId: number, name: string, partitionIndexes: number[]) => ({
  producerId,
  producerEpoch: 0,
  transactionResult: true,
  topics: [{ name, partitionIndexes }],
  coordinatorEpoch: 3,
  transactionVersion: 2,
})

/** Sets up broker 1 in a cluster where every broker leads a partition of `pets`. */
function createFixture() {
  const metadata = new ClusterMetadata([1, 2, 3])
  metadata.addTopic('pets', [1, 2, 3, -1, 2])
  const brokers = new FakeBrokers<Markers, { markers: WrittenMarker[] }>((request) =>
    responseTo(request),
  )
  const localRequests: Markers[] = []
  const router = new MarkerRouter({
    nodeId: 1,
    metadata,
    brokers,
    own: {
      writeMarkers: async (request) => {
        localRequests.push(request)
        return responseTo(request)
      },
    },
    logger: silentLogger,
  })
  const write = async (marker: TransactionMarker) => {
    const responses = await Promise.all(router.writeMarker(marker))
    return responses
      .flatMap(({ topics }) => topics.flatMap(({ partitions }) => partitions))
      .map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode])
  }
  return { brokers, localRequests, write }
}

t.test('each leader gets the marker for its partitions', async (t) => {
  const { brokers, localRequests, write } = createFixture()
  t.strictSame(await write(markerFor(5, 'pets', [0, 1, 2, 3, 4, 5])), [
    [0, NONE],
    [1, NONE],
    [4, NONE],
    [2, NONE],
    [3, LEADER_NOT_AVAILABLE],
    [5, UNKNOWN_TOPIC_OR_PARTITION],
  ])
  t.strictSame(localRequests, [{ markers: [markerFor(5, 'pets', [0])] }])
  t.strictSame(brokers.requests, [
    [2, { markers: [markerFor(5, 'pets', [1, 4])] }],
    [3, { markers: [markerFor(5, 'pets', [2])] }],
  ])
})

t.test('markers for one broker are batched, at most one per producer', async (t) => {
  const { brokers, write } = createFixture()
  const markers = [markerFor(5, 'pets', [1]), markerFor(6, 'pets', [1]), markerFor(5, 'pets', [4])]
  t.strictSame(await Promise.all(markers.map(write)), [[[1, NONE]], [[1, NONE]], [[4, NONE]]])
  t.strictSame(brokers.requests, [
    [2, { markers: [markers[0], markers[1]] }],
    [2, { markers: [markers[2]] }],
  ])
})

t.test('an unknown partition or a missing response yields a retriable error', async (t) => {
  const { brokers, write } = createFixture()
  brokers.respond = (request) => responseTo(request, UNKNOWN_TOPIC_OR_PARTITION)
  t.strictSame(await write(markerFor(5, 'pets', [1])), [[1, NOT_LEADER_OR_FOLLOWER]])
  brokers.respond = () => Promise.reject(new NetworkError('ECONNREFUSED', 'connection refused'))
  t.strictSame(await write(markerFor(5, 'pets', [1, 2])), [
    [1, NETWORK_EXCEPTION],
    [2, NETWORK_EXCEPTION],
  ])
  brokers.respond = () => ({ markers: [] })
  t.strictSame(await write(markerFor(5, 'pets', [1])), [[1, NETWORK_EXCEPTION]])
})
