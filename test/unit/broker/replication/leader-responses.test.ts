// A follower's handling of partition errors and empty responses from a scripted leader.
import { t } from '#tap'
import { emptyPartition } from '../../../../src/broker/fetch/fetch-partition.ts'
import type { SessionRequest } from '../../../../src/broker/replication/fetcher-session.ts'
import { ReplicaFetchers } from '../../../../src/broker/replication/replica-fetchers.ts'
import type { NodeClients } from '../../../../src/client/node-clients.ts'
import { silentLogger } from '../../../../src/env/logger.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { ReplicaCluster, TOPIC_ID } from './replica-cluster.ts'

const RESPONSE_MS = 10
const BACKOFF_MS = 1000

/** Starts fetching from a leader that always responds with these partition fields. */
async function follow(t: Teardown, fields: object) {
  const cluster = await ReplicaCluster.start(t, 2)
  cluster.isolate(2)
  const { world } = cluster
  const { partition, guard } = cluster.brokers[1]!
  const startMs = world.passedMs
  const fetchTimesMs: number[] = []
  const sessionEpochs: number[] = []
  const send = async (
    _request: unknown,
    _response: unknown,
    _version: number,
    body: SessionRequest,
  ) => {
    sessionEpochs.push(body.sessionEpoch!)
    fetchTimesMs.push(Math.round(world.passedMs - startMs))
    await new Promise<void>((resolve) => world.clock.after(RESPONSE_MS, resolve))
    const responses = [{ topicId: TOPIC_ID, partitions: [{ ...emptyPartition(0), ...fields }] }]
    return { errorCode: ErrorCode.NONE, sessionId: 7, responses }
  }
  const warnings: string[] = []
  const warn = (_: object, message: string) => void warnings.push(message)
  const logger = { ...silentLogger, warn, child: () => logger }
  const fetchers = new ReplicaFetchers({
    nodeId: 2,
    brokerEpoch: () => 1,
    config: {
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 1000,
      partitionMaxBytes: 1000,
      backoffMs: BACKOFF_MS,
      timeoutMs: 30_000,
    },
    clock: world.clock,
    logger,
    guard,
    clients: { to: () => ({ send }), close: () => {} } as unknown as NodeClients,
    addressOf: () => ({ host: 'broker-1', port: 9092 }),
  })
  t.teardown(() => fetchers.close())
  fetchers.start()
  fetchers.update(partition)
  const lags = () => [...fetchers.lags()].map(({ lag }) => lag)
  return { world, fetchTimesMs, sessionEpochs, warnings, lags }
}

for (const [error, warningCount] of [
  ['NOT_LEADER_OR_FOLLOWER', 0],
  ['KAFKA_STORAGE_ERROR', 2],
] as const) {
  t.test(`after ${error}, the next fetch is sent when the backoff ends`, async (t) => {
    const { world, fetchTimesMs, warnings, lags } = await follow(t, { errorCode: ErrorCode[error] })
    await world.pass(1.5 * BACKOFF_MS)
    t.strictSame(fetchTimesMs, [0, RESPONSE_MS + BACKOFF_MS])
    t.equal(warnings.length, warningCount)
    t.strictSame(lags(), [], 'the lag is unknown')
  })
}

t.test('after FENCED_LEADER_EPOCH, the partition is not fetched again in that epoch', async (t) => {
  const { world, fetchTimesMs } = await follow(t, { errorCode: ErrorCode.FENCED_LEADER_EPOCH })
  await world.pass(1.5 * BACKOFF_MS)
  t.strictSame(fetchTimesMs, [0])
})

t.test('a response with null records is applied as an empty one', async (t) => {
  const fields = { records: null, highWatermark: 3, logStartOffset: 0 }
  const { world, warnings, lags } = await follow(t, fields)
  await world.pass(2 * RESPONSE_MS)
  t.strictSame(warnings, [])
  t.strictSame(lags(), [3])
})

t.test('a partition error does not end the fetch session', async (t) => {
  const { world, sessionEpochs } = await follow(t, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER })
  await world.pass(1.5 * BACKOFF_MS)
  t.strictSame(sessionEpochs, [0, 1])
})
