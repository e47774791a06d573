// @tools faust confluent-serializers kafka

import { join, resolve } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { startApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { clientOf, producerOf } from '../../support/clients/kafkajs.ts'
import { freePorts } from '../../support/ports.ts'
import { run } from '../../support/run.ts'

const { SAMSA_TEST_FAUST = 'python3', SAMSA_TEST_REGISTRY_PYTHON = 'python3' } = process.env
const HERE = resolve('test/compat/production')

t.test('Faust needs three replicas, as in issue 449 of faust-streaming', async (t) => {
  const broker = await startBroker({
    config: { 'samsa.topic.rules': 'confluent-cloud', 'samsa.reduce.replication.factor': 'true' },
    seed: { topics: { greetings: { records: [{ value: 'hello' }] } } },
  })
  t.teardown(() => broker.close())
  const cwd = t.testdir()
  const worker = (env: Record<string, string>) =>
    run(SAMSA_TEST_FAUST, [join(HERE, 'greetings.py'), 'worker', '--without-web'], {
      cwd,
      env: { BOOTSTRAP: broker.bootstrapServers, ...env },
    })
  const failed = await worker({})
  t.match(
    failed.stdout + failed.stderr,
    /PolicyViolationError\('Cannot create topic: agents-demo-__assignor-__leader \(44\): Topic replication factor must be 3/,
  )
  const { code, stdout, stderr } = await worker({ REPLICAS: '3' })
  t.equal(code, 0, 'with three replicas', { stdout, stderr })
  const replies = await broker.topic('replies').records()
  t.strictSame(
    replies.map(({ value }) => String(value)),
    ['hello 1'],
  )
})

for (const decodes of [false, true]) {
  t.test(`Confluent's serializers, ${decodes ? 'with' : 'without'} payload checks`, async (t) => {
    const config = { 'samsa.schema.validation.payload.enable': String(decodes) }
    const broker = await startBroker({ schemaRegistry: true, config })
    t.teardown(() => broker.close())
    const args = [join(HERE, 'serializers.py'), broker.bootstrapServers, broker.schemaRegistry!.url]
    const { code, stdout, stderr } = await run(SAMSA_TEST_REGISTRY_PYTHON, args)
    if (code !== 0) throw new Error(stderr)
    const outcomes = JSON.parse(stdout)
    t.equal(outcomes.length, 54)
    for (const { label, isSameStrategy, results } of outcomes) {
      const intact = isSameStrategy ? 'stored' : 'INVALID_RECORD'
      t.strictSame(results, [intact, decodes ? 'INVALID_RECORD' : intact], label)
    }
  })
}

t.test('Apache Kafka opens a directory with a validated topic', async (t) => {
  const directory = t.testdir()
  const broker = await startBroker({ directory: join(directory, 'data'), schemaRegistry: true })
  const configs = { 'confluent.value.schema.validation': 'true' }
  const topic = await broker.createTopic('orders', { configs })
  await topic.produce({ key: 'a', value: null })
  await broker.close()
  const [port, controllerPort] = await freePorts(2)
  const kafka = await startApacheKafka({ directory, port: port!, controllerPort: controllerPort! })
  const producer = producerOf(clientOf(kafka.bootstrapServers, 10))
  try {
    await producer.connect()
    const [result] = await producer.send({ topic: 'orders', messages: [{ value: 'text' }] })
    t.equal(result!.baseOffset, '1')
  } finally {
    await producer.disconnect()
    await kafka.stop('SIGKILL')
  }
})
