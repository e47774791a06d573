// @tools confluent-kafka kcat
// @timeout 600

// Real clients against `samsa start --profile kafka`. Each faulty one causes exactly one problem.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { Kafka, type KafkaConfig, logLevel } from 'kafkajs'
import { type Test, t } from '#tap'
import type { Diagnosis } from '../../../src/tools/diagnostics/diagnosis/report/diagnose.ts'
import { kill } from '../../support/clients/java.ts'
import { freePort } from '../../support/ports.ts'
import { Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const SOURCES = 'test/compat/doctor'
/** The clients run for this time before the first diagnosis, so that it depends on the history. */
const UNOBSERVED_MS = 30_000
const POLL_MS = 5000
const MAX_POLLS = 10
const directory = temporaryDirectory(t)
process.env.XDG_STATE_HOME = directory

const EXPECTED = [
  'abandoned-batch:group:bad_crash',
  'blocking-transaction:transaction:bad_abandoned',
  'commit-one-short:group:bad_short',
  'commit-rejected:group:bad_outsider',
  'consumer-loop:group:bad_first',
  'consumer-loop:group:bad_poison',
  'duplicate-instance-id:group:bad_instance',
  'inconsistent-protocol:group:bad_assignor',
  'invalid-record:topic:bad_keyless',
  'invalid-session-timeout:group:bad_session',
  'invalid-timestamp:topic:bad_timestamp',
  'invalid-topic:topic:two words',
  'invalid-transaction-timeout:transaction:bad_timeout',
  'missing-topic:topic:bad_absent',
  'missing-topic:topic:bad_uncreated',
  'misspelled-topic:topic:paymnets',
  'mixed-partitioners:topic:bad_partitioner',
  'offset-deleted:group:bad_reset',
  'offset-out-of-range:topic:bad_range',
  'poll-interval-exceeded:group:bad_poll',
  'poll-interval-exceeded:group:bad_poll_new_protocol',
  'producer-fenced:transaction:bad_fenced',
  'record-too-large:topic:bad_large',
  'replication-factor:topic:bad_replicas',
  'sasl-not-enabled:client:kafkajs',
  'session-expired:group:bad_slow',
  'timestamp-in-seconds:topic:bad_seconds',
  'tls-not-enabled:client:at 127.0.0.1',
  'transaction-timed-out:transaction:bad_forgotten',
  'unacknowledged-write:topic:bad_acks',
  'unowned-partition:group:bad_shared',
]

async function start(t: Test, ...args: string[]) {
  const port = await freePort()
  const broker = new Samsa(t, directory, [
    'start',
    '--profile=kafka',
    '--memory',
    '--port',
    `${port}`,
    ...args,
  ])
  await broker.ready()
  const address = `127.0.0.1:${port}`
  const command = (...words: string[]) => samsa(t, directory, ...words, '--bootstrap', address)
  const doctor = async (): Promise<Diagnosis> => {
    const { stdout, stderr } = await command('doctor', '--json')
    if (stderr !== '') throw new Error(stderr)
    return JSON.parse(stdout)
  }
  const produce = async (config: Partial<KafkaConfig>, value = 'x'): Promise<void> => {
    const defaults = {
      brokers: [address],
      logLevel: logLevel.NOTHING,
      connectionTimeout: 20_000,
      retry: { retries: 0 },
    }
    const producer = new Kafka({ ...defaults, ...config }).producer()
    try {
      await producer.connect()
      await producer.send({ topic: 'orders', messages: [{ value }] })
    } finally {
      await producer.disconnect()
    }
  }
  return { broker, address, command, doctor, produce }
}

const idsOf = ({ problems }: Diagnosis): string[] => problems.map(({ id }) => id).sort()

t.test('faulty clients are found afterwards, and healthy ones are not accused', async (t) => {
  const { broker, address, command, doctor } = await start(t)
  await command('topics', 'create', 'bad_partitioner', '--partitions', '6')
  await command('topics', 'create', 'orders')
  for (const [program, file] of [
    [process.execPath, 'clients.mjs'],
    [process.env.SAMSA_TEST_PYTHON!, 'clients.py'],
  ]) {
    const child = spawn(program!, [`${SOURCES}/${file}`, address], {
      stdio: ['ignore', 'ignore', 'inherit'],
    })
    t.teardown(() => kill(child))
  }
  await sleep(UNOBSERVED_MS)
  await command('groups')
  await command('records', 'orders', '--max', '1')
  await command('groups', 'describe', 'absent')
  const seen = new Set<string>()
  for (let i = 0; i < MAX_POLLS && EXPECTED.some((id) => !seen.has(id)); i++) {
    await sleep(POLL_MS)
    for (const id of idsOf(await doctor())) seen.add(id)
  }
  const { stdout, exitCode } = await command('doctor')
  t.strictSame([...seen].sort(), EXPECTED, 'the problems', { stdout })
  t.equal(exitCode, 1)
  const notes = (await doctor()).notes.map(({ id }) => id)
  for (const id of ['repeated-joins:group:ok_brief', 'left-uncommitted:group:ok_reload'])
    t.ok(notes.includes(id), id)
  t.match(stdout, /received a snappy batch at offset 0 of bad_snappy-0, and left the group/)
  t.notMatch(broker.stderr, /Failed to record/)
})

t.test('the remedy for a large record works, and ends the problem', async (t) => {
  const { command, doctor, produce } = await start(t)
  await command('topics', 'create', 'orders')
  const value = 'x'.repeat(10_000_000)
  await t.rejects(produce({}, value))
  const [problem] = (await doctor()).problems
  await samsa(t, directory, .../`samsa (.*)`/.exec(problem!.remedy)![1]!.split(' '))
  await produce({}, value)
  const { stdout, exitCode } = await command('doctor')
  t.match(stdout, /^No problems found\n[\s\S]*MESSAGE_TOO_LARGE +resolved/)
  t.equal(exitCode, 0)
})

t.test('security mistakes are named without their secrets', async (t) => {
  const { command, doctor, produce } = await start(
    t,
    '--tls',
    '--user',
    'admin:admin-secret',
    '--user',
    'alice:alice-secret',
    '--set',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    '--set',
    'super.users=User:admin',
  )
  await command('topics', 'create', 'orders')
  t.strictSame(idsOf(await doctor()), [])
  const ssl = { rejectUnauthorized: false }
  const sasl = { mechanism: 'plain', username: 'alice', password: 'alice-secret' } as const
  const oauthBearerProvider = async () => ({ value: 'token-secret' })
  await t.rejects(produce({}))
  await t.rejects(produce({ ssl: true, retry: { retries: 3, initialRetryTime: 20 } }))
  await t.rejects(produce({ clientId: 'anonymous', ssl }))
  await t.rejects(produce({ clientId: 'typo', ssl, sasl: { ...sasl, password: 'wrong-secret' } }))
  await t.rejects(
    produce({ clientId: 'oauth', ssl, sasl: { mechanism: 'oauthbearer', oauthBearerProvider } }),
  )
  await t.rejects(produce({ clientId: 'denied', ssl, sasl }))
  const diagnosis = await doctor()
  t.strictSame(idsOf(diagnosis), [
    'authentication-failed:client:typo',
    'not-authorized:client:denied',
    'sasl-mechanism:client:oauth',
    'sasl-required:client:anonymous',
    'tls-handshake-failed:client:at 127.0.0.1',
    'tls-required:client:at 127.0.0.1',
  ])
  t.notMatch(JSON.stringify(diagnosis), /-secret/)

  await command(...'acls create --principal alice --operation write --topic orders'.split(' '))
  await produce({ clientId: 'denied', ssl, sasl })
  await produce({ clientId: 'typo', ssl, sasl })
  t.notMatch(idsOf(await doctor()).join(), /denied|typo/)

  const { origin } = new URL((await command('console', '--no-browser')).stdout)
  const refused = await samsa(
    t,
    directory,
    'doctor',
    '--control',
    origin,
    '--control-token',
    'not-the-right-token',
  )
  t.match(refused.stderr, /requires a token/)
})

t.test('without a console, only admin requests are used', async (t) => {
  const { command } = await start(t, '--no-console')
  const { stdout, exitCode } = await command('doctor')
  t.match(stdout, /^No problems found\n[\s\S]*only the rules that need admin requests/)
  t.equal(exitCode, 0)
})

t.test('an address without a broker is described', async (t) => {
  const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const doctor = () => samsa(t, directory, 'doctor', '--bootstrap', address)
  t.match((await doctor()).stderr, /is an HTTP server, not a Kafka broker/)
  await once(server.close(), 'close')
  t.match(await doctor(), { exitCode: 1, stderr: /no server accepts connections.*--bootstrap/ })

  const broker = await start(t, '--set', `advertised.listeners=PLAINTEXT://${address}`)
  t.strictSame(idsOf(await broker.doctor()), ['unreachable-broker:cluster:'])
})
