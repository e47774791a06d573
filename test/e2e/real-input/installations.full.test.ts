// @tools kafka
// @weight 2
// @timeout 600

import kafkajs, { type Admin } from 'kafkajs'
import { t } from '#tap'
import { installApacheKafka, runTool, spawnTool } from '../../support/apache-kafka/apache-kafka.ts'
import { errorOf, producerOf, readAll } from '../../support/clients/kafkajs.ts'
import { Samsa } from '../../support/samsa-command.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import { Installed, installations } from './installations.ts'

const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'

/** Each broker is configured only by the properties file. */
const starters = {
  samsa: async (t: Teardown, directory: string, file: string) => {
    await new Samsa(t, directory, ['start', '--config', file]).ready()
  },
  'Apache Kafka': async (t: Teardown, _: string, file: string) => {
    const { code, stderr } = await runTool('storage', ['format', '-t', CLUSTER_ID, '-c', file])
    if (code !== 0) throw new Error(`formatting failed: ${stderr}`)
    const broker = spawnTool({ mainClass: 'kafka.Kafka' }, [file])
    broker.stdout.resume()
    broker.stderr.resume()
    t.teardown(() => broker.kill('SIGKILL'))
  },
}

const writeAcl = (principal: string) => ({
  resourceType: kafkajs.AclResourceTypes.TOPIC,
  resourceName: 'orders',
  resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
  principal,
  host: '*',
  operation: kafkajs.AclOperationTypes.WRITE,
  permissionType: kafkajs.AclPermissionTypes.ALLOW,
})

async function connectAdmin(installed: Installed, login: Parameters<Installed['client']>[0]) {
  let admin: Admin | undefined
  await until(async () => {
    admin = installed.client(login).admin({ retry: { retries: 0 } })
    return admin.connect().then(
      () => true,
      () => false,
    )
  }, 'the broker')
  return admin!
}

// Apache Kafka only confirms that the configuration files and the expectations are valid.
const brokers = ciOrSoak<(keyof typeof starters)[]>(['samsa'], ['samsa', 'Apache Kafka'])

installApacheKafka()
for (const { file, admin, users } of installations) {
  for (const name of brokers) {
    t.test(`${file} on ${name}`, async (t) => {
      const directory = temporaryDirectory(t)
      const installed = await Installed.in(directory, file)
      await starters[name](t, directory, installed.propertiesFile)
      const all = await connectAdmin(installed, admin)
      t.teardown(() => all.disconnect())
      await all.createTopics({ topics: [{ topic: 'orders', numPartitions: 1 }] })

      for (const [principal, login] of Object.entries(users)) {
        const producer = producerOf(installed.client(login))
        t.teardown(() => producer.disconnect())
        const write = () =>
          producer.send({ topic: 'orders', messages: [{ value: `${principal} with kafkajs` }] })
        await producer.connect()
        t.match(await errorOf(write()), { message: /Not authorized/ }, principal)
        await all.createAcls({ acl: [writeAcl(principal)] })
        await write()
        const bootstrap = ['--bootstrap-server', installed.bootstrap(login), '--topic', 'orders']
        const config = ['--command-config', installed.clientProperties(login)]
        const input = `${principal} with Java`
        const { stderr } = await runTool('console-producer', [...bootstrap, ...config], { input })
        t.notMatch(stderr, /ERROR|Exception/)
      }
      const clients = ['kafkajs', 'Java']
      const written = Object.keys(users).flatMap((user) =>
        clients.map((it) => `${user} with ${it}`),
      )
      const read = await readAll(installed.client(admin), 'orders', written.length)
      t.strictSame(
        read.map(({ message }) => String(message.value)),
        written,
      )
    })
  }
}
