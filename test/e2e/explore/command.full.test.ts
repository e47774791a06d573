// @weight 2
// @timeout 600

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { isAlive } from '../../../src/env/process/processes.ts'
import { SERVICES } from '../../support/explore-cases.ts'
import { Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const node = process.execPath
const needsLinux = { skip: process.platform !== 'linux' && 'uses sh and setsid' }

t.test('usage errors exit with 2', async (t) => {
  for (const [args, message] of [
    [[], /missing required argument/],
    [['--budget', 'soon', '--', node], /--budget soon: expected a duration/],
    [['--seed', 'missing.yaml', '--', node], /missing.yaml: no such file/],
    [['--skip', 'kill,explode', '--', node], /Unknown disturbance 'explode'/],
    [['--replay', 'explode', '--', node], /Invalid disturbance 'explode'/],
    [['--replay', 'kill-after:Produce::1', '--', node], /no service is specified/],
  ] as const) {
    t.match(await samsa(t, SERVICES, 'explore', ...args), { exitCode: 2, stderr: message })
  }
})

t.test('an unusable undisturbed run exits with 2', async (t) => {
  const script = `const { env } = process
    console.log(env.KAFKA_BOOTSTRAP_SERVERS, env.SAMSA_CONTROL_URL, '\\x07')
    console.log(JSON.stringify([env.SAMSA_RUN_DIR, ...fs.readdirSync(env.SAMSA_RUN_DIR)]))`
  const unused = await samsa(t, SERVICES, 'explore', '--json', '--', node, '-e', script)
  const { outcome, failure } = JSON.parse(unused.stdout)
  t.same([unused.exitCode, outcome], [2, 'broken'])
  t.match(failure, { likelyCause: /did not connect/, testOutput: /^127.0.0.1:\d+ http:/ })
  const [directory, ...files] = JSON.parse(failure.testOutput.split('\n')[1])
  t.same([existsSync(directory), files], [false, []], 'the directory was empty and is deleted')

  const failing = await samsa(
    t,
    SERVICES,
    'explore',
    '--',
    node,
    '-e',
    `${script}; process.exit(3)`,
  )
  t.match(failing, { exitCode: 2, stdout: /test ended \(exit code 3\)[\s\S]*\\x07/ })
  t.match(await samsa(t, SERVICES, 'explore', '--', 'no-such-program'), { exitCode: 2 })
})

t.test('a search that tried no disturbance exits with 2', async (t) => {
  const run = ['--run', `"${node}" kafkajs.mjs tombstone correct`, '--budget', '1ms']
  const produced = `fetch(process.env.SAMSA_CONTROL_URL + '/topics/orders/records', {
    method: 'POST', headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ records: [1, 2, 3, 4, 5, 6].map((n) => ({ value: { id: 'o' + n } })) }),
  }).then(() => fetch(process.env.SAMSA_CONTROL_URL + '/wait/messages', {
    method: 'POST', headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ topic: 'results', count: 6, timeoutMs: 25000 }),
  }))`
  t.match(await samsa(t, SERVICES, 'explore', ...run, '--', node, '-e', produced), {
    exitCode: 2,
    stderr: /^ +1 passed .* undisturbed$/m,
    stdout: /No disturbance was tried.\s+Increase the budget/,
  })
})

/** Starts an exploration whose commands hang, ignore SIGTERM and leave an orphan, as a daemon does. */
async function startHanging(t: Test, start: string, ...options: string[]) {
  const directory = temporaryDirectory(t)
  const script = `trap '' TERM; (${start} sleep 600 & echo $! $$ >> pids); sleep 600`
  const args = ['explore', ...options, '--run', script, '--', 'sh', '-c', script]
  const command = new Samsa(t, directory, args, { TMPDIR: directory })
  const pids = await until(() => {
    const text = readFileSync(join(directory, 'pids'), { encoding: 'utf8', flag: 'a+' })
    const found = text.match(/\d+/g)?.map(Number)
    return found?.length === 4 ? found : undefined
  }, 'the processes to start')
  return { command, survivors: () => pids.filter(isAlive) }
}

t.test('a hung trial times out, and no process survives', needsLinux, async (t) => {
  const { command, survivors } = await startHanging(t, 'setsid', '--timeout', '2s')
  t.equal(await command.ended(), 2)
  t.match(command.stdout, /test timed out/)
  t.same(survivors(), [])
})

t.test('no process survives Ctrl-C', needsLinux, async (t) => {
  const { command, survivors } = await startHanging(t, 'setsid')
  await command.kill('SIGINT')
  t.equal(command.signal, 'SIGINT')
  t.match(command.stdout, /Interrupted/)
  t.same(survivors(), [])
})

t.test('no process survives SIGKILL', needsLinux, async (t) => {
  const { command, survivors } = await startHanging(t, '')
  await command.kill('SIGKILL')
  await t.resolves(until(() => survivors().length === 0, 'the watchdogs'))
})
