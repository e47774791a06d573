// @tools kafka
// @timeout 600

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'
import { t } from '#tap'
import { runCommand } from '../../src/tools/cli/run.ts'
import { launchApacheKafka, reachable } from '../support/apache-kafka/apache-kafka.ts'
import { freePorts } from '../support/ports.ts'
import { Samsa, samsa } from '../support/samsa-command.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'

const STARTING_MS = 120_000

t.test('samsa init copies three Apache Kafka nodes to a project for one broker', async (t) => {
  const [data, directory] = [temporaryDirectory(t), temporaryDirectory(t)]
  const controllerPorts = await freePorts(3)
  const voters = controllerPorts.map((port, id) => `${id}@127.0.0.1:${port}`).join()
  const nodes = await Promise.all(
    controllerPorts.map(async (controllerPort, id) => {
      const properties = {
        'node.id': id,
        'controller.quorum.voters': voters,
        'log.retention.hours': 5,
      }
      const node = await launchApacheKafka({
        directory: join(data, `${id}`),
        controllerPort,
        properties,
        heap: '384m',
      })
      t.teardown(() => node.stop('SIGKILL'))
      return node
    }),
  )
  await Promise.all(nodes.map(reachable))
  const source = nodes[0]!.bootstrapServers
  const run = async (line: string, address = source): Promise<string> => {
    const [name, ...args] = line.split(' ')
    return (await runCommand(name!, [...args, '--bootstrap', address], {})).join('\n')
  }
  const hasAllBrokers = async (): Promise<boolean> => {
    const listed = await run('brokers')
    return nodes.every(({ port }) => listed.includes(`${port}`))
  }
  await until(hasAllBrokers, 'three brokers', STARTING_MS)
  await run(
    'topics create orders --partitions 4 --replicas 3 --set min.insync.replicas=2 --set cleanup.policy=compact,delete',
  )
  await run('produce orders private --key a')
  await run('groups commit billing orders=0')

  const { stdout } = await samsa(t, directory, 'init', '--from', source)
  t.match(stdout, /internal topics: __consumer_offsets\nomitted min.insync.replicas, .*: orders/)
  t.strictSame(parse(readFileSync(join(directory, 'samsa.config.yaml'), 'utf8')).seed, {
    topics: { orders: { partitions: 4, configs: { 'cleanup.policy': 'compact,delete' } } },
  })
  const { port } = await new Samsa(t, directory, ['start', '--port', '0']).ready(STARTING_MS)
  await run('produce orders tea --key a', `${port}`)
  t.match(await run('topics', `${port}`), /orders +4 +1$/)
})
