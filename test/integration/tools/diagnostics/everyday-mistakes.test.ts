import { t } from '#tap'
import { startBroker } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { encode } from '../../../../src/protocol/codec/index.ts'
import { MetadataRequest } from '../../../../src/protocol/schema/metadata.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { until } from '../../../support/until.ts'
import { frame, WireClient } from '../../../support/wire-client.ts'
import { Client, idsOf, start } from './scripted-client.ts'

/** Metadata v12 from the client `x`, without the header's tagged fields. */
const OLD_HEADER = Buffer.from('0003000c00000001000178', 'hex')
const metadataFrame = (topics: readonly object[] | null): Buffer =>
  frame([OLD_HEADER, ...encode(MetadataRequest, 12, { topics } as never)])

t.test('a wrong header version is named if the request has succeeded', async (t) => {
  const broker = await start(t)
  await WireClient.to(broker.bootstrapServers).write(metadataFrame([{ name: 'a' }]))
  const sentence = async () => (await diagnoseLater(broker)).activity[0]?.text ?? ''
  await until(async () => (await sentence()).includes('malformed request'))
  t.match(await sentence(), /header/i)
})

t.test('a wrong header version is named, also after retries', async (t) => {
  const broker = await start(t)
  const client = WireClient.to(broker.bootstrapServers)
  const send = async (): Promise<void> => {
    await client.write(metadataFrame(null))
    t.strictSame(await client.readFrame(10_000), { kind: 'closed' })
  }
  await send()
  await until(async () => /header/i.test((await diagnoseLater(broker)).recentFailures[0]!.detail!))
  await send()
  assertMatch(t, (await diagnoseLater(broker)).problems, [
    { rule: 'invalid-request', findings: [{ text: /2 times.*header/i }] },
  ])
})

t.test('a disabled consumer protocol is named', async (t) => {
  const config = { 'group.coordinator.rebalance.protocols': 'classic' }
  await using broker = await startBroker({ config })
  await new Client(broker, 'shop').send(ApiKey.ConsumerGroupHeartbeat, 0, { memberEpoch: 0 })
  assertMatch(t, (await diagnoseLater(broker)).problems, [
    { remedy: /group\.protocol=classic.*group\.coordinator\.rebalance\.protocols/ },
  ])
})

t.test('the consumer protocol is a usual cause only if the broker lacks it', async (t) => {
  for (const asVersion of ['3.9', '4.0'] as const) {
    await using broker = await startBroker({ asVersion })
    const client = new Client(broker, 'shop')
    await client.send(ApiKey.ApiVersions, 0)
    await client.send(ApiKey.FindCoordinator, 1, { key: 'shop' })
    const [hint] = (await diagnoseLater(broker)).hints
    t.match(hint!.text, /neither joins nor fetches/)
    t.equal(hint!.text.includes('group.protocol=consumer'), asVersion === '3.9')
  }
})

t.test('only records with keys get advice about keys', async (t) => {
  for (const key of ['k', undefined]) {
    const records = Array.from({ length: 200 }, () => ({ partition: 1, ...(key && { key }) }))
    const offsets = { a: 0 }
    const topics = {
      a: { partitions: 3, records: records.map((each) => ({ ...each, value: 'x' })) },
    }
    await using broker = await startBroker({ seed: { topics, groups: { shop: { offsets } } } })
    const { notes } = await diagnoseLater(broker)
    t.equal(idsOf(notes).includes('skewed-partitions:topic:a'), key !== undefined)
  }
})

t.test("only the command's lookups of internal topics are omitted", async (t) => {
  const broker = await start(t)
  const topics = [{ name: '__transaction_state' }, { name: 'missing' }]
  for (const clientId of ['samsa', 'shop'])
    await new Client(broker, clientId).send(ApiKey.Metadata, 12, {
      topics,
      allowAutoTopicCreation: false,
    })
  const { recentFailures } = await diagnoseLater(broker)
  t.strictSame(recentFailures.map(({ client, resource }) => `${client} ${resource}`).sort(), [
    'samsa topic missing',
    'shop topic __transaction_state',
    'shop topic missing',
  ])
})
