import t from 'tap'
import { startCluster } from '../../../src/index.js'
import { ApiKey } from '../../../src/protocol/api-keys.js'
import type { MetadataResponse } from '../../../src/protocol/schema/metadata.js'
import { until } from '../../support/until.js'
import { WireClient } from '../../support/wire-client.js'

t.test('a broker with metrics responds to a Fetch with topic ids while it stops', async (t) => {
  const cluster = await startCluster({
    brokers: 2,
    controlPort: 0,
    seed: { topics: { orders: { replicationFactor: 2 } } },
  })
  t.teardown(() => cluster.close())
  const leader = await cluster.waitForLeader('orders')
  const client = WireClient.to(cluster.bootstrapServers.split(',')[leader.nodeId]!)
  t.teardown(() => client.close())
  const metadata = await client.send(ApiKey.Metadata, 12, { topics: [{ name: 'orders' }] })
  if (metadata.kind !== 'response') throw new Error(metadata.kind)
  const { topicId } = (metadata.body as MetadataResponse).topics[0]!
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
  const request = { maxWaitMs: 60_000, minBytes: 1, topics: [{ topicId, partitions }] }
  const fetched = client.send(ApiKey.Fetch, 13, request, { clientId: 'reader', timeoutMs: 60_000 })
  const entry = await until(() => cluster.journal.entries({ clientId: 'reader' })[0])
  await leader.stop()
  await fetched
  t.strictSame(
    entry.errors,
    ['NOT_LEADER_OR_FOLLOWER'],
    JSON.stringify([entry.outcome, entry.response]),
  )
})
