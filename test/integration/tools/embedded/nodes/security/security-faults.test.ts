import { Kafka, type KafkaConfig } from 'kafkajs'
import { type Test, t } from '#tap'
import { startBroker, startCluster } from '../../../../../../src/index.ts'

async function connectAdmin(t: Test, config: KafkaConfig) {
  const admin = new Kafka({ ...config, retry: { retries: 0 } }).admin()
  t.teardown(() => admin.disconnect())
  await admin.connect()
  return admin
}

t.test('presents each kind of bad certificate', async (t) => {
  const broker = await startBroker({ tls: true })
  t.teardown(() => broker.close())
  const client = broker.clients.kafkajs()
  const admin = await connectAdmin(t, client)
  const problems = {
    expired: /certificate has expired/,
    foreign: /unable to verify the first certificate/,
    otherHost: /does not match certificate's altnames/,
  } as const
  for (const [problem, message] of Object.entries(problems)) {
    const fault = await broker.faults.certificate(problem as keyof typeof problems)
    await t.rejects(connectAdmin(t, client), { message })
    t.equal(fault.hits, 1)
    await fault.stop()
    await connectAdmin(t, client)
  }
  await admin.listTopics()
  await broker.faults.certificate('expired', { times: 1 })
  await t.rejects(broker.reset(), /^Fault 4 \(certificate problem=expired times=1\) never fired/)
  await connectAdmin(t, client)
})

t.test('certificate faults work in a cluster and require TLS', async (t) => {
  const cluster = await startCluster({ brokers: 2, tls: true })
  t.teardown(() => cluster.close())
  await cluster.faults.certificate('foreign')
  await t.rejects(connectAdmin(t, cluster.clients.kafkajs()), { message: /certificate/ })
  const plain = await startBroker()
  t.teardown(() => plain.close())
  await t.rejects(plain.faults.certificate('expired'), {
    message: /start the broker with tls: true/,
  })
  t.equal(plain.faults.active.length, 0)
})

t.test('authentication fails while the client is connected', async (t) => {
  const broker = await startBroker({
    users: { alice: 'secret' },
    config: { 'connections.max.reauth.ms': '1000' },
  })
  t.teardown(() => broker.close())
  const admin = await connectAdmin(t, {
    ...broker.clients.kafkajs(),
    reauthenticationThreshold: 900,
  })
  await admin.listTopics()
  const fault = broker.faults.error('SaslAuthenticate', 'SASL_AUTHENTICATION_FAILED')
  // The kafkajs error depends on which request triggers the re-authentication.
  await t.rejects(async () => {
    for (;;) await admin.listTopics()
  })
  t.ok(fault.hits >= 1)
})
