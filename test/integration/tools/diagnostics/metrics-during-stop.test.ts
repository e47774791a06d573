import { t } from '#tap'
import { startCluster } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { buildBatch } from '../../../../src/protocol/records/builder.ts'
import type { MetadataResponse } from '../../../../src/protocol/schema/metadata.ts'
import { WireClient } from '../../../support/wire-client.ts'

t.test('a broker with metrics responds to a Produce with topic ids while it stops', async (t) => {
  const cluster = await startCluster({
    brokers: 2,
    controlPort: 0,
    seed: { topics: { orders: {} } },
  })
  t.teardown(() => cluster.close())
  const leader = await cluster.waitForLeader('orders')
  const client = WireClient.to(cluster.bootstrapServers.split(',')[leader.nodeId]!)
  t.teardown(() => client.close())
  const metadata = await client.send(ApiKey.Metadata, 12, { topics: [{ name: 'orders' }] })
  if (metadata.kind !== 'response') throw new Error(metadata.kind)
  const { topicId } = (metadata.body as MetadataResponse).topics[0]!
  const partitionData = [
    { index: 0, records: buildBatch({ records: [{ value: Buffer.from('a') }] }) },
  ]
  const request = {
    transactionalId: null,
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ topicId, partitionData }],
  }
  const stopped = new Promise((resolve) => {
    cluster.journal.listen(({ api }) => api === 'Produce' && resolve(undefined))
  }).then(() => leader.stop())
  const { kind } = await client.send(ApiKey.Produce, 13, request, { timeoutMs: 30_000 })
  await stopped
  t.equal(kind, 'response')
})
