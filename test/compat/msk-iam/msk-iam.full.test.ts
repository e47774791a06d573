// @tools sandbox jdk maven msk-iam-java msk-iam-node msk-iam-python

import { execFileSync, spawn } from 'node:child_process'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { type Test, t } from '#tap'
import type { JournalEntry } from '../../../src/index.ts'
import type { ExchangeDetail } from '../../../src/tools/capture/views.ts'
import { kill } from '../../support/clients/java.ts'
// AWS's libraries against the built command. The part runs in a private network namespace.
import { findExchanges } from '../../support/find-exchanges.ts'
import { run } from '../../support/run.ts'
import { MAIN, Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const TOOLS = process.env.SAMSA_TEST_MSK_IAM!
const SOURCES = 'test/compat/msk-iam'
const KEY_ID = 'AKIATEST'
const SECRET = 'madeUpSecret/a+b'
const SESSION_TOKEN = 'madeUpSession/a+b=='
/** Matches the secret, the session token, a payload and the start of an OAUTHBEARER token. */
const LEAK = /madeUp|x-amz-signature|aHR0cHM6Ly9rYWZrYS/i
const TIMEOUT_MS = 90_000

const classes = temporaryDirectory(t)
const classPath = ['-cp', `${TOOLS}/java/*:${classes}`]
execFileSync('javac', [
  '-J-XX:TieredStopAtLevel=1',
  ...classPath,
  '-d',
  classes,
  `${SOURCES}/IamProducer.java`,
])
const java = ['java', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', ...classPath, 'IamProducer']
const node = [process.execPath, `${SOURCES}/producer.mjs`]
const CLIENTS: Readonly<Record<string, readonly string[]>> = {
  'java-iam': [...java, 'AWS_MSK_IAM'],
  'java-oauth': [...java, 'OAUTHBEARER'],
  'kafkajs-plugin': [...node, 'AWS_MSK_IAM'],
  'kafkajs-oauth': [...node, 'OAUTHBEARER'],
  python: [`${TOOLS}/python/bin/python`, `${SOURCES}/producer.py`, 'OAUTHBEARER'],
}

async function start(t: Test, options: readonly string[], variables = {}) {
  const home = temporaryDirectory(t)
  const env = { HOME: home, XDG_STATE_HOME: '', XDG_CONFIG_HOME: '' }
  const args = ['start', '--control-port', '0', '--log-level', 'debug', ...options]
  const samsa = new Samsa(t, home, args, { ...env, ...variables })
  const printed = async (pattern: RegExp): Promise<string> => {
    const match = await until(() => {
      if (samsa.exitCode !== undefined) throw new Error(samsa.stderr)
      return pattern.exec(samsa.stdout)
    })
    return match[1]!
  }
  const address = await printed(/ready at ([^,]+),/)
  const controlUrl = await printed(/control API is at (\S+)/)
  const consoleUrl = new URL(await printed(/console is at (\S+)/))
  const login = options.includes('--tls') ? await printed(/in with (.*)/) : undefined
  const get = async (url: URL): Promise<string> => {
    const token = consoleUrl.searchParams.get('token')
    const response = await fetch(url, {
      headers: token ? { authorization: `Bearer ${token}` } : {},
    })
    if (!response.ok) throw new Error(`${url}: ${await response.text()}`)
    return response.text()
  }
  // The first request starts the journal.
  await get(new URL(`${controlUrl}/health`))
  return {
    samsa,
    home,
    address,
    caFile: login === undefined ? [] : [resolve(home, dirname(login), 'ca.pem')],
    control: (path: string) => get(new URL(`${controlUrl}/${path}`)),
    view: (path: string) => get(new URL(`api/${path}`, consoleUrl)),
    cli: (...args: string[]) => run(process.execPath, [MAIN, ...args], { cwd: home, env }),
  }
}
type Broker = Awaited<ReturnType<typeof start>>

/** Starts a producer without the caller's environment, so that it can find only made-up credentials. */
function startClient(t: Test, broker: Broker, name: string, variables = {}) {
  const [command, ...args] = [...CLIENTS[name]!, broker.address, name, ...broker.caFile]
  const env = {
    PATH: process.env.PATH,
    HOME: classes,
    SAMSA_TEST_MSK_IAM: TOOLS,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_REGION: 'eu-west-1',
    AWS_ACCESS_KEY_ID: KEY_ID,
    AWS_SECRET_ACCESS_KEY: SECRET,
    ...variables,
  }
  const child = spawn(command!, args, { env, stdio: ['ignore', 'ignore', 'pipe'] })
  t.teardown(() => kill(child))
  const client = { child, stderr: '', hasExited: false }
  child.stderr.on('data', (text) => {
    client.stderr += text
  })
  child.on('close', () => {
    client.hasExited = true
  })
  return client
}

/** Runs a client until it has produced on a connection that has authenticated `logins` times. */
async function produce(t: Test, broker: Broker, name: string, logins: number, variables = {}) {
  const client = startClient(t, broker, name, variables)
  const succeeded = async (api: string): Promise<JournalEntry[]> => {
    const { entries } = JSON.parse(await broker.control(`journal?api=${api}&clientId=${name}`))
    return entries.filter((entry: JournalEntry) => entry.response && entry.errors.length === 0)
  }
  const hasProduced = async (): Promise<boolean> => {
    if (client.hasExited) throw new Error(`${name} exited: ${client.stderr}`)
    const last = (await succeeded('Produce')).at(-1)
    if (last === undefined) return false
    const earlier = (await succeeded('SaslAuthenticate')).filter(
      ({ connection, number }) => connection === last.connection && number < last.number,
    )
    return earlier.length >= logins
  }
  t.ok(await until(hasProduced, `${name} to produce`, TIMEOUT_MS), name)
  await kill(client.child)
}

async function assertNoLeak(t: Test, broker: Broker): Promise<void> {
  const { samsa, home, address, control, view, cli } = broker
  const describe = ['--bootstrap-server', address, '--describe', '--all', '--broker', '1']
  const configs = await cli('tool', 'kafka-configs', ...describe)
  t.match(configs.stdout, /samsa.iam.users=null sensitive=true/)
  t.notMatch(configs.stdout, LEAK, 'DescribeConfigs')
  t.notMatch(samsa.stdout + samsa.stderr, LEAK, 'log')
  for (const path of ['journal?all=true', 'report', 'metrics']) {
    t.notMatch(await control(path), LEAK, path)
  }
  for (const path of [
    'about',
    'clients',
    'cluster',
    'cluster/brokers/1/settings',
    'diagram',
    'exchanges',
    'exchanges.pcapng',
  ]) {
    t.notMatch(await view(path), LEAK, path)
  }
  const { entries } = JSON.parse(await control('journal?api=SaslAuthenticate'))
  t.ok(entries.length > 0)
  for (const { request } of entries) t.strictSame(request, { authBytes: '[hidden]' })
  const exchanges = await findExchanges(
    async (path) => JSON.parse(await view(path)),
    'filter=api:SaslAuthenticate',
  )
  t.ok(exchanges.length > 0)
  for (const { number } of exchanges) {
    const text = await view(`exchanges/${number}`)
    const { request }: ExchangeDetail = JSON.parse(text)
    t.notMatch(text + Buffer.from(request.bytes, 'base64'), LEAK)
  }
  for (const name of readdirSync(home, { recursive: true, encoding: 'utf8' })) {
    const path = join(home, name)
    if (statSync(path).isFile()) t.notOk(LEAK.test(readFileSync(path, 'latin1')), name)
  }
}

const USERS = ['--iam-user', 'AKIAOTHER:other', '--iam-user', `${KEY_ID}:${SECRET}`]
const names = Object.keys(CLIENTS)

t.test('clients with a session token re-authenticate to a cluster with TLS', async (t) => {
  const sessions = ['--set', 'connections.max.reauth.ms=3000']
  const broker = await start(t, [...USERS, '--port', '0', '--brokers', '2', '--tls', ...sessions])
  await broker.view('exchanges')
  const variables = { AWS_SESSION_TOKEN: SESSION_TOKEN }
  await Promise.all(names.map((name) => produce(t, broker, name, 2, variables)))
  await assertNoLeak(t, broker)
})

t.test('a wrong secret is explained to the client, in the log and in the console', async (t) => {
  const broker = await start(t, [...USERS, '--port', '0', '--container', '--data-dir', 'data'])
  await broker.view('exchanges')
  const cause = /the signature of AKIATEST does not match/
  const variables = { AWS_SECRET_ACCESS_KEY: 'madeUpWrong', AWS_SESSION_TOKEN: SESSION_TOKEN }
  const clients = names.map((name) => startClient(t, broker, name, variables))
  await until(() => clients.every((each) => each.hasExited), 'the clients to fail', TIMEOUT_MS)
  for (const { stderr } of clients) t.match(stderr, cause)
  t.match(broker.samsa.stdout + broker.samsa.stderr, cause)
  t.match(await broker.view('exchanges'), cause)
  await produce(t, broker, 'kafkajs-plugin', 1)
  await assertNoLeak(t, broker)
})

t.test("clients log in to a listener that the image's variables configure", async (t) => {
  const broker = await start(t, ['--container', '--memory'], {
    KAFKA_ADVERTISED_LISTENERS: 'SASL_PLAINTEXT://localhost:9098,PLAINTEXT://localhost:9092',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'PLAINTEXT',
    KAFKA_SASL_ENABLED_MECHANISMS: 'AWS_MSK_IAM,OAUTHBEARER',
    KAFKA_SAMSA_IAM_USERS: `${KEY_ID}:${SECRET}`,
  })
  const listener = { ...broker, address: 'localhost:9098' }
  await Promise.all(names.map((name) => produce(t, listener, name, 1)))
})
