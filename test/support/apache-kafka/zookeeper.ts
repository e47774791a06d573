import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '../ports.ts'
import { type Teardown, temporaryDirectory } from '../teardown.ts'
import { java, shortLivedJvmFlags, useApacheKafka } from './apache-kafka.ts'

/** The last release that supports ZooKeeper. */
const RELEASE = '3.9.1'

/** Launches ZooKeeper and two brokers, and returns their addresses without waiting for them. */
export async function launchWithZooKeeper(
  t: Teardown,
  properties: Readonly<Record<string, string | number>>,
): Promise<readonly string[]> {
  useApacheKafka(t, RELEASE)
  const directory = temporaryDirectory(t)
  const launch = (mainClass: string, heap: string, ...args: string[]): void => {
    const flags = [...shortLivedJvmFlags(), '-Dzookeeper.admin.enableServer=false']
    const child = spawn('java', [...flags, ...java(mainClass, 'warn', heap), ...args], {
      stdio: 'ignore',
    })
    const exited = once(child, 'exit')
    t.teardown(async () => {
      child.kill('SIGKILL')
      await exited
    })
  }
  const fileOf = (name: string, settings: object): string => {
    const lines = Object.entries(settings).map(([key, value]) => `${key}=${value}\n`)
    writeFileSync(join(directory, name), lines.join(''))
    return join(directory, name)
  }
  const [clientPort, ...ports] = await freePorts(3)
  const zooKeeper = { clientPort, clientPortAddress: '127.0.0.1', dataDir: join(directory, 'zk') }
  launch('org.apache.zookeeper.server.ZooKeeperServerMain', '128m', fileOf('zk.cfg', zooKeeper))
  return ports.map((port, id) => {
    const broker = {
      'broker.id': id,
      'zookeeper.connect': `127.0.0.1:${clientPort}`,
      'zookeeper.connection.timeout.ms': 120_000,
      listeners: `PLAINTEXT://127.0.0.1:${port}`,
      'log.dirs': join(directory, `${id}`),
      'offsets.topic.replication.factor': 1,
      'transaction.state.log.replication.factor': 1,
      'transaction.state.log.min.isr': 1,
      ...properties,
    }
    launch('kafka.Kafka', '320m', fileOf(`${id}.properties`, broker))
    return `127.0.0.1:${port}`
  })
}
