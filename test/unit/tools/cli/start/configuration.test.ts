import { t } from '#tap'
import { BrokerConfig } from '../../../../../src/metadata/config/broker-config.ts'
import type { NodeConfiguration } from '../../../../../src/node/node-properties.ts'
import { buildConfiguration } from '../../../../../src/tools/cli/start/options/configuration.ts'
import { containing } from '../../../../support/assert-match.ts'
import { parseStart } from './start-arguments.ts'

/** Builds the configuration from a properties file with this content. */
function fromFile(content: string | Buffer, ...more: string[]): NodeConfiguration {
  const { disk, args } = parseStart('--config', '/server.properties', ...more)
  disk.writeFile('/server.properties', Buffer.from(content))
  return buildConfiguration(args, disk, disk, {})
}

/** Validates the properties and returns their listeners and voters. */
const listenersOf = (properties: ReadonlyMap<string, string>) => {
  const config = new BrokerConfig(properties)
  return {
    clients: config.brokerListeners.map(({ name, port }) => `${name}:${port}`),
    controller: config.controllerListeners.map(({ name, port }) => `${name}:${port}`),
    voters: config.quorumVoters.map(({ id, port }) => `${id}:${port}`),
  }
}

t.test('the remaining settings are derived from the client listeners', (t) => {
  const set = (...settings: string[]) => {
    const { disk, args } = parseStart('--memory', ...settings.flatMap((each) => ['--set', each]))
    return listenersOf(buildConfiguration(args, disk, disk, {}).properties)
  }
  t.strictSame(set('listeners=PLAINTEXT://localhost:1234', 'node.id=7'), {
    clients: ['PLAINTEXT:1234'],
    controller: ['CONTROLLER:9093'],
    voters: ['7:9093'],
  })
  const taken = 'listeners=A://localhost:9093,B://localhost:9094'
  t.strictSame(set(taken, 'listener.security.protocol.map=A:PLAINTEXT,B:PLAINTEXT'), {
    clients: ['A:9093', 'B:9094'],
    controller: ['CONTROLLER:9095'],
    voters: ['1:9095'],
  })
  t.strictSame(set('controller.listener.names=QUORUM'), {
    clients: ['PLAINTEXT:9092'],
    controller: ['QUORUM:9093'],
    voters: ['1:9093'],
  })
  t.end()
})

t.test('a single-node configuration file needs only process.roles', (t) => {
  const roles = 'process.roles=broker,controller'
  const { properties } = fromFile(`${roles}\nbroker.id=3\noffsets.topic.replication.factor=3`)
  t.strictSame(listenersOf(properties), {
    clients: ['PLAINTEXT:9092'],
    controller: ['CONTROLLER:9093'],
    voters: ['3:9093'],
  })
  const config = new BrokerConfig(properties)
  t.equal(config.get('offsets.topic.replication.factor'), 3, 'an explicit value is kept')
  for (const name of [
    'transaction.state.log.replication.factor',
    'transaction.state.log.min.isr',
    'share.coordinator.state.topic.replication.factor',
    'share.coordinator.state.topic.min.isr',
  ] as const) {
    t.equal(config.get(name), 1, name)
  }
  const several = `${roles}\nnode.id=1\ncontroller.quorum.voters=1@a:1,2@b:1,3@c:1`
  t.strictSame([...fromFile(several).properties.keys()].sort(), [
    'controller.quorum.voters',
    'log.dirs',
    'node.id',
    'process.roles',
  ])
  t.end()
})

t.test('--port overrides a file, but not listeners from --set', async (t) => {
  const clientsOf = (roles: string, ...more: string[]) => {
    const quorum = 'controller.listener.names=CONTROLLER\ncontroller.quorum.voters=1@a:1,2@b:1'
    const text = `process.roles=${roles}\nnode.id=3\n${quorum}`
    return fromFile(text, '--port', '9192', ...more).properties.get('listeners')
  }
  t.equal(clientsOf('broker'), 'PLAINTEXT://:9192', "Kafka's default, with another port")
  const both = 'CONTROLLER://:9093,PLAINTEXT://:9092'
  t.equal(clientsOf(`broker,controller\nlisteners=${both}`), both.replace('9092', '9192'))
  t.equal(clientsOf('broker,controller', '--set', `listeners=${both}`), both)
  t.throws(() => clientsOf('controller\nlisteners=CONTROLLER://:9093'), {
    message: /--port: the configuration has no client listener/,
  })
})

t.test('a ZooKeeper-based configuration file is rejected with the missing settings', (t) => {
  const message = /--config .* process.roles is not set.* Add process.roles=broker,controller/
  const old = 'broker.id=0\nzookeeper.connect=localhost:2181'
  t.throws(() => fromFile(old), { message })
  const { properties } = fromFile(old, '--set', 'process.roles=broker,controller')
  t.equal(properties.get('node.id'), '0', '--set can supply the roles')
  t.end()
})

t.test('a properties file is read in every supported encoding', (t) => {
  const text = 'process.roles=broker,controller\r\nbroker.rack=Köln'
  const saved = {
    'UTF-8': Buffer.from(text),
    'UTF-8 with a BOM': Buffer.from(`\ufeff${text}`),
    'UTF-16': Buffer.from(`\ufeff${text}`, 'utf16le'),
    'Latin-1': Buffer.from(text, 'latin1'),
  }
  for (const [encoding, bytes] of Object.entries(saved)) {
    t.equal(fromFile(bytes).properties.get('broker.rack'), 'Köln', encoding)
  }
  t.end()
})

t.test('a data directory is one path, and log.dirs is a list', (t) => {
  const roles = 'process.roles=broker,controller\nlog.dirs=/a, /b'
  t.strictSame(fromFile(roles).directories, ['/a', '/b'])
  const { directories, properties } = fromFile(roles, '--data-dir', '/Shop, new,,')
  t.strictSame(directories, ['/Shop, new,,'])
  t.equal(new BrokerConfig(properties).logDirs.length, 1, 'the path is not split at commas')
  t.end()
})

t.test('listeners have to agree with --tls and --user', (t) => {
  const secureListeners = (...settings: string[]) => {
    const all = ['--tls', '--user', 'alice', ...settings.flatMap((each) => ['--set', each])]
    const { disk, args } = parseStart('--memory', ...all)
    return buildConfiguration(args, disk, disk, {}).properties.get('listeners')
  }
  const controller = 'CONTROLLER://localhost:9093'
  t.equal(secureListeners(), `SASL_SSL://localhost:9092,${controller}`)
  const everywhere = 'listeners=SASL_SSL://0.0.0.0:9092'
  t.equal(secureListeners(everywhere), `SASL_SSL://0.0.0.0:9092,${controller}`)
  const named = [
    'listeners=A://:1',
    'listener.security.protocol.map=A:SASL_SSL,CONTROLLER:PLAINTEXT',
  ]
  t.equal(secureListeners(...named), 'A://:1,CONTROLLER://localhost:9093')
  t.throws(() => secureListeners('listeners=PLAINTEXT://:1'), {
    message: /^--tls and --user require SASL_SSL listeners, but PLAINTEXT:\/\/:1 uses another/,
  })
  const { disk, args } = parseStart('--container', '--tls')
  const { properties } = buildConfiguration(args, disk, disk, {})
  t.equal(properties.get('listeners'), `SSL://0.0.0.0:9092,${controller}`)
  t.equal(properties.get('advertised.listeners'), 'SSL://localhost:9092')
  t.end()
})

t.test('the schema registry port is optional', (t) => {
  const portOf = (...args: string[]) => parseStart(...args).args.schemaRegistryPort
  t.equal(portOf(), undefined)
  t.equal(portOf('--schema-registry'), 8081)
  t.equal(portOf('--schema-registry', '--memory'), 8081)
  t.equal(portOf('--schema-registry=18081'), 18_081)
  t.equal(portOf('--schema-registry', '18081'), 18_081)
  t.throws(() => portOf('--schema-registry=x'), { message: /--schema-registry x: expected a port/ })
  t.end()
})

t.test('a node can accept remote clients and joining nodes', (t) => {
  const configure = (...more: string[]) => {
    const { disk, args } = parseStart('--memory', ...more)
    const { properties, opensControllerListeners } = buildConfiguration(args, disk, disk, {})
    return {
      listeners: properties.get('listeners'),
      canBeJoined: opensControllerListeners,
      voters: listenersOf(properties).voters,
    }
  }
  t.strictSame(configure('--host', 'node1'), {
    listeners: 'PLAINTEXT://node1:9092,CONTROLLER://localhost:9093',
    canBeJoined: false,
    voters: ['1:9093'],
  })
  t.strictSame(configure('--host', 'node1', '--port', '19092', '--controller-port', '19093'), {
    listeners: 'PLAINTEXT://node1:19092,CONTROLLER://node1:19093',
    canBeJoined: true,
    voters: ['1:19093'],
  })
  const named = ['--set', 'controller.listener.names=QUORUM']
  t.strictSame(configure('--host', '::1', '--controller-port', '9999', ...named), {
    listeners: 'PLAINTEXT://[::1]:9092,QUORUM://[::1]:9999',
    canBeJoined: true,
    voters: ['1:9999'],
  })
  t.throws(() => configure('--host', 'node1', '--set', 'listeners=PLAINTEXT://:1'), {
    message: /^--host and --controller-port cannot be used with/,
  })
  t.end()
})

t.test('cordoned directories use the paths of log.dirs', (t) => {
  const directories = 'process.roles=broker,controller\nlog.dirs=a,/b\n'
  const config = (cordoned: string) =>
    new BrokerConfig(fromFile(`${directories}cordoned.log.dirs=${cordoned}`).properties)
  const [a, b] = config('').logDirs as [string, string]
  t.strictSame(
    [a, b].map((path) => config('a').isCordoned(path)),
    [true, false],
  )
  t.strictSame(
    [a, b].map((path) => config('*').isCordoned(path)),
    [true, true],
  )
  t.throws(() => config('/c'), { message: /Missing entries : \/c$/ })
  t.end()
})

t.test('a misspelt setting in --set is an error, except with a properties file', async (t) => {
  const misspelt = ['--set', 'auto.create.topic.enable=false']
  t.throws(() => parseStart(...misspelt), {
    message: containing(
      '--set auto.create.topic.enable: unknown broker setting; did you mean auto.create.topics.enable?',
    ),
  })
  t.doesNotThrow(() => parseStart('--config', 'server.properties', ...misspelt))
  t.doesNotThrow(() => parseStart('--set', 'my.plugin.setting=1'))
})

t.test('a conflict names both options', async (t) => {
  for (const [line, message] of Object.entries({
    '--docker-port 9092': '--port and --docker-port both use port 9092',
    '--port 8081 --schema-registry': '--port and --schema-registry both use port 8081',
    '--brokers 3 --console-port 9094': '--brokers and --console-port both use port 9094',
    '--brokers 3 a.properties': '--brokers cannot be used with --config a.properties',
  })) {
    t.throws(() => parseStart(...line.split(' ')), { message: containing(message) })
  }
  t.doesNotThrow(() => parseStart('--brokers', '3', '--port', '0', '--control-port', '0'))
  const file = 'process.roles=broker,controller\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093'
  for (const option of [['--port', '9093'], ['--host', 'a'], ['--tls']]) {
    t.throws(() => fromFile(file, ...option), new RegExp(`${option[0]}.*--config /server`))
  }
})
