// @tools confluent-serializers jdk maven avro
// @timeout 600

// Compares the verdicts of payload validation with those of Confluent's Python serializers.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { buildBatch, CompressionType } from '../../../src/protocol/records/index.ts'
import type { ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { splitAddress, WireClient } from '../../support/wire-client.ts'

interface Case {
  readonly topic: string
  readonly name: string
  readonly base64: string
  readonly isValid: boolean
}

const PYTHON = process.env.SAMSA_TEST_REGISTRY_PYTHON ?? 'python3'
const SCRIPT = 'test/compat/serializers/validation_reference.py'

t.test('a validated topic accepts exactly the records that the serializers accept', async (t) => {
  const config = { 'samsa.schema.validation.payload.enable': 'true' }
  const broker = await startBroker({ schemaRegistry: true, config })
  t.teardown(() => broker.close())
  const args = ['-B', SCRIPT, broker.schemaRegistry!.url, ciOrSoak('100', '1000')]
  const { stdout } = await promisify(execFile)(PYTHON, args, { maxBuffer: 2 ** 28 })
  const cases: Case[] = JSON.parse(stdout)
  const configs = { 'confluent.value.schema.validation': 'true' }
  await broker.seed({ topics: Object.fromEntries(cases.map(({ topic }) => [topic, { configs }])) })
  const client = new WireClient(...splitAddress(broker.bootstrapServers))
  t.teardown(() => client.close())
  for (const { topic, name, base64, isValid } of cases) {
    const value = Buffer.from(base64, 'base64')
    const records = buildBatch({ records: [{ value }], compression: CompressionType.GZIP })
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }]
    const outcome = await client.send(ApiKey.Produce, 9, { acks: -1, timeoutMs: 10_000, topicData })
    if (outcome.kind !== 'response') throw new Error(`Produce: ${outcome.kind}`)
    const { errorCode, errorMessage } = (outcome.body as ProduceResponse).responses[0]!
      .partitionResponses[0]!
    t.equal(errorCode, isValid ? ErrorCode.NONE : ErrorCode.INVALID_RECORD, `${topic}: ${name}`, {
      errorMessage,
    })
  }
  t.ok(cases.filter(({ isValid }) => !isValid).length > cases.length / 5, 'many texts do not match')
})
