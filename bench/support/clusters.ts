import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { launchApacheKafka } from '../../test/support/apache-kafka/apache-kafka.ts'
import { freePort } from '../../test/support/ports.ts'
import { DIST, EARLIER } from './brokers.ts'
import { killOnExit } from './children.ts'
import { respondsToMetadata } from './load/requests.ts'

export const NODE_IDS = [1, 2, 3]
const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'

/** A cluster under comparison: three nodes, each both broker and controller. */
export interface Cluster {
  readonly name: string
  /** Client ports by node id. */
  readonly ports: ReadonlyMap<number, number>
  /** Process ids of the running nodes, by node id. */
  readonly pids: ReadonlyMap<number, number>
  /** Restarts a killed node and waits until it responds. */
  start(id: number): Promise<void>
  kill(id: number): Promise<void>
  stop(): Promise<void>
}

type Properties = Readonly<Record<string, string | number>>
/** Starts the process of one node. */
type Launch = (directory: string, port: number, properties: Properties) => Promise<ChildProcess>

/** Starts a cluster in a directory with additional settings. */
export type ClusterStarter = (directory: string, more: Properties) => Promise<Cluster>

const launchSamsa =
  (dist: string): Launch =>
  async (directory, _, properties) => {
    mkdirSync(directory, { recursive: true })
    const file = join(directory, 'server.properties')
    const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(file, `${lines.join('')}log.dirs=${join(directory, 'data')}\n`)
    const args = ['start', '--config', file, '--cluster-id', CLUSTER_ID, '--log-level', 'warn']
    return spawn(process.execPath, [join(dist, 'cli.cjs'), ...args], { stdio: 'ignore' })
  }

const launchKafka: Launch = async (directory, port, properties) =>
  (await launchApacheKafka({ directory, port, properties, heap: '1g', isUntuned: true })).process

class Nodes implements Cluster {
  readonly pids = new Map<number, number>()
  readonly #processes = new Map<number, ChildProcess>()
  readonly name: string
  readonly ports: ReadonlyMap<number, number>
  private readonly launch: (id: number) => Promise<ChildProcess>

  constructor(
    name: string,
    ports: ReadonlyMap<number, number>,
    launch: (id: number) => Promise<ChildProcess>,
  ) {
    this.name = name
    this.ports = ports
    this.launch = launch
  }

  async start(id: number): Promise<void> {
    const child = killOnExit(await this.launch(id))
    this.#processes.set(id, child)
    this.pids.set(id, child.pid!)
    while (!(await respondsToMetadata(this.ports.get(id)!))) {
      if (child.exitCode !== null)
        throw new Error(`node ${id} of ${this.name} exited during startup`)
    }
  }

  async kill(id: number): Promise<void> {
    const child = this.#processes.get(id)
    if (child === undefined) return
    this.#processes.delete(id)
    this.pids.delete(id)
    const ended = once(child, 'exit')
    child.kill('SIGKILL')
    await ended
  }

  async stop(): Promise<void> {
    await Promise.all(NODE_IDS.map((id) => this.kill(id)))
  }
}

const starter =
  (name: string, launch: Launch): ClusterStarter =>
  async (directory, more) => {
    const ports = new Map<number, number>()
    const controllers = new Map<number, string>()
    for (const id of NODE_IDS) {
      ports.set(id, await freePort())
      controllers.set(id, `127.0.0.1:${await freePort()}`)
    }
    const voters = [...controllers].map(([id, address]) => `${id}@${address}`).join()
    const nodes = new Nodes(name, ports, (id) => {
      const listener = `PLAINTEXT://127.0.0.1:${ports.get(id)}`
      return launch(join(directory, `${id}`), ports.get(id)!, {
        'process.roles': 'broker,controller',
        'node.id': id,
        listeners: `${listener},CONTROLLER://${controllers.get(id)}`,
        'advertised.listeners': listener,
        'controller.listener.names': 'CONTROLLER',
        'controller.quorum.voters': voters,
        ...more,
      })
    })
    await Promise.all(NODE_IDS.map((id) => nodes.start(id)))
    return nodes
  }

/** @param earlier the `dist` folder of another samsa build to include */
export function clusterStarters(earlier?: string): readonly ClusterStarter[] {
  const before = earlier === undefined ? [] : [starter(EARLIER, launchSamsa(earlier))]
  return [starter('samsa', launchSamsa(DIST)), ...before, starter('Apache Kafka', launchKafka)]
}
