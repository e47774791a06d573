// @tools sandbox jdk maven msk-iam-java msk-iam-node msk-iam-python

import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { Kafka } from 'kafkajs'
import { type Test, t } from '#tap'
import { silentLogger } from '../../../src/env/logger.ts'
import { type RunningBroker, startBroker, startCluster } from '../../../src/index.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { until } from '../../support/until.ts'
import { frame, WireClient } from '../../support/wire-client.ts'

process.env.AWS_EC2_METADATA_DISABLED = 'true'
const load = createRequire(`${process.env.SAMSA_TEST_MSK_IAM}/node/`)
const { generateAuthTokenFromCredentialsProvider } = load('aws-msk-iam-sasl-signer-js')

const SECRET = 'madeUpSecret'
const iamUsers = { AKIATEST: SECRET, AKIAOTHER: SECRET }
const seed = { topics: { orders: {} } }
const record = { topic: 'orders', messages: [{ value: 'a' }] }

async function sign(accessKeyId: string, expiration?: Date): Promise<string> {
  const { token } = await generateAuthTokenFromCredentialsProvider({
    region: 'eu-west-1',
    awsCredentialsProvider: async () => ({ accessKeyId, secretAccessKey: SECRET, expiration }),
  })
  return token
}

async function connect(t: Test, { clients }: Pick<RunningBroker, 'clients'>, value: string) {
  const producer = new Kafka({
    ...clients.kafkajs({ user: null }),
    sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) },
  }).producer()
  t.teardown(() => producer.disconnect())
  await producer.connect()
  return producer
}

async function view({ consoleUrl }: RunningBroker, path: string): Promise<string> {
  const token = new URL(consoleUrl!).searchParams.get('token')
  const headers = { authorization: `Bearer ${token}` }
  return (await fetch(new URL(`api/${path}`, consoleUrl), { headers })).text()
}

for (const start of [startBroker, startCluster]) {
  t.test(`${start.name}: ACLs apply to the key ID, also after a reset`, async (t) => {
    const acls = [{ user: 'AKIATEST', allow: 'write', topic: 'orders' }] as const
    const broker = await start({ iamUsers, acls, seed })
    t.teardown(() => broker.close())
    await broker.reset()
    const allowed = await connect(t, broker, await sign('AKIATEST'))
    await t.resolves(allowed.send(record))
    const denied = await connect(t, broker, await sign('AKIAOTHER'))
    await t.rejects(denied.send(record), /[Nn]ot authorized/)
  })
}

t.test('broker.clients authenticate without the secret, which is not a password', async (t) => {
  const broker = await startBroker({ iamUsers, users: { alice: 'secret' } })
  t.teardown(() => broker.close())
  const login = (identity: object): Promise<void> => {
    const admin = new Kafka(broker.clients.kafkajs(identity)).admin()
    return admin.connect().finally(() => admin.disconnect())
  }
  await t.resolves(login({ user: 'alice' }))
  await t.resolves(login({ user: 'AKIATEST', mechanism: 'SCRAM-SHA-512' }))
  await t.rejects(login({ user: 'AKIATEST', password: SECRET }), /Invalid username or password/)
})

t.test('expiring credentials end the session, and their token cannot be reused', async (t) => {
  const reasons: unknown[] = []
  const warn = ({ reason }: Record<string, unknown>) => reasons.push(reason)
  const broker = await startBroker({ iamUsers, logger: { ...silentLogger, warn } })
  t.teardown(() => broker.close())
  await view(broker, 'exchanges')
  const client = WireClient.to(broker.bootstrapServers)
  await client.send(ApiKey.SaslHandshake, 1, { mechanism: 'OAUTHBEARER' })
  const token = await sign('AKIATEST', new Date(Date.now() + 4000))
  const authBytes = Buffer.from(`n,,\x01auth=Bearer ${token}\x01\x01`)
  t.match(await client.send(ApiKey.SaslAuthenticate, 2, { authBytes }), { body: { errorCode: 0 } })
  await until(async () => (await client.send(ApiKey.ApiVersions, 0, {})).kind === 'closed')
  const cause = /the session of User:AKIATEST expired/
  t.match(reasons.join(), cause)
  t.match(await view(broker, 'exchanges'), cause)
  await t.rejects(connect(t, broker, token), /the signature of AKIATEST expired at/)
})

t.test('the console explains and hides a payload without a request header', async (t) => {
  const broker = await startBroker({ iamUsers })
  t.teardown(() => broker.close())
  await view(broker, 'exchanges')
  const { payload } = JSON.parse(readFileSync('test/golden/msk-iam.json', 'utf8'))
  for (const version of [0, 1, undefined]) {
    const client = WireClient.to(broker.bootstrapServers)
    if (version !== undefined) {
      await client.send(ApiKey.SaslHandshake, version, { mechanism: 'AWS_MSK_IAM' })
    }
    await client.write(frame([Buffer.from(JSON.stringify(payload))]))
    t.strictSame(await client.readFrame(30_000), { kind: 'closed' })
  }
  t.match(await view(broker, 'exchanges'), /the signature of AKIATEST expired at/)
  const capture = await view(broker, 'exchanges.pcapng')
  t.match(capture, /AWS_MSK_IAM/)
  t.notMatch(capture, /madeUp|x-amz/)
})

t.test('rejects invalid options', async (t) => {
  await t.rejects(startBroker({ iamUsers: {} }), /iamUsers must map key IDs to secrets/)
  await t.rejects(startBroker({ iamUsers: { a: '' } }), /iamUsers: a secret must/)
  const config = { listeners: 'PLAINTEXT://localhost:0' }
  await t.rejects(startBroker({ iamUsers, config }), /cannot be combined with iamUsers/)
})
