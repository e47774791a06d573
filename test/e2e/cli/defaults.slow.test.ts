import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { MetadataResponse } from '../../../src/protocol/schema/metadata.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { skipUnlessLinux } from '../../support/platform.ts'
import { request, Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const metadata = async (port: number, host?: string) =>
  (await request(port, ApiKey.Metadata, 4, { topics: null }, host)) as MetadataResponse

for (const more of [[], ['--control-port', '0']]) {
  t.test(
    `--host 0.0.0.0 advertises each connection's address ${more}`,
    skipUnlessLinux('needs 127.0.0.2'),
    async (t) => {
      const args = ['--memory', '--port', '0', '--host', '0.0.0.0', ...more]
      const broker = new Samsa(t, temporaryDirectory(t), args)
      const { host, port } = await broker.ready()
      t.equal(host, 'localhost')
      for (const address of ['127.0.0.1', '127.0.0.2']) {
        const [advertised] = (await metadata(port, address)).brokers
        t.strictSame([advertised!.host, advertised!.port], [address, port])
      }
      t.match(broker.stderr, /--host 0.0.0.0: authentication is disabled/)
      const consolePort = /console is at http:..127.0.0.1:(\d+)/.exec(broker.stdout)![1]
      await t.rejects(fetch(`http://127.0.0.2:${consolePort}/`))
    },
  )

  t.test(`KAFKA_CREATE_TOPICS creates a topic, and never changes it ${more}`, async (t) => {
    const directory = temporaryDirectory(t)
    const args = ['--container', '--no-console', '--data-dir', 'data', '--port', '0', ...more]
    for (const [KAFKA_CREATE_TOPICS, warning] of [
      ['Topic1:2:3', /one replica instead of 3 for topic Topic1/],
      ['Topic1:2:1:compact', /cleanup.policy delete instead of compact.*unchanged/],
      ['Topic1:5:1', /partition count 2 instead of 5.*unchanged/],
    ] as const) {
      const broker = new Samsa(t, directory, args, { KAFKA_CREATE_TOPICS })
      const { port } = await broker.ready()
      t.equal((await metadata(port)).topics[0]!.partitions.length, 2)
      const produce = ['produce', 'Topic1', 'no key', '--bootstrap', `127.0.0.1:${port}`]
      t.equal((await samsa(t, directory, ...produce)).exitCode, 0)
      await broker.kill('SIGTERM')
      t.match(broker.stderr, warning)
    }
  })
}

t.test('the report does not call a topic unread if it was not observed', async (t) => {
  const directory = temporaryDirectory(t)
  const broker = new Samsa(t, directory, ['--memory', '--port', '0'])
  const bootstrap = ['--bootstrap', `127.0.0.1:${(await broker.ready()).port}`]
  const reportAfter = async (topic: string) => {
    await samsa(t, directory, 'produce', topic, 'a', ...bootstrap)
    return (await fetch(`${/http:[^c]+/.exec(broker.stdout)}report`)).text()
  }
  t.notMatch(await reportAfter('before'), /before: 1 record/)
  t.match(await reportAfter('after'), /after: 1 record/)
})

t.test("DescribeConfigs shows the values of samsa's own settings", async (t) => {
  const broker = new Samsa(t, temporaryDirectory(t), [
    '--memory',
    '--port',
    '0',
    '--profile',
    'fast',
  ])
  const resources = [
    { resourceType: 4, resourceName: '1', configurationKeys: ['samsa.fetch.idle.wait.ms'] },
  ]
  const { results } = await request((await broker.ready()).port, ApiKey.DescribeConfigs, 1, {
    resources,
  })
  assertMatch(t, results, [{ configs: [{ value: '25', isSensitive: false }] }])
})
