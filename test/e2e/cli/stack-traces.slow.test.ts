import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { containing } from '../../support/assert-match.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

/** Starts the packaged command in a process where `process.memoryUsage()` throws. */
async function startFaultyBroker(t: Test): Promise<Samsa> {
  const directory = temporaryDirectory(t)
  const preload = join(directory, 'preload.cjs')
  writeFileSync(preload, "process.memoryUsage = () => { throw new Error('injected') }")
  const args = ['--memory', '--port', '0', '--control-port', '0']
  const broker = new Samsa(t, directory, args, {}, [process.execPath, '-r', preload])
  await broker.ready()
  return broker
}

/** Returns the source line that the first TypeScript frame of a stack trace points to. */
function firstSourceLine(stack: string): string {
  const [, file, line] = /at (?:.* \()?(.+\.ts):(\d+):\d+/.exec(stack) ?? []
  if (file === undefined) throw new Error(`No TypeScript frame in: ${stack}`)
  return readFileSync(file, 'utf8').split('\n')[Number(line) - 1]!
}

const skip = process.platform === 'win32' && 'Windows has no SIGQUIT'
t.test('the stack of an uncaught error points to the source', { skip }, async (t) => {
  const broker = await startFaultyBroker(t)
  t.equal(await broker.kill('SIGQUIT'), 1)
  t.match(firstSourceLine(broker.stderr), containing('process.memoryUsage()'))
})

t.test('the stack of a logged error points to the source', async (t) => {
  const broker = await startFaultyBroker(t)
  const url = await until(() => /control API is at (\S+)/.exec(broker.stdout)?.[1], 'the URL')
  t.equal((await fetch(`${url}/metrics`)).status, 500)
  await until(() => /injected.*\n/.test(broker.stderr), 'the error to be logged')
  const { err } = broker.logged.find((entry) => 'err' in entry) as { err: { stack: string } }
  t.match(firstSourceLine(err.stack), containing('process.memoryUsage()'))
  t.notMatch(err.stack, /command-\w+\.js/)
})
