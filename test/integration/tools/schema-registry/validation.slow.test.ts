import { t } from '#tap'
import { startBroker, startCluster } from '../../../../src/index.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { buildBatch, type RecordInput } from '../../../../src/protocol/records/builder.ts'
import { CompressionType } from '../../../../src/protocol/records/index.ts'
import type { ProduceResponse } from '../../../../src/protocol/schema/produce.ts'
import { warningLog } from '../../../support/warning-log.ts'
import { splitAddress, WireClient } from '../../../support/wire-client.ts'

// test/compat/production checks all formats and strategies with Confluent's serializers.

const VALUES = { 'confluent.value.schema.validation': 'true' }
const versions = (schema: string) => ({ versions: [{ schema }] })
const seed = {
  topics: { orders: { configs: VALUES } },
  schemas: { 'orders-value': versions('"string"'), 'other-value': versions('"int"') },
}
/** The Avro string `a` with a schema id. */
const withId = (id: number): Buffer => Buffer.of(0, 0, 0, 0, id, 2, 97)

async function produce(
  address: string,
  records: readonly RecordInput[],
  compression: CompressionType = CompressionType.NONE,
) {
  const client = new WireClient(...splitAddress(address))
  const partitionData = [{ index: 0, records: buildBatch({ records, compression }) }]
  const topicData = [{ name: 'orders', partitionData }]
  const outcome = await client.send(ApiKey.Produce, 9, { acks: -1, timeoutMs: 10_000, topicData })
  client.close()
  if (outcome.kind !== 'response') throw new Error(`Produce: ${outcome.kind}`)
  return (outcome.body as ProduceResponse).responses[0]!.partitionResponses[0]!
}

async function call(url: string, method: string, body?: object): Promise<void> {
  const headers = { 'content-type': 'application/json' }
  const response = await fetch(url, { method, headers, body: body ? JSON.stringify(body) : null })
  const text = await response.text()
  if (!response.ok) throw new Error(text)
}

t.test('a batch with invalid records is rejected as a whole', async (t) => {
  const broker = await startBroker({ schemaRegistry: true, seed })
  t.teardown(() => broker.close())
  const address = broker.bootstrapServers
  const values = [withId(1), Buffer.from('text'), null, withId(9), withId(2), Buffer.alloc(0)]
  const headers = [{ key: '__value_schema_id', value: withId(9).subarray(0, 5) }]
  const response = await produce(address, [
    ...values.map((value) => ({ value })),
    { value: withId(1), headers },
  ])
  t.equal(response.errorCode, ErrorCode.INVALID_RECORD)
  t.strictSame(
    response.recordErrors.map((each) => [
      each.batchIndex,
      each.batchIndexErrorMessage!.split('the value has ')[1],
    ]),
    [
      [1, 'no schema id; write it with a schema registry serializer'],
      [3, 'schema id 9, which is not in the schema registry'],
      [4, 'schema id 2, which is not registered under subject orders-value'],
      [5, 'no schema id; write it with a schema registry serializer'],
      [6, 'schema id 9, which is not in the schema registry'],
    ],
  )
  const accepted = await produce(address, [
    { key: Buffer.from('k'), value: withId(1).subarray(0, 6) },
    {},
  ])
  t.equal(accepted.baseOffset, 0, 'nothing was stored; keys, payloads and tombstones pass')

  const valid = { value: Buffer.concat([withId(1), Buffer.alloc(500)]) }
  for (const [name, compression] of Object.entries(CompressionType)) {
    for (const count of compression === CompressionType.NONE ? [1] : [1, 3000]) {
      const records = [...Array(count).fill(valid), { value: withId(2) }]
      const { recordErrors } = await produce(address, records, compression)
      t.strictSame(
        recordErrors.map(({ batchIndex }) => batchIndex),
        [count],
        name,
      )
    }
  }
  const many = await produce(address, Array(1500).fill({ value: withId(9) }))
  t.equal(many.recordErrors.length, 1000)
})

t.test('every broker sees a change of the registry immediately', async (t) => {
  // One of four brokers has no replica of _schemas.
  const topics = { orders: { partitions: 4, configs: VALUES } }
  const cluster = await startCluster({
    brokers: 4,
    schemaRegistry: true,
    seed: { ...seed, topics },
  })
  t.teardown(() => cluster.close())
  const { url } = cluster.schemaRegistry!
  const expect = async (id: number, error?: RegExp): Promise<void> => {
    for (const partition of [0, 1, 2, 3]) {
      const produced = cluster.topic('orders').produce({ partition, value: withId(id) })
      await (error ? t.rejects(produced, error) : t.resolves(produced))
    }
  }
  await expect(1)
  await call(`${url}/subjects/orders-value`, 'DELETE')
  await expect(1, /not registered under subject/)
  await call(`${url}/subjects/orders-value/versions`, 'POST', { schema: '"bytes"' })
  await expect(3)
  await call(`${url}/config/orders-value`, 'PUT', { alias: 'other-value' })
  await expect(2)
  await cluster.reset()
  await expect(3, /not in the schema registry/)
  await expect(1)
})

t.test('keys and payloads are checked on request', async (t) => {
  const broker = await startBroker({
    schemaRegistry: true,
    config: { 'samsa.schema.validation.payload.enable': 'true' },
    seed: {
      topics: { orders: { configs: { 'confluent.key.schema.validation': 'true' } } },
      schemas: { 'orders-key': versions('"string"') },
    },
  })
  t.teardown(() => broker.close())
  const keys = [
    withId(1).subarray(0, 6),
    ...Array(2500).fill(withId(1)),
    null,
    withId(1).subarray(0, 5),
  ]
  const records = keys.map((key) => ({ key, value: Buffer.from('text') }))
  const { recordErrors } = await produce(broker.bootstrapServers, records)
  t.strictSame(
    recordErrors.map(({ batchIndex }) => batchIndex),
    [0, 2502],
  )
  t.match(recordErrors[0]!.batchIndexErrorMessage, /the key does not match schema 1: /)
  const configs = { 'confluent.key.subject.name.strategy': 'com.example.Strategy' }
  await t.rejects(broker.createTopic('custom', { configs }), /must be one of: .*TopicNameStrategy/)
})

t.test('a broker without the registry opens the directory, and warns', async (t) => {
  const directory = t.testdir()
  await (await startBroker({ directory, schemaRegistry: true, seed })).close()
  const { logger, warnings } = warningLog()
  const broker = await startBroker({ directory, logger })
  try {
    t.match(warnings.join(), /does not validate the schemas of topic orders/)
    await t.resolves(broker.topic('orders').produce('text'))
    await t.resolves(broker.seed({ topics: { orders: { configs: { 'retention.ms': '-1' } } } }))
    await t.resolves(broker.restore(await broker.snapshot()))
    await t.rejects(
      broker.createTopic('new', { configs: VALUES }),
      /Unknown topic .*--schema-registry/,
    )
  } finally {
    await broker.close()
  }
})
