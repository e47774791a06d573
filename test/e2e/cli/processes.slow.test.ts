import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { isAlive } from '../../../src/env/process/processes.ts'
import { MAIN, Samsa } from '../../support/samsa-command.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { CommandLine } from './command-line.ts'

const SECURED = ['--memory', '--tls', '--user', 'alice:secret']
const TEMPORARY_STATE = `samsa-${process.getuid?.() ?? 'state'}`

/** Returns commands that run in a new directory, which is also their temporary directory. */
function machine(t: Teardown, home: string) {
  const directory = temporaryDirectory(t)
  fs.writeFileSync(join(directory, 'file'), '')
  const environment = {
    HOME: join(directory, home),
    TMPDIR: directory,
    XDG_STATE_HOME: '',
    XDG_CONFIG_HOME: '',
    XDG_CACHE_HOME: '',
    LOCALAPPDATA: '',
  }
  const commandLine = new CommandLine(t, directory, environment)
  const run = (...args: string[]) => commandLine.run(...args)
  const startInBackground = async (...args: string[]) => {
    const all = ['start', '--background', '--port', '0', ...args]
    const start = new Samsa(t, directory, all, environment)
    if ((await start.ended()) !== 0) throw new Error(start.stderr)
    const { pid, addresses } = JSON.parse((await run('status', '--json')).stdout).brokers.at(-1)
    t.teardown(() => isAlive(pid) && process.kill(pid, 'SIGKILL'))
    return { pid: pid as number, bootstrap: ['--bootstrap', addresses as string] }
  }
  return { directory, environment, run, startInBackground }
}

t.test('a background broker that fails keeps its log', async (t) => {
  const { directory, run, startInBackground } = machine(t, 'home')
  const { pid, bootstrap } = await startInBackground()
  fs.renameSync(join(directory, 'samsa-data'), join(directory, 'gone'))
  fs.writeFileSync(join(directory, 'samsa-data'), '')
  const producer = new Samsa(t, directory, ['produce', 'orders', 'a', ...bootstrap])
  await until(() => !isAlive(pid), 'the broker to fail')
  await producer.kill('SIGKILL')
  t.match(await run('logs'), { exitCode: 0, stdout: /ERROR: .*was removed or replaced/s })

  await startInBackground('--memory')
  t.match(await run('stop'), { stdout: /^stopped / }, 'the running broker is preferred')
  t.match(await run('stop'), { stdout: /had already exited/ })
})

t.test('a private temporary directory replaces an unusable home directory', async (t) => {
  const { directory, run, startInBackground } = machine(t, 'file/home')
  const state = join(directory, TEMPORARY_STATE)
  const { bootstrap } = await startInBackground(...SECURED)
  t.equal(fs.statSync(state).mode & 0o777, 0o700)
  t.match(await run('produce', 'orders', 'a', ...bootstrap), { exitCode: 0 })
  t.match(await run('stop'), { exitCode: 0 })
  t.strictSame(fs.readdirSync(state), [])
})

t.test('stopping a killed broker removes its secrets', async (t) => {
  const { directory, run, startInBackground } = machine(t, 'home')
  const { pid } = await startInBackground(...SECURED, '--no-console')
  process.kill(pid, 'SIGKILL')
  await until(() => !isAlive(pid), 'the broker to exit')
  t.match(await run('stop'), { exitCode: 0 })
  t.strictSame(fs.readdirSync(join(directory, 'home/.local/state/samsa')), [])
})

t.test('a temporary directory that is not private receives no secrets', async (t) => {
  const { directory, environment } = machine(t, 'file/home')
  fs.symlinkSync(directory, join(directory, TEMPORARY_STATE))
  const start = new Samsa(t, directory, ['start', '--port', '0', ...SECURED], environment)
  t.equal(await start.ended(), 1)
  t.match(start.stderr, /is not a private directory of this user.*set XDG_STATE_HOME/)
})

t.test('closing stdin shuts a broker down cleanly', async (t) => {
  const { directory, environment } = machine(t, 'file/home')
  const env = { ...process.env, ...environment, SAMSA_STOP_ON_EOF: '1' }
  const args = [MAIN, 'start', '--port', '0', '--log-level', 'silent']
  const broker = spawn(process.execPath, args, { cwd: directory, env })
  t.teardown(() => broker.kill('SIGKILL'))
  await once(broker.stdout, 'data')
  broker.stdin.end()
  t.strictSame(await once(broker, 'exit'), [0, null])
  t.ok(fs.existsSync(join(directory, 'samsa-data/.kafka_cleanshutdown')))
})
