// @tools jdk latest-kafka confluent-kafka
// @timeout 900

// Runs services once on samsa without ACLs. On Apache Kafka, the printed ACLs must then cause no denial,
// and the removal of any one of them must cause one.
import { spawn } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { type NeededResource, startBroker } from '../../../src/index.ts'
import { aclCode } from '../../../src/security/acl/acl-codes.ts'
import { createAcls } from '../../../src/tools/admin/access.ts'
import { shellQuote } from '../../../src/util/shell-quote.ts'
import {
  java,
  shortLivedJvmFlags,
  startApacheKafka,
  tools,
} from '../../support/apache-kafka/apache-kafka.ts'
import { kafkaAt, produceTo } from '../../support/client/kafka-fixture.ts'
import { compileJava, javaCommand, kill } from '../../support/clients/java.ts'
import { freePorts } from '../../support/ports.ts'
import { run } from '../../support/run.ts'
import { MAIN } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const FOLDER = 'test/compat/needed-acls'
const RUN_MS = 180_000
/** Each run on Apache Kafka has its own user, whose name starts the names of its resources. */
const MAX_RUNS = 50
const userOf = (index: number): string => `svc${String(index).padStart(2, '0')}`

interface Command {
  readonly command: string
  readonly args: readonly string[]
}

const classes = await compileJava(t, FOLDER)
const SERVICES: Readonly<Record<string, (bootstrap: string, user: string) => Command>> = {
  Java: (...args) => javaCommand(classes, 'Services', ['java', ...args]),
  'Kafka Streams': (...args) => javaCommand(classes, 'Services', ['streams', ...args]),
  librdkafka: (...args) => ({
    command: process.env.SAMSA_TEST_PYTHON!,
    args: [join(FOLDER, 'service.py'), ...args],
  }),
  kafkajs: (...args) => ({
    command: process.execPath,
    args: [join(FOLDER, 'service.mjs'), ...args],
  }),
}

const directory = temporaryDirectory(t)
const [port, controllerPort, saslPort] = await freePorts(3)
const logins = Array.from({ length: MAX_RUNS }, (_, i) => `user_${userOf(i)}="secret"`)
const listeners = `PLAINTEXT://127.0.0.1:${port},SASL://127.0.0.1:${saslPort}`
const apache = await startApacheKafka({
  directory,
  port: port!,
  controllerPort: controllerPort!,
  heap: '512m',
  javaOptions: ['-Dorg.slf4j.simpleLogger.log.kafka.authorizer.logger=info'],
  properties: {
    listeners: `${listeners},CONTROLLER://127.0.0.1:${controllerPort}`,
    'advertised.listeners': listeners,
    'listener.security.protocol.map':
      'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required ${logins.join(' ')};`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'offsets.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
  },
})
t.teardown(() => apache.stop('SIGKILL'))
const admin = await kafkaAt(t, apache.bootstrapServers)
let runs = 0

const denialsOf = (user: string): readonly string[] =>
  readFileSync(join(directory, 'server.log'), 'utf8')
    .split('\n')
    .filter((line) => line.includes(`User:${user} is Denied`))

async function createTopics(user: string): Promise<void> {
  for (const name of [`${user}.in`, `${user}.out`]) await admin.createTopic({ name, partitions: 1 })
  await produceTo(admin, `${user}.in`, [{ key: 'k', value: 'v' }])
}

/** Runs a service on samsa, and returns its ACLs and the script that creates them. */
async function record(service: string, user: string) {
  const topics = { [`${user}.in`]: { records: [{ key: 'k', value: 'v' }] }, [`${user}.out`]: {} }
  const broker = await startBroker({
    users: { [user]: 'secret' },
    controlPort: 0,
    seed: { topics },
  })
  try {
    const { command, args } = SERVICES[service]!(broker.bootstrapServers, user)
    const { code, stderr } = await run(command, args, { timeoutMs: RUN_MS })
    if (code !== 0) throw new Error(`${service} failed on samsa: ${stderr}`)
    const options = ['--format', 'kafka-acls', '--control', broker.controlUrl!]
    const env = { SAMSA_CONTROL_TOKEN: broker.controlToken! }
    const printed = await run(process.execPath, [MAIN, 'acls', 'needed', ...options], { env })
    if (printed.code !== 0) throw new Error(printed.stderr)
    return { resources: broker.acls.needed().resources, script: printed.stdout }
  } finally {
    await broker.close()
  }
}

async function runScript(script: string): Promise<void> {
  const flags = [...shortLivedJvmFlags(), ...java(tools.acls, 'warn', '256m')].map(shellQuote)
  writeFileSync(
    join(directory, 'kafka-acls.sh'),
    `#!/bin/sh\nexec java ${flags.join(' ')} "$@"\n`,
    { mode: 0o755 },
  )
  const args = ['-c', script, 'acls', '--bootstrap-server', apache.bootstrapServers]
  const env = { PATH: `${directory}:${process.env.PATH}` }
  const { code, stdout, stderr } = await run('sh', args, { env, timeoutMs: RUN_MS })
  if (code !== 0) throw new Error(`The script failed: ${stdout}${stderr}`)
}

type Acl = NeededResource & { readonly operation: string }

/** Runs a service with these ACLs, and returns Apache Kafka's denials. */
async function denialsWith(service: string, acls: readonly Acl[], recordedUser: string) {
  const user = userOf(runs++)
  const creations = acls.map((acl) => ({
    principal: `User:${user}`,
    host: '*',
    resourceName: acl.resourceName.replace(recordedUser, user),
    resourceType: aclCode('resourceType', acl.resourceType),
    resourcePatternType: aclCode('patternType', acl.patternType),
    operation: aclCode('operation', acl.operation),
    permissionType: aclCode('permissionType', 'allow'),
  }))
  await createAcls(admin.brokers.client, creations)
  // The broker applies the ACLs before the later topics.
  await createTopics(user)
  const { command, args } = SERVICES[service]!(`127.0.0.1:${saslPort}`, user)
  const child = spawn(command, args, { stdio: 'ignore' })
  try {
    await until(() => child.exitCode !== null || denialsOf(user).length > 0, 'a denial', RUN_MS)
  } finally {
    await kill(child)
  }
  return denialsOf(user).map((line) => line.replaceAll(user, recordedUser))
}

for (const service of Object.keys(SERVICES)) {
  t.test(service, async (t) => {
    const user = userOf(runs++)
    const { resources, script } = await record(service, user)
    t.ok(
      resources.every(({ resourceName }) => resourceName.startsWith(`${user}.`)),
      'no wildcard',
    )
    await runScript(script)
    await createTopics(user)
    const { command, args } = SERVICES[service]!(`127.0.0.1:${saslPort}`, user)
    const { code, stderr } = await run(command, args, { timeoutMs: RUN_MS })
    t.equal(code, 0, 'the ACLs are sufficient', { stderr })
    t.strictSame(denialsOf(user), [])
    const acls = resources.flatMap((each) =>
      each.operations.map((operation) => ({ ...each, operation })),
    )
    t.ok(acls.length >= 4)
    for (const acl of acls) {
      const denials = await denialsWith(
        service,
        acls.filter((each) => each !== acl),
        user,
      )
      const isOwn = (line: string): boolean => line.includes(`:LITERAL:${acl.resourceName}`)
      t.ok(denials.some(isOwn), `${acl.operation} on ${acl.resourceName} is necessary`, { denials })
    }
  })
}
