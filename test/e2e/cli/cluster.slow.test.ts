import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { containing } from '../../support/assert-match.ts'
import { childProcesses } from '../../support/child-processes.ts'
import { request, Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { CommandLine } from './command-line.ts'

const TOPIC = 'orders'

t.test(
  'samsa start --brokers 3 starts a cluster whose brokers can be stopped individually',
  async (t) => {
    const directory = temporaryDirectory(t)
    const args = [
      'start',
      '--brokers',
      '3',
      '--port',
      '0',
      '--control-port',
      '0',
      '--profile',
      'test',
    ]
    const cluster = new Samsa(t, directory, args)
    await cluster.ready()
    const control = await until(() => /control API is at (\S+)/.exec(cluster.stdout)?.[1])
    const commandLine = new CommandLine(t, directory)
    const run = async (...words: string[]): Promise<string> => {
      const { exitCode, stdout, stderr } = await commandLine.run(...words, '--control', control)
      t.equal(exitCode, 0, `${words.join(' ')} ${stderr}`)
      return stdout
    }
    await run('topics', 'create', TOPIC)
    await run('produce', TOPIC, 'before')
    const leader = JSON.parse(await run('wait', 'leader', TOPIC, '--json')).nodeId
    t.match(await run('cluster', 'stop', `${leader}`), /stopped/)
    t.not(
      JSON.parse(await run('wait', 'leader', TOPIC, '--not', `${leader}`, '--json')).nodeId,
      leader,
    )
    await run('produce', TOPIC, 'after')
    await run('cluster', 'start', `${leader}`)
    await run('wait', 'in-sync')
    t.match(await run('records', TOPIC), /before.*after/s)
    t.equal(await cluster.kill('SIGTERM'), 143)
  },
)

t.test('with --processes, each broker is a process and the data layout is the same', async (t) => {
  const directory = temporaryDirectory(t)
  const together = ['start', '--brokers', '2', '--port', '0', '--profile', 'test']
  const separate = [...together, '--processes']
  const commandLine = new CommandLine(t, directory)
  const run = async ({ port }: { readonly port: number }, ...words: string[]): Promise<string> => {
    const ended = await commandLine.run(...words, '--bootstrap', `localhost:${port}`)
    t.equal(ended.exitCode, 0, `${words.join(' ')} ${ended.stderr}`)
    return ended.stdout
  }
  const first = new Samsa(t, directory, separate)
  const address = await first.ready()
  t.equal(childProcesses(first.pid).length, 2)
  t.match(await request(address.port, ApiKey.Metadata, 1, { topics: [] }), {
    brokers: { length: 2 },
  })
  await run(address, 'topics', 'create', TOPIC, '--partitions', '2')
  const partitions = JSON.parse(await run(address, 'topics', 'describe', TOPIC, '--json'))
  t.match(JSON.stringify(partitions), /"leader\w*":0.*"leader\w*":1|"leader\w*":1.*"leader\w*":0/)
  await run(address, 'produce', TOPIC, 'separately')
  t.equal(await first.kill('SIGTERM'), 143)
  const nodes = new Set(first.logged.map(({ node }) => node))
  for (const id of [0, 1, 3000]) t.ok(nodes.has(id), `the log has lines from node ${id}`)

  const second = new Samsa(t, directory, together)
  t.match(await run(await second.ready(), 'records', TOPIC), /separately/)
  t.equal(await second.kill('SIGTERM'), 143)

  const third = new Samsa(t, directory, separate)
  t.match(await run(await third.ready(), 'records', TOPIC), /separately/)
  process.kill(childProcesses(third.pid)[1]!, 'SIGKILL')
  t.equal(await third.ended(), 1, 'the cluster exits when a broker dies')
  t.ok(
    third.logged.find(
      ({ node, msg }) => node !== undefined && msg === 'Broker process exited unexpectedly',
    ),
  )
})

t.test('with --processes, a broker that fails to start stops the others', async (t) => {
  const directory = temporaryDirectory(t)
  const taken = new Samsa(t, directory, ['start', '--memory', '--port', '0'])
  const { port } = await taken.ready()
  const args = ['start', '--brokers', '1', '--processes', '--memory', '--port', `${port}`]
  const failed = new Samsa(t, directory, args)
  t.equal(await failed.ended(), 1)
  t.match(failed.stderr, containing(`samsa: cannot listen on localhost:${port}`))
  t.match(failed.stderr, /samsa: broker 0 failed to start/)
})

t.test('with --processes, the addresses of test brokers are the advertised ones', async (t) => {
  const args = 'start --brokers 1 --processes --memory --port 0 --as-version 3.9'.split(' ')
  const cluster = new Samsa(t, temporaryDirectory(t), args)
  await cluster.ready()
  t.match(cluster.stdout, /^samsa is ready at localhost:/)
})
