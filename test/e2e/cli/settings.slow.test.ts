import { writeFileSync } from 'node:fs'
import { type Test, t } from '#tap'
import { parseAddress } from '../../../src/env/net/address-text.ts'
import { type RunningCluster, startBroker, startCluster } from '../../../src/index.ts'
import { runCommand } from '../../../src/tools/cli/run.ts'
import { loadConsole } from '../../../src/tools/console/load-console.ts'
import { EmbeddedBroker } from '../../../src/tools/embedded/embedded-broker.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { skipOnWindows } from '../../support/platform.ts'
import { request } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

function captureWarnings(t: Test): string[] {
  const warnings: string[] = []
  const { emitWarning } = process
  process.emitWarning = (warning) => void warnings.push(String(warning))
  t.teardown(() => {
    process.emitWarning = emitWarning
  })
  return warnings
}

const METADATA = 3
const CLASSES = [
  'create.topic.policy.class.name',
  'alter.config.policy.class.name',
  'sasl.server.callback.handler.class',
  'listener.name.outside.oauthbearer.sasl.oauthbearer.jwt.validator.class',
  'listener.name.plaintext.principal.builder.class',
]

for (const start of [startBroker, startCluster]) {
  t.test(`${start.name} warns once about ineffective settings without a logger`, async (t) => {
    const warnings = captureWarnings(t)
    await (
      await start({ tls: true, users: { alice: 'secret' }, controlPort: 0, controlToken: 'sesame' })
    ).close()
    t.strictSame(warnings, [])
    const config = {
      ...Object.fromEntries(CLASSES.map((name) => [name, 'com.example.Custom'])),
      'num.io.threads': '3',
      'listener.name.plaintext.num.partitions': '3',
      'listener.name.plaintext.max.connections': '100',
    }
    await (await start({ config })).close()
    t.strictSame(warnings.splice(0), [
      'samsa does not act on: num.io.threads, listener.name.plaintext.num.partitions',
      `samsa cannot load Java classes, so these settings are not enforced: ${CLASSES.join(', ')}`,
    ])
    await (await start({ users: { alice: 'secret' }, controlPort: 0 })).close()
    t.strictSame(warnings, [])
    await t.rejects<unknown>(
      start({ controlToken: 'sesame', consolePort: false }),
      /or controlPort/,
    )
  })
}

t.test('a cluster warns about settings that it overrides', async (t) => {
  const warnings = captureWarnings(t)
  await (
    await startCluster({
      brokers: 1,
      config: { 'listener.security.protocol.map': 'CONTROLLER:SSL' },
    })
  ).close()
  assertMatch(t, warnings, [/assigns to each node: listener.security.protocol.map$/])
})

t.test(
  'dynamic configs use the static providers and cannot widen their allowlists',
  skipOnWindows('the colon of a drive letter ends the path of a config variable'),
  async (t) => {
    const warnings = captureWarnings(t)
    const [allowed, other] = [temporaryDirectory(t), temporaryDirectory(t)]
    for (const directory of [allowed, other]) writeFileSync(`${directory}/key`, 'secret')
    const allowlist = 'config.providers.d.param.allowed.paths'
    const broker = await EmbeddedBroker.start(
      {
        config: {
          'config.providers': 'd',
          'config.providers.d.class':
            'org.apache.kafka.common.config.provider.DirectoryConfigProvider',
          [allowlist]: allowed,
        },
      },
      loadConsole,
    )
    t.teardown(() => broker.close())
    const name = 'listener.name.plaintext.ssl.key.password'
    const set = (...pairs: string[]) =>
      runCommand(
        'configs',
        ['set', 'broker', '1', ...pairs, '--bootstrap', broker.bootstrapServers],
        {},
        () => {},
      )
    const { config } = broker.parts.running.services
    await set(`${name}=\${d:${allowed}:key}`)
    t.equal(config.current.originals.get(name), 'secret')
    t.equal(config.ofBroker.get(name), `\${d:${allowed}:key}`)
    await set(`${name}=\${d:${other}:key}`, `${allowlist}=${other}`)
    t.equal(config.current.originals.get(name), `\${d:${other}:key}`)
    assertMatch(t, warnings, [
      /not in allowed.paths/,
      /must be defined in the static configuration/,
    ])
  },
)

/** Metadata responses omit fenced brokers. */
async function isSecondFenced(cluster: RunningCluster): Promise<boolean> {
  const { brokers } = await request(parseAddress(cluster.brokers[0]!.address).port, METADATA, 1, {
    topics: [],
  })
  return (brokers as unknown[]).length === 1
}

for (const isEnabled of [true, false]) {
  t.test(`controlled.shutdown.enable=${isEnabled}`, async (t) => {
    const config = {
      'controlled.shutdown.enable': `${isEnabled}`,
      'broker.session.timeout.ms': '3600000',
    }
    const cluster = await startCluster({ brokers: 2, config })
    t.teardown(() => cluster.close())
    await cluster.brokers[1]!.stop()
    t.equal(await isSecondFenced(cluster), isEnabled, 'fenced before its session expires')
  })
}

t.test('brokers restart after an uncontrolled shutdown', async (t) => {
  const config = { 'controlled.shutdown.enable': 'false' }
  const cluster = await startCluster({ brokers: 2, config })
  t.teardown(() => cluster.close())
  await cluster.brokers[1]!.stop()
  await until(() => isSecondFenced(cluster), 'the session to expire')
  await t.resolves(cluster.brokers[1]!.start())
  const broker = await startBroker({ config })
  t.teardown(() => broker.close())
  await t.resolves(broker.restart())
})
