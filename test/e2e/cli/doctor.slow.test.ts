import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { skipUnlessLinux } from '../../support/platform.ts'
import { freePorts } from '../../support/ports.ts'
import { run } from '../../support/run.ts'
import { MAIN, request, Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { WireClient } from '../../support/wire-client.ts'
import { CommandLine } from './command-line.ts'

const directory = temporaryDirectory(t)
const state = { XDG_STATE_HOME: directory }
const commands = new CommandLine(t, directory, state)
const doctor = async (port: number) =>
  JSON.parse((await commands.run('doctor', '--json', '-b', `localhost:${port}`)).stdout)

t.test(
  "the README's quick start leaves no failure",
  skipUnlessLinux("util-linux's script"),
  async (t) => {
    const [port] = await freePorts(1)
    await new Samsa(t, directory, ['start', '--memory', '--port', `${port}`], state).ready()
    const [, block] = /## A local Kafka\n.*?```sh\n(.*?)```/s.exec(
      readFileSync('README.md', 'utf8'),
    )!
    // `samsa console` would open a browser.
    const lines = block!
      .split('\n')
      .filter((line) => line !== '' && !line.includes('samsa console'))
    t.match(lines.at(-1), /^npx samsa doctor/)
    const env = { ...state, SAMSA_BOOTSTRAP: `localhost:${port}`, NODE: process.execPath, MAIN }
    let output = ''
    for (const line of lines) {
      // On a terminal, `records` also looks up the groups.
      const command = line.replace('npx samsa', '"$NODE" "$MAIN"')
      const { code, stdout } = await run('script', ['-qec', command, '/dev/null'], {
        cwd: directory,
        env,
      })
      t.equal(code, 0, line)
      output = stdout
    }
    t.match(output, /No problems found.*No client except the samsa command/s)
    t.notMatch(output, /fail/i)
    await commands.run('transactions', '-b', `localhost:${port}`)
    t.notMatch(JSON.stringify(await doctor(port!)), /UNKNOWN_TOPIC|__transaction_state/)
  },
)

for (const options of [[], ['--no-console']]) {
  t.test(`an advertised controller port is reported ${options}`, async (t) => {
    const [port, controller] = (await freePorts(2)) as [number, number]
    const settings = ['--set', `advertised.listeners=PLAINTEXT://localhost:${controller}`]
    const ports = ['--port', `${port}`, '--controller-port', `${controller}`]
    const broker = new Samsa(
      t,
      directory,
      ['start', '--memory', ...ports, ...settings, ...options],
      state,
    )
    await broker.ready()
    await request(controller, ApiKey.ApiVersions, 0, {})
    assertMatch(t, (await doctor(port)).problems, [
      { rule: 'unreachable-broker', cause: /port of a controller listener/ },
    ])
    t.match(
      broker.stderr,
      new RegExp(`advertises port ${controller}, which belongs to a controller`),
    )
  })
}

t.test('only the clients that need a broker are reported on the controller port', async (t) => {
  const [port, controller] = (await freePorts(2)) as [number, number]
  const ports = ['--port', `${port}`, '--controller-port', `${controller}`]
  await new Samsa(t, directory, ['start', '--memory', ...ports], state).ready()
  const send = async (clientId: string, to: number, apiKey: number, body = {}): Promise<void> => {
    const client = new WireClient('127.0.0.1', to)
    t.teardown(() => client.close())
    await client.send(ApiKey.ApiVersions, 0, {}, { clientId })
    await client.send(apiKey, 1, body, { clientId })
  }
  await send('admin', controller, ApiKey.DescribeCluster, { endpointType: 2 })
  await send('7', controller, ApiKey.BrokerHeartbeat, { brokerId: 7 })
  await send('samsa', controller, ApiKey.ApiVersions)
  await send('shop', controller, ApiKey.Metadata, { topics: [] })
  const { problems, hints } = await doctor(port)
  const text = new RegExp(`port ${controller} .* advertise localhost:${port}`)
  assertMatch(t, problems, [{ id: 'controller-listener:client:shop', findings: [{ text }] }])
  t.notMatch(JSON.stringify(hints), /Usual causes/)
  await send('shop', port, ApiKey.Metadata, { topics: [] })
  t.strictSame((await doctor(port)).problems, [])
  // Without ApiVersions, the broker closes the connection before it has a client id.
  await t.rejects(request(controller, ApiKey.Metadata, 1, { topics: [] }))
  assertMatch(t, (await doctor(port)).problems, [{ id: 'controller-listener:client:at 127.0.0.1' }])
})
