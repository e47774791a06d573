import { t } from '#tap'
import type { RunningBroker } from '../../../src/index.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { startBroker } from '../../support/full-waits.ts'
import { fetchBody } from '../../support/requests/fetch-requests.ts'
import {
  createTopic,
  prepareEveryGroup,
  prepareTransactions,
} from '../../support/requests/fixtures.ts'
import { type Body, Session } from '../../support/requests/session.ts'
import {
  awaitCompleted,
  initProducer,
  produceBody,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { splitAddress } from '../../support/wire-client.ts'

function openSession(t: Teardown, { bootstrapServers }: RunningBroker): Session {
  const session = new Session(...splitAddress(bootstrapServers), () => {})
  t.teardown(() => session.close())
  return session
}

for (const committed of [true, false]) {
  const outcome = committed ? 'committed' : 'aborted'
  t.test(`a transaction survives a restart and is then ${outcome}`, async (t) => {
    const directory = temporaryDirectory(t)
    const first = await startBroker({ directory })
    let client = openSession(t, first)
    await prepareTransactions(client)
    await prepareEveryGroup(client)
    const topic = { name: 'kept', topicId: await createTopic(client, 'kept') }
    const producer = await initProducer(client, 'txn')
    const { transactionalId } = producer
    const batch = transactionalBatch(producer, 0)
    await client.requestUnrecorded(
      ApiKey.Produce,
      12,
      produceBody(12, topic, batch, { transactionalId }),
    )
    const partitions = [{ partitionIndex: 0, committedOffset: 42n, committedMetadata: '' }]
    const offsets = { ...producer, groupId: 'group', topics: [{ name: 'kept', partitions }] }
    const response = await client.requestUnrecorded(ApiKey.TxnOffsetCommit, 5, offsets)
    t.equal(response.topics[0].partitions[0].errorCode, ErrorCode.NONE)
    await first.close()

    const second = await startBroker({ directory })
    t.teardown(() => second.close())
    client = openSession(t, second)
    await prepareTransactions(client)
    await prepareEveryGroup(client)
    const read = async (): Promise<Body> => {
      const body = fetchBody(12, { topic: 'kept' }, [{}], { isolationLevel: 1 })
      return (await client.requestUnrecorded(ApiKey.Fetch, 12, body)).responses[0].partitions[0]
    }
    const offset = async (): Promise<Body> => {
      const topics = [{ name: 'kept', partitionIndexes: [0] }]
      const groups = [{ groupId: 'group', topics }]
      const fetched = await client.requestUnrecorded(ApiKey.OffsetFetch, 8, {
        groups,
        requireStable: true,
      })
      return fetched.groups[0].topics[0].partitions[0]
    }
    assertMatch(t, await read(), { highWatermark: 2, lastStableOffset: 0, abortedTransactions: [] })
    t.match(await offset(), { errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT })
    t.match(await client.requestUnrecorded(ApiKey.EndTxn, 5, { ...producer, committed }), {
      errorCode: 0,
    })
    await awaitCompleted(client, 'txn')
    assertMatch(t, await read(), {
      lastStableOffset: 3,
      abortedTransactions: committed ? [] : [{ firstOffset: 0 }],
    })
    t.match(await offset(), { errorCode: 0, committedOffset: committed ? 42n : -1n })
  })
}
