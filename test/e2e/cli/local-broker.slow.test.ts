import { realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { containing } from '../../support/assert-match.ts'
import { skipOnWindows } from '../../support/platform.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

function setUp(t: Teardown) {
  const home = realpathSync(temporaryDirectory(t))
  const environment = { XDG_STATE_HOME: home }
  const start = (line: string, directory = home) =>
    new Samsa(t, directory, line.split(' '), environment)
  const run = async (line: string, directory = home) => {
    const command = start(line, directory)
    await command.ended()
    return command
  }
  return { home, environment, start, run }
}

t.test('control commands find a secured local broker', async (t) => {
  const { home, environment, run } = setUp(t)
  const { port } = await (await run('start --memory --port 0 --user admin --background')).ready()
  t.teardown(() => run(`stop ${port}`))
  Object.assign(environment, { SAMSA_BOOTSTRAP: `localhost:${port}` })
  t.match(await run('health'), { exitCode: 0, stdout: /^ok: / })
  t.match(await run('journal'), { exitCode: 0, stdout: /^NUMBER/, stderr: /starts recording/ })
  for (const line of ['reset', 'journal clear']) {
    t.match(await run(line), { exitCode: 0, stderr: /^$/ }, line)
  }

  await run('user create bob -p secret')
  t.match(await run('journal'), { stdout: /AlterUserScramCredentials/, stderr: /^$/ })
  const properties = [
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=SCRAM-SHA-512',
    'sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="bob" password="secret";',
  ]
  writeFileSync(join(home, 'bob.properties'), properties.join('\n'))
  t.match(
    await run('topics --command-config bob.properties'),
    { exitCode: 0 },
    'a new user authenticates',
  )
})

t.test(
  'Ctrl-C commits and leaves the group',
  skipOnWindows('it needs a signal handler'),
  async (t) => {
    const { start, run } = setUp(t)
    const { port } = await start('start --memory --port 0 --profile test').ready()
    await run(`produce orders hello -b ${port}`)
    const consumer = start(`consume orders -g billing -b ${port}`)
    await until(() => consumer.stdout.includes('hello'), 'the record')
    await consumer.kill('SIGINT')
    t.match(consumer, { signal: 'SIGINT', stderr: /interrupted after 1 record/ })
    t.match((await run(`groups -b ${port} --lag --json`)).stdout, /"state":"Empty".*"lag":0/)
  },
)

t.test("stop prefers this directory's broker, and names another directory", async (t) => {
  const { home, run } = setUp(t)
  const other = realpathSync(temporaryDirectory(t))
  for (const directory of [other, home])
    await run('start --memory --port 0 --background', directory)
  t.match(await run('stop'), { exitCode: 0, stdout: /^stopped \S+\n$/, stderr: /^$/ })
  t.match(await run('stop'), { exitCode: 0, stderr: containing(`started in ${other}`) })
})

t.test('a closed pipe leaves the group, without committing the lost record', async (t) => {
  const { start, run } = setUp(t)
  const { port } = await start('start --memory --port 0 --profile test').ready()
  await run(`produce orders hello -b ${port}`)
  const consumer = start(`consume orders -g billing -b ${port}`)
  await until(() => consumer.stdout.includes('hello'), 'the record')
  consumer.stopReading()
  await run(`produce orders lost -b ${port}`)
  t.equal(await consumer.ended(), 0)
  t.match((await run(`groups -b ${port} --lag --json`)).stdout, /"state":"Empty".*"lag":1/)
})

t.test(
  'a broker starts and stops in a deleted directory',
  skipOnWindows('it cannot delete a working directory'),
  async (t) => {
    const { home, environment } = setUp(t)
    const shell = [
      'bash',
      '-c',
      'mkdir gone; cd gone; rmdir ../gone; exec "$0" "$@"',
      process.execPath,
    ]
    for (const line of ['start --memory --port 0 --no-console --background', 'stop']) {
      const command = new Samsa(t, home, line.split(' '), environment, shell)
      t.equal(await command.ended(), 0, command.stderr)
    }
  },
)
