import { X509Certificate } from 'node:crypto'
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { parseProperties } from '../../../src/protocol/java/properties.ts'
import { freePort, freePorts } from '../../support/ports.ts'
import { run } from '../../support/run.ts'
import { MAIN, request, Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const DELETE_TOPICS = 20
const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qg'
const JOIN_FILE = 'samsa-data/join.properties'

/** Runs commands in a temporary home directory. Command lines are split at spaces. */
function workspace(t: Test) {
  const directory = temporaryDirectory(t)
  const home = { HOME: directory, XDG_STATE_HOME: '', XDG_CONFIG_HOME: '', SAMSA_CONTROL_TOKEN: '' }
  const path = (name: string): string => join(directory, name)
  return {
    path,
    read: (name: string) => readFileSync(path(name), 'utf8'),
    mode: (name: string) => statSync(path(name)).mode & 0o777,
    start: (line: string, env = {}) =>
      new Samsa(t, directory, ['start', '--port', '0', ...line.split(' ')], { ...home, ...env }),
    cli: (line: string, env = {}) =>
      run(process.execPath, [MAIN, ...line.split(' ')], {
        cwd: directory,
        env: { ...home, ...env },
      }),
  }
}

async function printedUrl(samsa: Samsa, what: string): Promise<string> {
  await samsa.ready()
  return until(() => new RegExp(`${what} is at (\\S+)\n`).exec(samsa.stdout)?.[1], what)
}

for (const [protocol, options] of [
  ['SASL_SSL', '--tls --user alice'],
  ['SASL_PLAINTEXT', '--user zoë@example.com:p"\\;='],
  ['SSL', '--tls'],
]) {
  t.test(`a ${protocol} controller port admits nodes but no anonymous clients`, async (t) => {
    const { start, cli, path, read, mode } = workspace(t)
    const controller = await freePort()
    const first = `${options} --controller-port ${controller} --cluster-id ${CLUSTER_ID}`
    const initial = start(first)
    await initial.ready()
    t.equal(mode(JOIN_FILE), 0o600)
    const second = [
      'process.roles=broker',
      'node.id=2',
      'log.dirs=second',
      'controller.listener.names=CONTROLLER',
      `controller.quorum.bootstrap.servers=localhost:${controller}`,
      `listeners=${protocol}://localhost:0`,
    ]
    writeFileSync(path('second.properties'), second.join('\n') + read(JOIN_FILE))
    // The copy must remain valid after a restart.
    await initial.kill('SIGTERM')
    await start(first).ready()
    const { port } = await start(`--config second.properties --cluster-id ${CLUSTER_ID}`).ready()
    const login = '--command-config samsa-data/client.properties'
    const at = `--bootstrap localhost:${port} ${login}`
    t.match(
      await cli(
        `topics create orders --partitions 2 --replicas 2 --set min.insync.replicas=2 ${at}`,
      ),
      { code: 0, stderr: /^$/ },
    )
    for (const partition of [0, 1]) {
      t.match(await cli(`produce orders x --partition ${partition} ${at}`), { code: 0 })
    }

    await t.rejects(
      request(controller, DELETE_TOPICS, 3, { topicNames: ['orders'], timeoutMs: 5000 }),
      /no response/,
    )
    t.match(await cli(`topics ${at}`), { stdout: /orders/ })
    if (protocol === 'SSL') {
      t.match(await cli(`brokers --bootstrap localhost:${controller} ${login}`), {
        code: 1,
        stderr: /closed the connection|certificate/,
      })
      return
    }
    const quorum = await cli(
      `tool kafka-metadata-quorum --bootstrap-controller localhost:${controller} ${login} describe --status`,
    )
    t.equal(quorum.code, 0, 'users can authenticate to the controller')
  })
}

t.test('a node writes the join settings before it waits for other voters', async (t) => {
  const { start, path, read } = workspace(t)
  const [own, other] = await freePorts(2)
  const options = `--tls --user alice --tls-host node2.test --controller-port ${own}`
  const initial = start(options)
  await initial.ready()
  await initial.kill('SIGTERM')
  rmSync(path(JOIN_FILE))
  const settings = [
    'process.roles=broker,controller',
    'node.id=1',
    'inter.broker.listener.name=SASL_SSL',
    `controller.quorum.voters=1@localhost:${own},2@localhost:${other}`,
  ]
  start(`${options} --set ${settings.join(' --set ')}`)
  await until(() => existsSync(path(JOIN_FILE)), JOIN_FILE)
  const chain = parseProperties(read(JOIN_FILE)).get('ssl.keystore.certificate.chain')!
  t.ok(new X509Certificate(chain).checkHost('node2.test'))
})

t.test('an explicitly anonymous controller listener is refused or reported', async (t) => {
  const { start, cli } = workspace(t)
  const options = '--memory --tls --set listener.security.protocol.map=SSL:SSL,CONTROLLER:PLAINTEXT'
  t.match(await cli(`start --port 0 ${options} --controller-port 0`), {
    code: 2,
    stderr: /Remove CONTROLLER:PLAINTEXT/,
  })
  const samsa = start(
    `${options} --set controller.listener.names=CONTROLLER --set listeners=SSL://localhost:0,CONTROLLER://localhost:${await freePort()}`,
  )
  await samsa.ready()
  await until(() => samsa.stderr.includes('accept anonymous requests'), 'the warning')
})

for (const [options, variable] of [
  ['--user alice', 'sesame'],
  ['--brokers 2 --control-token sesame', 'overridden'],
]) {
  t.test(`the control API requires its token with ${options}`, async (t) => {
    const { start, cli } = workspace(t)
    const samsa = start(`--memory --control-port 0 ${options}`, { SAMSA_CONTROL_TOKEN: variable })
    const url = await printedUrl(samsa, 'control API')
    for (const path of ['/topics', '/health', '/metrics', '/console/', '/console/api/topics']) {
      t.equal((await fetch(url + path)).status, 401, path)
    }
    const refused = { code: 1, stderr: /token is missing or wrong/ }
    const otherUser = { HOME: temporaryDirectory(t) }
    t.match(await cli(`topics create t --control ${url}`, otherUser), refused)
    t.match(await cli(`topics create own --control ${url}`), { code: 0 })
    t.match(
      await cli(`wait ready --timeout 1h --control ${url} --control-token overridden`),
      refused,
    )
    t.match(await cli(`topics create t --control ${url} --control-token sesame`), { code: 0 })
    t.match(await cli(`reset --control ${url}`, { SAMSA_CONTROL_TOKEN: 'sesame' }), { code: 0 })
    const page = await fetch(await printedUrl(samsa, 'console'))
    const cookie = page.headers.get('set-cookie')!.split(';')[0]!
    const description = await fetch(`${url}/openapi.json`, { headers: { cookie } })
    t.match(await description.json(), {
      components: { securitySchemes: { token: { scheme: 'bearer' } } },
    })
    t.notMatch(samsa.stdout + samsa.stderr, /sesame/)
  })
}

for (const options of ['--user alice', '--tls --brokers 2']) {
  t.test(`local commands find the generated token with ${options}`, async (t) => {
    const { start, cli } = workspace(t)
    const port = await freePort()
    const at = `--control http://localhost:${port}`
    const waiting = cli(`wait ready ${at}`)
    start(`--memory --control-port ${port} ${options}`)
    t.match(await waiting, { code: 0, stderr: '' })
    t.equal((await fetch(`http://127.0.0.1:${port}/topics`)).status, 401)
    t.match(await cli(`topics create t ${at}`), { code: 0, stderr: '' })
    t.match(await cli(`topics --control http://127.0.0.1:${port}`), { stdout: /^t /m })
    t.match(await cli(`wait ready --timeout 200ms ${at}`, { HOME: temporaryDirectory(t) }), {
      code: 1,
      stderr: /token is missing or wrong/,
    })
  })
}

t.test('invalid options are rejected without printing the token', async (t) => {
  const { cli } = workspace(t)
  for (const [options, stderr] of [
    ['--control-token sesame --no-console', /requires the console, or --control-port/],
    ['--control-port 0 --control-token=', /printable ASCII/],
    ['--control-port 0 --control-token sesame\r', /printable ASCII/],
    ['--tls-host node2', /requires --tls/],
    ['--tls --tls-host node2:9092', /without a port/],
  ] as const) {
    const result = await cli(`start --memory --port 0 ${options}`)
    t.match(result, { code: 2, stderr })
    t.notMatch(result.stderr, /sesame/)
  }
})

t.test('files with secrets are private, including existing ones', async (t) => {
  const { cli, start, path, mode, read } = workspace(t)
  const [state, undo] = ['.local/state/samsa', 'samsa-data/samsa-undo']
  mkdirSync(path(state), { recursive: true, mode: 0o755 })
  const { stdout } = await cli('start --background --port 0 --user alice --control-port 0')
  try {
    const at = `--control ${/control API is at (\S+)/.exec(stdout)![1]}`
    const log = readdirSync(path(state))
      .map((name) => `${state}/${name}/log`)
      .find((name) => existsSync(path(name)))!
    t.strictSame([mode(state), mode(log)], [0o700, 0o600])
    t.match(read(log), /\?token=/)
    t.match(await cli(`console --no-browser ${at}`), { stdout: /\?token=/ })
    await cli(`topics create orders ${at}`)
    writeFileSync(path(`${undo}.next.tmp`), 'left by a crash', { mode: 0o644 })
    t.match(await cli(`reset ${at}`), { code: 0 })
    t.equal(mode(undo), 0o600)
  } finally {
    await cli('stop')
  }
  chmodSync(path(undo), 0o644)
  await start('--no-console').ready()
  t.equal(mode(undo), 0o600)
  writeFileSync(path('ordinary'), '')
  t.equal(mode('samsa-data/meta.properties'), mode('ordinary'), "Kafka's files follow the umask")
})

t.test('config providers apply to directories, listeners and client settings', async (t) => {
  const { start, cli, path } = workspace(t)
  const provider =
    'config.providers=env\nconfig.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider\n'
  writeFileSync(
    path('server.properties'),
    `${provider}process.roles=broker,controller\nlog.dirs=\${env:DATA}\nlisteners=\${env:LISTENER}`,
  )
  writeFileSync(path('client.properties'), `${provider}bootstrap.servers=\${env:BROKER}`)
  const samsa = start('--config server.properties --log-level warn', {
    DATA: 'resolved',
    LISTENER: 'PLAINTEXT://localhost:0',
  })
  const { port } = await samsa.ready()
  t.ok(existsSync(path('resolved/meta.properties')))
  t.match(
    await cli('brokers --command-config client.properties', { BROKER: `localhost:${port}` }),
    { code: 0 },
  )
  t.equal(samsa.stderr, '')
})
