import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import t, { type Test } from 'tap'
import { diagnosisLines } from '../../../../src/cli/commands/doctor/lines.js'
import { publishState } from '../../../../src/cli/discovery/broker-record.js'
import { createStateDirectory } from '../../../../src/cli/discovery/state-directory.js'
import type { Environment } from '../../../../src/cli/parsing/environment.js'
import { runCommand } from '../../../../src/cli/run.js'
import { NodeDisk } from '../../../../src/env/disk/node-disk.js'
import { startBroker } from '../../../../src/index.js'
import { assertMatch } from '../../../support/assert-match.js'
import { temporaryDirectory } from '../../../support/teardown.js'

function commandLine(t: Test) {
  const directory = temporaryDirectory(t)
  const environment = { XDG_STATE_HOME: directory, TMPDIR: directory }
  const exitCodes: number[] = []
  const streams = {
    write: async () => {},
    notify: () => {},
    setExitCode: (code: number) => void exitCodes.push(code),
  }
  const run = async ([name, ...args]: string[], variables = {}) => {
    const lines = await runCommand(
      name!,
      [...args, '--json'],
      { ...environment, ...variables },
      () => {},
      streams,
    )
    return JSON.parse(lines[0]!)
  }
  return { environment, exitCodes, run }
}

/** Starts an HTTP server that is not a console, and returns its address. */
async function otherServer(t: Test, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  await once(server, 'listening')
  t.teardown(() => server.close().closeAllConnections())
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}

/** Writes a broker's record, which counts as running until the result is disposed. */
async function publishRecord(
  addresses: string,
  consoleUrl: string,
  environment: Environment,
): Promise<Disposable> {
  const disk = new NodeDisk()
  const directory = createStateDirectory(disk, new URL(consoleUrl).port, environment)
  const none = { directories: null, controlUrl: null, schemaRegistryUrl: null, logins: null }
  publishState(directory, {
    isBackground: false,
    pid: process.pid,
    startedMs: 0,
    addresses,
    consoleUrl,
    ...none,
  })
  const lock = await disk.lock(directory)
  return { [Symbol.dispose]: () => lock.release() }
}

t.test("doctor uses admin requests if the recorded console is a crashed broker's", async (t) => {
  const { environment, exitCodes, run } = commandLine(t)
  await using broker = await startBroker()
  const doctor = ['doctor', '-b', broker.bootstrapServers]
  const listeners: RequestListener[] = [
    ({ socket }) => socket.destroy(),
    (_, response) => response.writeHead(404).end('{"error":{"message":"no such route"}}'),
    (_, response) => response.end('another service'),
  ]
  for (const listener of listeners) {
    const record = await publishRecord(
      broker.bootstrapServers,
      `http://${await otherServer(t, listener)}/console/`,
      environment,
    )
    t.equal((await run(doctor)).source, 'admin')
    record[Symbol.dispose]()
    await t.rejects(
      run(['health', '-b', broker.bootstrapServers]),
      /no local samsa broker with a console/,
    )
  }
  using _record = await publishRecord(broker.bootstrapServers, broker.consoleUrl!, environment)
  assertMatch(t, await run(doctor), { source: 'broker', problems: [] })
  t.strictSame(exitCodes, [])
})

t.test('--bootstrap overrides SAMSA_CONTROL_URL', async (t) => {
  const { environment, run } = commandLine(t)
  await using named = await startBroker({ controlPort: 0 })
  await using other = await startBroker({ controlPort: 0 })
  const variables = { SAMSA_CONTROL_URL: other.controlUrl }
  const bootstrap = ['-b', named.bootstrapServers]
  t.equal((await run(['doctor'], variables)).source, 'broker')
  t.equal((await run(['doctor', ...bootstrap], variables)).source, 'admin')
  using _record = await publishRecord(named.bootstrapServers, named.consoleUrl!, environment)
  t.equal((await run(['health'], variables)).clusterId, other.clusterId)
  t.equal((await run(['health', ...bootstrap], variables)).clusterId, named.clusterId)
  t.equal((await run(['console', ...bootstrap], variables)).url, named.consoleUrl)
})

t.test('doctor explains why a console returns no diagnosis', async (t) => {
  const { run } = commandLine(t)
  await using broker = await startBroker({ controlPort: 0, controlToken: 'secret' })
  const doctor = ['doctor', '--control', broker.controlUrl!]
  await t.rejects(run(doctor), /requires a token/)
  t.equal((await run([...doctor, '--control-token', 'secret'])).source, 'broker')
  t.equal((await run(doctor, { SAMSA_CONTROL_TOKEN: 'secret' })).source, 'broker')
  const failing = await otherServer(t, (_, response) =>
    response.writeHead(503).end('{"error":{"message":"stopped"}}'),
  )
  await t.rejects(run(['doctor', '--control', `http://${failing}`]), /failed: stopped$/)
})

t.test('doctor exits with 1 for a problem, and lists at most 20 notes', async (t) => {
  const { exitCodes, run } = commandLine(t)
  const problem = {
    title: 'T',
    rule: 'r',
    kind: 'Group',
    name: 'g',
    remedy: 'R',
    findings: [{ text: 'E' }],
  }
  const report = {
    problems: [problem],
    notes: Array(21).fill(problem),
    recentFailures: [],
    limitations: [],
  }
  const address = await otherServer(t, (_, response) => response.end(JSON.stringify(report)))
  const lines = diagnosisLines(await run(['doctor', '--control', `http://${address}`]))
  t.strictSame(exitCodes, [1])
  t.equal(lines[0], '1 problem found')
  t.equal(lines.filter((line) => line.trim() === 'R').length, 20)
  t.equal(lines.at(-1), '  and 1 more; --json lists all')
})
