import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import { freePort } from './ports.ts'
import { request, Samsa } from './samsa-command.ts'
import type { Teardown } from './teardown.ts'
import { until } from './until.ts'

export const NODES = [1, 2, 3]
/** The cluster id that the tests also use for Apache Kafka. */
const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
/** A node waits for a majority of the quorum, and others may start slowly. */
const READY_TIMEOUT_MS = 90_000

export interface NodeProcessesOptions {
  /** `process.roles` of every node. */
  readonly roles: 'controller' | 'broker,controller'
  readonly properties?: Readonly<Record<string, string | number>>
  /** The log directories, relative to each node's data directory (default: the data directory). */
  readonly logDirectories?: readonly string[]
  /** The initial users, in the format of `--add-scram`. */
  readonly scramUsers?: readonly string[]
  /** Additional options for `samsa start`. */
  readonly options?: readonly string[]
}

/** A cluster of three voters, each in its own process. */
export class NodeProcesses {
  readonly running = new Map<number, Samsa>()
  private readonly t: Teardown
  private readonly directory: string
  /** `controller.quorum.voters` */
  readonly voters: string
  /** The broker port of each node. */
  readonly ports: ReadonlyMap<number, number>
  private readonly options: readonly string[]
  /** The configuration of each node. */
  readonly properties

  private constructor(
    t: Teardown,
    directory: string,
    voters: string,
    ports: ReadonlyMap<number, number>,
    options: readonly string[],
    properties = new Map<number, Readonly<Record<string, string | number>>>(),
  ) {
    this.t = t
    this.directory = directory
    this.voters = voters
    this.ports = ports
    this.options = options
    this.properties = properties
  }

  /** Writes the nodes' configurations. */
  static async in(
    directory: string,
    t: Teardown,
    { roles, properties = {}, logDirectories = ['.'], ...more }: NodeProcessesOptions,
  ): Promise<NodeProcesses> {
    const addresses = new Map<number, string>()
    const ports = new Map<number, number>()
    for (const id of NODES) {
      addresses.set(id, `127.0.0.1:${await freePort()}`)
      ports.set(id, await freePort())
    }
    const voters = [...addresses].map(([id, address]) => `${id}@${address}`).join()
    const users = (more.scramUsers ?? []).flatMap((user) => ['--add-scram', user])
    const options = [...users, ...(more.options ?? [])]
    const nodes = new NodeProcesses(t, directory, voters, ports, options)
    const isBroker = roles !== 'controller'
    for (const [id, address] of addresses) {
      const controller = `CONTROLLER://${address}`
      const all = {
        'process.roles': roles,
        'node.id': id,
        'controller.quorum.voters': voters,
        'controller.listener.names': 'CONTROLLER',
        listeners: isBroker ? `PLAINTEXT://127.0.0.1:${ports.get(id)},${controller}` : controller,
        'log.dirs': logDirectories.map((name) => join(nodes.dataDirectory(id), name)).join(),
        ...properties,
      }
      nodes.properties.set(id, all)
      const lines = Object.entries(all).map(([name, value]) => `${name}=${value}\n`)
      writeFileSync(join(directory, `${id}.properties`), lines.join(''))
    }
    return nodes
  }

  dataDirectory(id: number): string {
    return join(this.directory, `${id}`)
  }

  /** The bootstrap addresses for clients. */
  get bootstrap(): string[] {
    return [...this.ports.values()].map((port) => `127.0.0.1:${port}`)
  }

  /** The addresses for command-line tools. */
  get addresses(): { readonly bootstrapServers: string; readonly bootstrapControllers: string } {
    const bootstrapControllers = this.voters.replaceAll(/\d+@/g, '')
    return { bootstrapServers: this.bootstrap.join(), bootstrapControllers }
  }

  /** @param main the script of another version's command */
  async start(id: number, main?: string): Promise<void> {
    const args = ['start', '--config', `${id}.properties`, '--cluster-id', CLUSTER_ID]
    const samsa = new Samsa(this.t, this.directory, [...args, ...this.options], {}, undefined, main)
    this.running.set(id, samsa)
    await samsa.ready(READY_TIMEOUT_MS)
  }

  /** Starts all nodes and waits until unsecured brokers know each other. */
  async startAll(main?: string): Promise<void> {
    await Promise.all(NODES.map((id) => this.start(id, main)))
    for (const [id, port] of this.ports) {
      const properties = this.properties.get(id)!
      const isSecured = 'listener.security.protocol.map' in properties
      if (properties['process.roles'] === 'controller' || isSecured) continue
      const listBrokers = async () =>
        (await request(port, ApiKey.Metadata, 1, { topics: [] })).brokers as []
      await until(
        async () => (await listBrokers()).length >= NODES.length,
        `node ${id} to know the others`,
      )
    }
  }

  async kill(id: number, signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    const samsa = this.running.get(id)!
    this.running.delete(id)
    return samsa.kill(signal)
  }

  /** Waits until a node logs that it is the active controller in `epoch` or later. */
  activeSince(epoch: number): Promise<{ readonly id: number; readonly epoch: number }> {
    const activations = () =>
      [...this.running].flatMap(([id, { logged }]) =>
        logged
          .filter(({ msg }) => msg === 'became the active controller')
          .map((line) => ({ id, epoch: line.epoch as number })),
      )
    return until(() => activations().find((each) => each.epoch >= epoch), 'an active controller')
  }
}
