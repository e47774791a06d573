import { t } from '#tap'
import { Admin } from '../../../../../src/tools/admin/admin.ts'
import { MetadataLog } from '../../../../../src/tools/console/cluster/metadata-log.ts'
import { BrokerParts } from '../../../../../src/tools/embedded/nodes/broker-parts.ts'
import { assertMatch } from '../../../../support/assert-match.ts'

t.test('describes the records of the metadata log', async (t) => {
  // A NoOpRecord at the end of the log would not be listed.
  const parts = await BrokerParts.create({ config: { 'metadata.max.idle.interval.ms': '0' } })
  await parts.start()
  t.teardown(() => parts.stop())
  const admin = new Admin(() => parts.running)
  const log = new MetadataLog()
  const { metadataLog } = parts.running.server
  const configs = new Map([['retention.ms', '1000']])
  await admin.createTopics([{ name: 'orders', partitions: 3, configs }])
  const secret = 'listener.name.inner.ssl.key.password'
  await admin.changeConfigs(4, `${parts.node.nodeId}`, new Map([[secret, 'geheim']]))
  await admin.deleteTopics(['orders'])

  const { records, endOffset } = await log.page(metadataLog)
  const texts = records.map(({ text }) => text)
  t.equal(records.at(-1)!.offset, endOffset - 1)
  for (const text of [
    /^node \d was elected quorum leader/,
    /^feature metadata.version was set to level \d+$/,
    /^broker \d registered at PLAINTEXT localhost:\d+/,
    /^topic orders was created with 3 partitions$/,
    /^orders-2 has replicas on broker \d; leader: \d$/,
    /^retention.ms of topic orders was set to 1000$/,
    /^listener.name.inner.ssl.key.password of broker \d was set to \[hidden\]$/,
    /^topic orders was deleted$/,
  ]) {
    t.ok(
      texts.some((each) => text.test(each)),
      String(text),
    )
  }
  t.notMatch(JSON.stringify(records), /geheim/)

  const created = await log.page(metadataLog, { filter: 'Was Created' })
  assertMatch(t, created.records, [{ type: 'TopicRecord', fields: { name: 'orders' } }])
  const newest = await log.page(metadataLog, { max: 2 })
  const before = await log.page(metadataLog, { max: 2, before: newest.older })
  t.strictSame([...before.records, ...newest.records], records.slice(-4))
  t.strictSame((await log.page(metadataLog, { from: endOffset })).records, [])
  t.equal((await log.page(metadataLog, { max: 1000 })).older, undefined)
})

t.test('returns no records for a stopped broker', async (t) => {
  assertMatch(t, await new MetadataLog().page(undefined), { records: [], endOffset: 0 })
})
