import { t } from '#tap'
import type { Exchange } from '../../../../src/network/interceptor.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { errorName, type KafkaError } from '../../../../src/protocol/errors.ts'
import type { FetchResponse } from '../../../../src/protocol/schema/fetch.ts'
import { errorResponse } from '../../../../src/tools/explore/disturbances/error-responses.ts'

const NOT_LEADER = 'NOT_LEADER_OR_FOLLOWER'

t.test('a Fetch gets only errors that its version and leader epoch allow', async (t) => {
  for (const [error, apiVersion, currentLeaderEpoch, expected] of [
    ['FENCED_LEADER_EPOCH', 11, 0, 'FENCED_LEADER_EPOCH'],
    ['FENCED_LEADER_EPOCH', 11, -1, NOT_LEADER],
    ['UNKNOWN_LEADER_EPOCH', 11, -1, NOT_LEADER],
    ['KAFKA_STORAGE_ERROR', 6, -1, 'KAFKA_STORAGE_ERROR'],
    ['KAFKA_STORAGE_ERROR', 5, -1, NOT_LEADER],
  ] as const) {
    const topics = [{ partitions: [{ currentLeaderEpoch }] }]
    const exchange = { context: { apiKey: ApiKey.Fetch, apiVersion }, request: { topics } }
    const response = await errorResponse(exchange as Exchange, error, () => ({ responses: topics }))
    t.equal(errorName((response as FetchResponse).responses[0]!.partitions[0]!.errorCode), expected)
  }
})

t.test('a Produce before version 4 gets no storage error', async (t) => {
  const handler = { refuse: (_: unknown, { code }: KafkaError) => errorName(code) }
  for (const [apiVersion, expected] of [
    [4, 'KAFKA_STORAGE_ERROR'],
    [3, NOT_LEADER],
  ]) {
    const exchange = { handler, context: { apiKey: ApiKey.Produce, apiVersion } } as unknown
    t.equal(await errorResponse(exchange as Exchange, 'KAFKA_STORAGE_ERROR', () => ({})), expected)
  }
})
