// @timeout 900

import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { BrokerRecord } from '../../../src/tools/cli/discovery/broker-record.ts'
import { freePort } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { FILE, Machine } from './machine.ts'

const SILENT = { exitCode: 0, stderr: '' }

t.test('commands and restarts work if the first listener is for containers', async (t) => {
  const [inner, outer] = [await freePort(), await freePort()]
  const text = `config:
    listeners: DOCKER://127.0.0.1:${inner},HOST://127.0.0.1:${outer}
    advertised.listeners: DOCKER://127.0.0.2:${inner},HOST://localhost:${outer}
    listener.security.protocol.map: DOCKER:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
    inter.broker.listener.name: HOST`
  await using machine = new Machine(t, { [`a/${FILE}`]: text, 'a/src/x': '' })
  t.match(await machine.run('a', 'up'), SILENT)
  for (const directory of ['a', 'a/src']) t.match(await machine.run(directory, 'topics'), SILENT)
  const { stdout, ...result } = await machine.run('a', 'up --fresh --json')
  t.match(result, { exitCode: 0 })
  t.equal(JSON.parse(stdout).addresses, `localhost:${outer}`)
  await machine.run('a', 'down')
  const started = await machine.run('a', 'start --background --json')
  t.equal(JSON.parse(started.stdout).bootstrapServers, `localhost:${outer}`)
})

t.test('a command in a subdirectory leaves the brokers outside the project alone', async (t) => {
  const port = await freePort()
  await using machine = new Machine(t, { [`a/${FILE}`]: `port: ${port}`, 'a/src/x': '' })
  const seed = { topics: { orders: { records: [{ value: 'theirs' }] } } }
  await using other = await startBroker({ seed })
  machine.defaultPort = Number(other.bootstrapServers.split(':')[1])
  const unreachable = { exitCode: 1, stderr: new RegExp(`samsa up.*${port}`) }
  t.match(await machine.run('a/src', 'topics purge orders'), unreachable, 'not 9092')
  machine.write({ 'samsa/brokers.properties': `default=${other.bootstrapServers}` })
  t.match(await machine.run('a/src', 'topics purge orders'), unreachable, 'not the alias')
  for (const line of ['up', 'produce orders mine', 'topics delete orders', 'down'])
    t.has(await machine.run('a/src', line), SILENT, line)
  t.equal(await other.topic('orders').count(), 1)

  await using onSamePort = await startBroker({ seed, port })
  const refused = {
    exitCode: 1,
    stderr: /this project's broker is not running, so nothing was changed/,
  }
  for (const line of ['topics purge orders', 'topics delete orders'])
    t.match(await machine.run('a/src', line), refused, line)
  t.match(await machine.run('a/src', 'records orders'), { exitCode: 0, stdout: /theirs/ })
  t.equal(await onSamePort.topic('orders').count(), 1)

  rmSync(machine.path('a/samsa-data'), { recursive: true })
  t.has(await machine.run('a/src', 'produce orders mine'), SILENT, 'as in a Compose project')
  t.match(await machine.run('a/src', 'topics purge orders'), refused, 'as in a new worktree')
  t.equal(await onSamePort.topic('orders').count(), 2)
  t.has(await machine.run('a/src', `topics purge orders -b localhost:${port}`), SILENT)
  t.equal(await onSamePort.topic('orders').count(), 0)
})

t.test('a start with log.dirs creates no default data directory', async (t) => {
  await using machine = new Machine(t, { [`a/${FILE}`]: 'port: 0' })
  t.match(await machine.run('a', 'start --background --set log.dirs=logs'), SILENT)
  t.strictSame(readdirSync(machine.path('a')).sort(), ['logs', FILE])
})

t.test('a broker that was started in a project with another file belongs to it', async (t) => {
  const port = await freePort()
  await using machine = new Machine(t, {
    [`a/${FILE}`]: `port: ${port}`,
    'a/ci/kafka.yaml': `port: ${port}`,
    'a/src/x': '',
    [`a/nested/${FILE}`]: `port: ${port}`,
  })
  t.match(await machine.run('a', 'start --background --project ci/kafka.yaml'), SILENT)
  t.match(await machine.run('a/nested', 'stop'), { exitCode: 1 })
  t.match(await machine.run('a/src', 'stop'), { exitCode: 0 })
})

t.test(
  'commands do not read a project file again that came from a pipe',
  { skip: process.platform === 'win32' && 'Windows has no mkfifo' },
  async (t) => {
    await using machine = new Machine(t)
    execFileSync('mkfifo', [machine.path('pipe')])
    machine.spawn('', 'start --memory --project pipe')
    await writeFile(machine.path('pipe'), 'port: 0')
    await until(() => BrokerRecord.all(machine.environment).length > 0, 'the record')
    // With the pipe in place, a second read would block instead of reporting an edit.
    rmSync(machine.path('pipe'))
    t.has(await machine.run('', 'status'), SILENT)
  },
)

t.test(
  'the client files of an in-memory broker have a path that depends only on its port',
  async (t) => {
    await using machine = new Machine(t)
    const port = await freePort()
    const start = `start --background --memory --port ${port} --user ada:secret`
    const topics = `topics -b ${port} --command-config samsa/at-${port}/client.properties`
    t.has(await machine.run('', start), SILENT)
    t.has(await machine.run('', topics), SILENT)
    const crashed = BrokerRecord.all(machine.environment)[0]!
    process.kill(crashed.state.pid, 'SIGKILL')
    await until(async () => !(await crashed.isRunning()), 'the exit')
    t.has(await machine.run('', start), SILENT)
    t.has(await machine.run('', topics), SILENT, 'removing the crashed record keeps the new files')
    await machine.run('', 'stop')
    t.notOk(existsSync(machine.path(`samsa/at-${port}`)))
  },
)
