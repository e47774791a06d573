import { get, type IncomingMessage } from 'node:http'
import { t } from '#tap'
import { containing } from '../../support/assert-match.ts'
import { skipUnlessLinux } from '../../support/platform.ts'
import { Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const REGISTRY = /^its schema registry is at (http:\/\/127\.0\.0\.1:\d+)$/m

t.test('a schema registry runs with the broker, also while the console is in use', async (t) => {
  const directory = temporaryDirectory(t)
  const broker = new Samsa(t, directory, ['--memory', '--port', '0', '--schema-registry=0'])
  await broker.ready()
  const url = await until(() => REGISTRY.exec(broker.stdout)?.[1], 'its schema registry')
  t.strictSame(await (await fetch(url)).json(), {})
  const [, console] = /its console is at (\S+)\/console/.exec(broker.stdout)!
  t.equal((await fetch(`${console}/health`)).status, 200)
  t.strictSame(await (await fetch(url)).json(), {})
  const { port } = new URL(url)
  const second = await samsa(t, directory, '--memory', '--port', '0', '--schema-registry', port)
  t.match(second.stderr, containing(`cannot start the schema registry: port ${port} is in use`))
  t.equal(second.exitCode, 1)
  t.equal(await broker.kill('SIGTERM'), 143)
})

t.test(
  'containers that reach the broker reach its schema registry',
  skipUnlessLinux('127.0.0.2 stands for another interface, and macOS does not configure it'),
  async (t) => {
    const args = ['--memory', '--port', '0', '--docker-port', '0', '--schema-registry=0']
    const broker = new Samsa(t, temporaryDirectory(t), args)
    await broker.ready()
    const everywhere = /^its schema registry is at http:\/\/localhost:(\d+)$/m
    const port = await until(() => everywhere.exec(broker.stdout)?.[1], 'its schema registry')
    const headers = { host: `host.docker.internal:${port}` }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get({ host: '127.0.0.2', port, path: '/subjects', headers }, resolve).on('error', reject)
    })
    response.resume()
    t.equal(response.statusCode, 200)
  },
)
