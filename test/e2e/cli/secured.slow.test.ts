import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { runCommand } from '../../../src/tools/cli/run.ts'
import { containing } from '../../support/assert-match.ts'
import { run } from '../../support/run.ts'
import { MAIN, Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

/** Needs escaping in shells, properties files and JAAS. */
const PASSWORD = ` p;="'\\$HOME \`é\`\n#x `
const DATA = 'samsa-data'
/** The exit code after SIGTERM. */
const SIGTERM_EXIT_CODE = 143

/** Returns helpers that run commands in a temporary home directory. */
function createWorkspace(t: Test) {
  const directory = temporaryDirectory(t)
  const environment = { HOME: directory, XDG_STATE_HOME: '', XDG_CONFIG_HOME: '' }
  const start = (...args: string[]): Samsa =>
    new Samsa(t, directory, ['start', '--port', '0', '--tls', ...args], environment)
  const cli = (...args: string[]) =>
    run(process.execPath, [MAIN, ...args], { cwd: directory, env: environment })
  const fileOf = (name: string): string => readFileSync(join(directory, DATA, name), 'utf8')
  return { directory, start, cli, fileOf }
}

t.test(
  'the user who starts a secured broker is authenticated automatically, and no other',
  async (t) => {
    const { directory, start, cli, fileOf } = createWorkspace(t)
    const samsa = start('--user', `zoe:${PASSWORD}`, '--user', 'bob')
    const { port } = await samsa.ready()
    const at = ['--bootstrap', `localhost:${port}`]
    await until(() => /^bob logs in/m.test(samsa.stdout), 'the login lines')
    t.match(
      samsa.stdout,
      containing(
        'zoe logs in with samsa-data/client.properties\nbob logs in with samsa-data/client-bob.properties',
      ),
    )
    t.match(await cli('topics', 'create', 'orders', ...at), { code: 0 })

    const config = (name: string) => ['--command-config', join(DATA, name), ...at]
    t.match(await cli('topics', ...config('client-bob.properties')), {
      code: 0,
      stdout: /orders/,
    })
    t.match(await cli('tool', 'kafka-topics', '--list', '--bootstrap-server', at[1]!), {
      stdout: 'orders\n',
    })
    t.notMatch(samsa.stdout + samsa.stderr, /HOME/)

    const secrets = readdirSync(join(directory, DATA)).filter((name) =>
      /^(ca|client|kcat|truststore|passwords)/.test(name),
    )
    t.equal(secrets.length, 8)
    for (const name of secrets)
      t.equal(statSync(join(directory, DATA, name)).mode & 0o777, 0o600, name)

    const [authority, password] = [fileOf('ca.pem'), fileOf('passwords.properties')]
    t.equal(await samsa.kill('SIGTERM'), SIGTERM_EXIT_CODE)
    const again = start('--user', 'bob')
    await again.ready()
    t.equal(fileOf('ca.pem'), authority)
    t.equal(fileOf('passwords.properties'), password)
  },
)

t.test('the credentials of an in-memory broker are removed when it stops', async (t) => {
  const { directory, start, cli } = createWorkspace(t)
  const samsa = start('--memory')
  const { port } = await samsa.ready()
  const login = () => /^clients log in with (.*)$/m.exec(samsa.stdout)
  const [, file] = await until(login, 'the client config path')
  t.match(await cli('brokers', '--bootstrap', `localhost:${port}`), { code: 0 })
  t.ok(statSync(join(directory, file!)).isFile())
  await samsa.kill('SIGTERM')
  t.strictSame(readdirSync(join(directory, '.local/state/samsa')), [])
})

t.test('authentication failures are explained', async (t) => {
  const { directory, start, fileOf } = createWorkspace(t)
  const { port } = await start('--user', 'alice:secret').ready()
  const valid = fileOf('client.properties')
  const cases: [content: string, message: RegExp][] = [
    [valid.replace('"secret"', '"wrong"'), /^Authentication failed: Invalid username or password$/],
    [valid.replace(/^ssl.*$/gm, ''), /add the issuing CA to ssl.truststore.location/],
    [valid.replace('SASL_SSL', 'SASL_PLAINTEXT'), /listener may require TLS: try .*=SASL_SSL/],
    [valid.replace('SASL_SSL', 'SSL'), /listener may require SASL: try .*=SASL_SSL/],
    ['', /listener may require TLS or SASL: configure them with --command-config/],
    [
      valid.replace('=PLAIN', '=GSSAPI'),
      /^Unsupported sasl.mechanism GSSAPI: must be one of PLAIN/,
    ],
    ['security.protocol=TLS', /^Invalid security.protocol TLS: must be one of PLAINTEXT, SSL/],
  ]
  const file = join(directory, 'client.properties')
  for (const [content, message] of cases) {
    writeFileSync(file, content)
    const at = ['--bootstrap', `localhost:${port}`, '--command-config', file]
    await t.rejects(runCommand('topics', at, {}), { message })
  }
})

t.test('a start replaces only the files that samsa wrote', async (t) => {
  const { directory, start, fileOf } = createWorkspace(t)
  const data = join(directory, DATA)
  const restart = async (password: string): Promise<string> => {
    const samsa = start('--brokers', '1', '--data-dir', DATA, '--user', `zoe:${password}`)
    const { port } = await samsa.ready()
    await samsa.kill('SIGTERM')
    t.match(fileOf('client.properties'), new RegExp(`:${port}\n.*"${password}"`, 's'))
    return samsa.stderr
  }
  const renamed = () =>
    readdirSync(data)
      .filter((name) => name.includes('.old-'))
      .sort()
      .map(fileOf)
  const own = 'bootstrap.servers=localhost:1\nsecurity.protocol=SSL\n'
  mkdirSync(data)
  writeFileSync(join(data, 'ca.pem'), 'own certificate')
  writeFileSync(join(data, 'client.properties'), own)
  t.match(await restart('first'), /Renamed \S+client.properties to client.properties.old-1/)
  t.strictSame(renamed(), ['own certificate', own])

  const edited = `${fileOf('client.properties')}acks=1\n`
  writeFileSync(join(data, 'client.properties'), edited)
  await restart('second')
  t.strictSame(renamed(), ['own certificate', own, edited])
})

t.test('a secured broker starts after the visible files were deleted', async (t) => {
  const { directory, start } = createWorkspace(t)
  const data = join(directory, DATA)
  for (let i = 0; i < 2; i++) {
    const samsa = start('--user', 'zoe')
    await t.resolves(samsa.ready())
    await samsa.kill('SIGTERM')
    for (const name of readdirSync(data).filter((each) => !each.startsWith('.')))
      rmSync(join(data, name), { recursive: true })
  }
})

t.test('SAMSA_BACKGROUND does not select a directory that samsa has not created', async (t) => {
  const directory = temporaryDirectory(t)
  mkdirSync(join(directory, '1'))
  writeFileSync(join(directory, '1', 'notes'), '')
  const args = ['start', '--memory', '--port', '0', '--user', 'zoe']
  const samsa = new Samsa(t, directory, args, { SAMSA_BACKGROUND: '1', XDG_STATE_HOME: directory })
  await samsa.ready()
  await samsa.kill('SIGTERM')
  t.strictSame(readdirSync(join(directory, '1')), ['notes'])
})
