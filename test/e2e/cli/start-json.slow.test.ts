import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { containing } from '../../support/assert-match.ts'
import { Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const START = ['start', '--json', '--memory', '--port', '0']

t.test('one line has the addresses and the client files', async (t) => {
  const flags = ['--control-port', '0', '--tls', '--user', 'alice', '--set', 'no.such.setting=1']
  const broker = new Samsa(t, temporaryDirectory(t), [...START, ...flags])
  await until(() => broker.stdout.endsWith('\n'), 'the result')
  const ready = JSON.parse(broker.stdout)
  const health = `${ready.controlUrl}/health`
  t.equal((await fetch(health)).status, 401)
  const response = await fetch(health, {
    headers: { authorization: `Bearer ${ready.controlToken}` },
  })
  const { bootstrapServers } = (await response.json()) as { bootstrapServers: string }
  t.match(ready, { status: 'ready', version: String, pid: broker.pid, bootstrapServers })
  t.equal(ready.schemaRegistryUrl, null)
  t.match(readFileSync(ready.caFile, 'utf8'), /BEGIN CERTIFICATE/)
  t.match(readFileSync(ready.logins[0].properties, 'utf8'), /alice/)
  await broker.kill('SIGTERM')
  t.equal(broker.stdout, `${JSON.stringify(ready)}\n`)
  t.match(broker.stderr, /^samsa \[.*\] WARN: .*no\.such\.setting/m)
})

t.test('a background start prints the same line', async (t) => {
  const directory = temporaryDirectory(t)
  const environment = { XDG_STATE_HOME: directory }
  const launcher = new Samsa(t, directory, [...START, '--background'], environment)
  t.teardown(() => new Samsa(t, directory, ['stop'], environment).ended())
  t.equal(await launcher.ended(), 0)
  const ready = JSON.parse(launcher.stdout)
  t.match(ready, { status: 'ready', bootstrapServers: /:\d+$/, pid: Number, controlToken: null })
  t.not(ready.pid, launcher.pid)
})

t.test('every failed start prints its cause', async (t) => {
  const directory = temporaryDirectory(t)
  for (const [flags, exitCode, cause] of [
    [['--prot'], 2, "unknown option '--prot'"],
    [
      ['--background', '--exit-with-parent'],
      2,
      '--background cannot be used with --exit-with-parent',
    ],
    [['--project', 'a.yaml'], 1, `a.yaml: no such file in ${directory}`],
    [['--seed', 'a.yaml'], 1, 'a.yaml: no such file'],
    [['--seed', 'a.yaml', '--background'], 1, 'a.yaml: no such file'],
  ] as const) {
    const failed = await samsa(t, directory, ...START, ...flags)
    t.match(JSON.parse(failed.stdout), {
      status: 'error',
      version: String,
      message: containing(cause),
    })
    t.match(failed, { exitCode, stderr: containing(cause) })
  }
  t.match(await samsa(t, directory, 'topcs', '--json'), { exitCode: 2, stdout: '' })
})
