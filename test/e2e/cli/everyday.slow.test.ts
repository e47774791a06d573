import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { isAlive } from '../../../src/env/process/processes.ts'
import { MAIN, Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { CommandLine } from './command-line.ts'

t.test('a broker runs in the background', async (t) => {
  const directory = temporaryDirectory(t)
  const environment = { XDG_STATE_HOME: join(directory, 'state') }
  const start = async (...args: string[]) => {
    const command = new Samsa(t, directory, ['start', '--background', ...args], environment)
    await command.ended()
    return command
  }
  const commandLine = new CommandLine(t, directory, environment)
  const cli = (...args: string[]) => commandLine.run(...args)
  const started = await start('--port', '0', '--profile', 'test')
  t.match(started, {
    exitCode: 0,
    stdout:
      /^samsa is ready at localhost:\d+, its data in samsa-data\nits console is at http:\S+\nits profile is test\n$/,
  })
  const [, port] = /localhost:(\d+)/.exec(started.stdout)!
  const { stdout } = await cli('status', '--json')
  const [{ pid, isRunning, addresses }] = JSON.parse(stdout).brokers
  t.match({ isRunning, addresses }, { isRunning: true, addresses: `localhost:${port}` })
  t.teardown(() => isAlive(pid) && process.kill(pid, 'SIGKILL'))

  const bootstrap = ['--bootstrap', `localhost:${port}`]
  t.match(await cli('produce', 'orders', 'a', ...bootstrap), { exitCode: 0 })
  const again = await start('--port', port!, '--memory')
  t.match(again, { exitCode: 1, stderr: /^samsa: cannot listen on .* in use\n$/ })
  t.match(await cli('logs', port!), {
    exitCode: 0,
    stdout: /INFO: became the active controller/,
  })
  t.match(await cli('stop', '1'), { exitCode: 1, stderr: /uses port 1; found localhost/ })
  t.match(await cli('stop'), { exitCode: 0, stdout: `stopped localhost:${port}\n` })
  t.notOk(isAlive(pid))
  t.match(await cli('stop'), {
    exitCode: 1,
    stderr: 'samsa: no broker is running in the background\n',
  })

  await start('--port', '0')
  const [crashed] = JSON.parse((await cli('status', '--json')).stdout).brokers
  process.kill(crashed.pid, 'SIGKILL')
  await until(async () => /exited/.test((await cli('status')).stdout), 'the broker to be gone')
  t.match(await cli('stop'), { exitCode: 0, stdout: /had already exited/ })

  const words = [process.execPath, MAIN, 'start', '--background', '--memory', '--port', '0']
  // util-linux's `script` takes a command line, and BSD's takes words.
  const args =
    process.platform === 'linux'
      ? ['-qec', words.map((word) => `'${word}'`).join(' '), '/dev/null']
      : ['-q', '/dev/null', ...words]
  const env = { ...process.env, ...environment }
  const onTerminal = spawnSync('script', args, {
    cwd: directory,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  t.match(`${onTerminal.stdout}`, /\nTry: +.*samsa produce .*\nStop it: .*samsa stop/s)
  t.match(await cli('stop'), { exitCode: 0 })
})

t.test('bash completes commands and topics', async (t) => {
  const directory = temporaryDirectory(t)
  const seed = join(directory, 'seed.yaml')
  writeFileSync(seed, 'topics: { orders: {}, other: {}, payments: {} }')
  const args = ['start', '--memory', '--port', '0', '--profile', 'test', '--seed', seed]
  const { port } = await new Samsa(t, directory, args).ready()
  const command = `#!/bin/sh\nexec '${process.execPath}' '${MAIN}' "$@"\n`
  writeFileSync(join(directory, 'samsa'), command, { mode: 0o755 })
  const env = {
    ...process.env,
    PATH: `${directory}:${process.env.PATH}`,
    SAMSA_BOOTSTRAP: `localhost:${port}`,
  }
  const complete = (...words: string[]) => {
    // As bash does at Tab: it calls the function that is registered for the command.
    const script = `source <(samsa completion bash)
      COMP_LINE="$*"; COMP_POINT=\${#COMP_LINE}
      $(complete -p samsa | sed 's/.*-F \\([^ ]*\\).*/\\1/') samsa "\${!#}"
      printf '%s\\n' "\${COMPREPLY[@]}"`
    const bash = spawnSync('bash', ['-c', script, 'bash', 'samsa', ...words], { env })
    return `${bash.stdout}${bash.stderr}`.trimEnd().split('\n')
  }
  t.strictSame(complete('topics', 'd'), ['describe', 'delete'])
  t.strictSame(complete('topics', 'describe', 'o'), ['orders', 'other'])
})

t.test('a directory is no empty stdin', async (t) => {
  const command = ['-c', '"$@" < .', 'sh', process.execPath, MAIN, 'decode']
  t.match(spawnSync('sh', command, { encoding: 'utf8' }), {
    status: 1,
    stderr: /stdin is a directory/,
  })
})

t.test('decode accepts an argument that is too long to be a path', async (t) => {
  const clientId = Buffer.from('c'.repeat(3000)).toString('hex')
  const frame = `00000bc2 0012 0000 00000001 0bb8 ${clientId}`.replaceAll(' ', '')
  t.match(await samsa(t, temporaryDirectory(t), 'decode', frame), {
    exitCode: 0,
    stdout: /ApiVersions/,
  })
})

t.test('piped lines become records', async (t) => {
  const directory = temporaryDirectory(t)
  const broker = new Samsa(t, directory, ['start', '--memory', '--port', '0', '--profile', 'test'])
  const { port } = await broker.ready()
  const bootstrap = ['--bootstrap', `${port}`]
  const lines = Array.from({ length: 5000 }, (_, n) => `line ${n} é`)
  writeFileSync(join(directory, 'lines'), `${lines.join('\r\n')}\r\n`)
  const command = [process.execPath, MAIN, 'produce', 'orders', ...bootstrap]
  const shell = ['-c', '"$@" < lines', 'sh', ...command]
  const { stdout } = spawnSync('sh', shell, { cwd: directory, encoding: 'utf8' })
  t.match(stdout, /produced 5000 records/)
  const listing = await samsa(
    t,
    directory,
    'records',
    'orders',
    '--max',
    '9999',
    '--json',
    ...bootstrap,
  )
  const { records } = JSON.parse(listing.stdout)
  t.strictSame(
    records.map(({ value }: { value: string }) => value),
    lines,
  )
  const following = [process.execPath, MAIN, 'records', 'orders', '--follow', ...bootstrap]
  const read = spawnSync('bash', [
    '-c',
    'set -o pipefail; "$@" | head -n 2; echo $?',
    '-',
    ...following,
  ])
  t.match(`${read.stdout}`, /^PARTITION .*\n0 .*line 0 é\n0\n$/, 'it exits when the pipe closes')
  t.equal(`${read.stderr}`, '')
})

t.test('a broker exits with its parent process', async (t) => {
  const directory = temporaryDirectory(t)
  const args = [MAIN, 'start', '--memory', '--port', '0', '--exit-with-parent']
  const script = `const { spawn } = require('node:child_process')
    const broker = spawn(process.execPath, ${JSON.stringify(args)}, { stdio: 'inherit' })
    console.log('pid ' + broker.pid)`
  const parent = spawn(process.execPath, ['-e', script], { cwd: directory })
  let output = ''
  parent.stdout.on('data', (text) => {
    output += text
  })
  const pid = Number(await until(() => /pid (\d+)/.exec(output)?.[1], 'the broker'))
  t.teardown(() => isAlive(pid) && process.kill(pid, 'SIGKILL'))
  await until(() => /is ready/.test(output), 'the broker to be ready')
  parent.kill('SIGKILL')
  await once(parent, 'exit')
  await until(() => !isAlive(pid), 'the broker to exit')
})

t.test('containers get a broker address that they can reach', async (t) => {
  const directory = temporaryDirectory(t)
  const args = ['start', '--memory', '--port', '0', '--docker-port', '0', '--profile', 'test']
  const broker = new Samsa(t, directory, args)
  const { port } = await broker.ready()
  const { stdout } = await samsa(
    t,
    directory,
    'configs',
    'broker',
    '1',
    '--all',
    '--bootstrap',
    `${port}`,
  )
  t.match(
    stdout,
    /\nadvertised\.listeners +PLAINTEXT:\/\/localhost:0,DOCKER:\/\/host\.docker\.internal:0 /,
  )
})
