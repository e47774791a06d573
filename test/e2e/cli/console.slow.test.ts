import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { t } from '#tap'
import { isAlive } from '../../../src/env/process/processes.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const CONSOLE = /^its console is at (http:\/\/127\.0\.0\.1:\d+)\/console\/$/m

const consoleOf = (samsa: Samsa) => until(() => CONSOLE.exec(samsa.stdout)?.[1], 'its console')

// biome-ignore lint/suspicious/noExplicitAny: its shape is what the API describes
async function request(url: string, method = 'GET', body?: object): Promise<any> {
  const headers = { 'content-type': 'application/json' }
  const init = body === undefined ? {} : { headers, body: JSON.stringify(body) }
  const response = await fetch(url, { method, ...init })
  if (!response.ok) throw new Error(`${method} ${url}: ${response.status} ${await response.text()}`)
  return response.json()
}

t.test('the console shows and controls a running broker', async (t) => {
  const directory = temporaryDirectory(t)
  const seed = { topics: { orders: { partitions: 2, records: [{ value: 'seeded' }] } } }
  writeFileSync(join(directory, 'seed.json'), JSON.stringify(seed))
  const samsa = new Samsa(t, directory, ['--memory', '--port', '0', '--seed', 'seed.json'])
  const { port } = await samsa.ready()
  const url = await consoleOf(samsa)
  const kafka = new Kafka({ brokers: [`localhost:${port}`], logLevel: logLevel.NOTHING })
  const producer = kafka.producer()
  const consumer = kafka.consumer({ groupId: 'readers' })
  t.teardown(() => Promise.all([producer.disconnect(), consumer.disconnect()]))
  await producer.connect()
  await consumer.connect()
  await consumer.subscribe({ topic: 'orders', fromBeginning: true })
  const read: string[] = []
  await consumer.run({
    eachMessage: async ({ message }) => {
      read.push(`${message.value}`)
    },
  })
  const send = (value: string) => producer.send({ topic: 'orders', messages: [{ value }] })
  await send('before')
  await until(() => read.includes('before'), 'the first record')

  assertMatch(t, await request(`${url}/console/api/about`), {
    kafka: `127.0.0.1:${port}`,
    has: ['controls', 'logFiles'],
  })
  t.strictSame((await request(`${url}/journal`)).entries, [], 'recording starts on first use')
  await send('seen')
  await until(() => read.includes('seen'), 'the second record')
  const { entries } = await request(`${url}/journal?api=Produce`)
  t.equal(entries.length, 1)

  await request(`${url}/faults`, 'POST', {
    kind: 'error',
    api: 'Produce',
    error: 'NOT_LEADER_OR_FOLLOWER',
    times: 1,
  })
  await send('again')
  const affected = await request(`${url}/journal?api=Produce&error=NOT_LEADER_OR_FOLLOWER`)
  t.equal(affected.entries.length, 1, 'the fault fired')
  await request(`${url}/restart`, 'POST')
  await send('restarted')
  await until(() => read.includes('restarted'), 'a record after the restart')
  await request(`${url}/reset`, 'POST')
  const { topics } = await request(`${url}/topics`)
  t.strictSame(
    topics,
    [{ name: 'orders', partitionCount: 2, messageCount: 1 }],
    'reset to the seed',
  )
  // Disconnect first, because clients retry a stopped broker for a long time.
  await Promise.all([producer.disconnect(), consumer.disconnect()])
  t.equal(await samsa.kill('SIGTERM'), 143)
})

t.test('samsa console finds the console of a broker by its client port', async (t) => {
  const directory = temporaryDirectory(t)
  const environment = { XDG_STATE_HOME: join(directory, 'state'), DISPLAY: '', WAYLAND_DISPLAY: '' }
  const cli = async (...args: string[]) => {
    const command = new Samsa(t, directory, args, environment)
    await command.ended()
    return command
  }
  const started = await cli('start', '--background', '--memory', '--port', '0', '--user', 'a:b')
  const [, port] = /ready at \S+:(\d+),/.exec(started.stdout)!
  const states = readdirSync(join(directory, 'state/samsa'))
    .map((name) => join(directory, 'state/samsa', name, 'state.json'))
    .filter(existsSync)
  const { pid } = JSON.parse(readFileSync(states[0]!, 'utf8'))
  t.teardown(() => isAlive(pid) && process.kill(pid, 'SIGKILL'))
  t.equal(statSync(states[0]!).mode & 0o777, 0o600, 'others cannot read the token')
  t.notMatch((await cli('status', '--json')).stdout, /token=/)
  const [, url] = /^its console is at (\S+\?token=\S+)$/m.exec(started.stdout)!
  const found = await cli('console', '--bootstrap', `localhost:${port}`)
  t.equal(found.stdout, `${url}\n`)
  t.equal((await fetch(url!)).status, 200)
  t.match(await cli('stop'), { exitCode: 0 })
  const gone = await cli('console', '--bootstrap', `localhost:${port}`)
  t.match(gone, { exitCode: 1, stderr: /^samsa: no samsa broker with a console found at/ })
  const without = new Samsa(t, directory, ['--memory', '--port', '0', '--no-console'])
  await without.ready()
  t.match(
    without.stdout,
    /^samsa is ready at localhost:\d+, its data in memory\nits profile is fast\n$/,
  )
  const controlled = new Samsa(t, directory, [
    ...['--memory', '--port', '0', '--no-console', '--control-port', '0'],
  ])
  await controlled.ready()
  // The output is complete once the process has exited.
  await controlled.kill('SIGTERM')
  t.match(
    controlled.stdout,
    /^samsa is ready at .+\nits control API is at http:\S+\nits profile is fast\n$/,
  )
})
