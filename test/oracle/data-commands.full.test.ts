// @tools kafka
// @timeout 600

// The commands for records against Apache Kafka, with a quota, minimal ACLs and a dead broker.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { launchApacheKafka, reachable } from '../support/apache-kafka/apache-kafka.ts'
import { freePorts } from '../support/ports.ts'
import { samsa } from '../support/samsa-command.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'

const STARTING_MS = 120_000
const VALUES = Array.from({ length: 3000 }, (_, i) => `r${i}`.padEnd(1000, '.'))
/** Until the ACLs are loaded, only a super user can take part in the quorum. Commands are anonymous. */
const QUORUM_LOGIN = {
  'super.users': 'User:node',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'listener.name.controller.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="secret" user_node="secret";',
}

t.test('the commands for records are exact on Apache Kafka', async (t) => {
  const directory = temporaryDirectory(t)
  const controllerPorts = await freePorts(3)
  const voters = controllerPorts.map((port, id) => `${id}@127.0.0.1:${port}`).join()
  const nodes = await Promise.all(
    controllerPorts.map(async (controllerPort, id) => {
      const properties = {
        'node.id': id,
        'controller.quorum.voters': voters,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'allow.everyone.if.no.acl.found': 'true',
        ...QUORUM_LOGIN,
      }
      const options = { controllerPort, properties, heap: '384m' }
      const node = await launchApacheKafka({ ...options, directory: join(directory, `${id}`) })
      t.teardown(() => node.stop('SIGKILL'))
      return node
    }),
  )
  await Promise.all(nodes.map(reachable))
  const attempt = (line: string) =>
    samsa(t, directory, ...line.split(' '), '--bootstrap-server', nodes[0]!.bootstrapServers)
  const run = async (line: string) => {
    const command = await attempt(line)
    if (command.exitCode !== 0) throw new Error(`${line}: ${command.stderr}`)
    return command
  }
  const idsIn = (text: string) => text.match(/r\d+(?=\.)/g)!.sort()
  const expected = idsIn(VALUES.join())
  const hasAllBrokers = async (): Promise<boolean> => {
    const { stdout } = await attempt('brokers')
    return nodes.every(({ port }) => stdout.includes(`${port}`))
  }
  await until(hasAllBrokers, 'three brokers', STARTING_MS)
  writeFileSync(join(directory, 'values.txt'), VALUES.join('\n'))
  const shapes = { one: '-p 1 -r 1', spread: '-p 3 -r 1', replicated: '-p 3 -r 3' }
  for (const [name, shape] of Object.entries(shapes)) {
    await run(`topics create ${name} ${shape} --set max.message.bytes=20000`)
    await run(`produce ${name} --file values.txt`)
  }

  await t.test('minimal ACLs', async (t) => {
    await run('topics create copy -p 1 -r 1 --set max.message.bytes=20000')
    await run('acls create --principal ANONYMOUS --operation read,write --topic copy')
    const isDenied = async () => /DescribeConfigs/.test((await run('topics describe copy')).stderr)
    await until(isDenied, 'the ACLs', STARTING_MS)
    for (const line of ['import copy values.txt --format lines', 'resend one --to copy']) {
      t.match((await run(line)).stderr, /DescribeConfigs permission is missing/)
    }
    t.strictSame(idsIn((await run('export copy')).stdout), [...expected, ...expected].sort())
  })

  await t.test('a quota', async (t) => {
    const alter = 'tool kafka-configs --alter --entity-type clients --entity-default'
    await run(`${alter} --add-config consumer_byte_rate=200000`)
    for (const line of ['export one', 'consume one -e -g g']) {
      const { stdout, stderr } = await run(line)
      t.strictSame(idsIn(stdout), expected, line)
      t.equal(stderr.replace(/^exported \d+ records\n/gm, ''), '', 'stderr has only the progress')
    }
    t.equal((await run('consume one -e -g g')).stdout, '')
    await run(`${alter} --delete-config consumer_byte_rate`)
  })

  await t.test('a dead broker', async (t) => {
    await nodes[2]!.stop('SIGKILL')
    const [lost, kept] = await Promise.all([attempt('export spread'), run('export replicated')])
    t.match(lost, { exitCode: 1, stderr: /spread-\d currently has no leader/ })
    t.strictSame(idsIn(kept.stdout), expected)
  })
})
