import { parseAddress } from '../../../env/net/address-text.ts'
import { systemNetwork } from '../../../env/net/node-network.ts'
import { systemRandom } from '../../../env/random.ts'
import { systemClock } from '../../../env/time/clock.ts'
import { ClusterClient } from '../../cluster-client/cluster-client.ts'
import type { EmbeddedCluster } from '../../embedded/embedded-cluster.ts'
import type { LabClusterOptions } from '../../labs/stage.ts'
import { LIMITS, type Outcome, type Publish, type SandboxCommand } from '../messages.ts'
import { describeError } from './describe-error.ts'
import { SandboxConsumer } from './sandbox-consumer.ts'
import { SandboxProducer } from './sandbox-producer.ts'
import { SandboxTopic } from './sandbox-topic.ts'

const GROUP_NAMES = ['billing', 'shipping', 'audit']

/** The timeouts leave a learner time to act between a failure and its detection. */
export const SANDBOX_CLUSTER: LabClusterOptions = {
  brokers: 3,
  controllers: 3,
  config: {
    // Kafka's default, which the labs disable.
    'auto.leader.rebalance.enable': 'true',
    'broker.heartbeat.interval.ms': '1000',
    'broker.session.timeout.ms': '6000',
    'replica.lag.time.max.ms': '10000',
    'replica.fetch.backoff.ms': '1000',
    'controller.quorum.election.timeout.ms': '1000',
    'controller.quorum.election.backoff.max.ms': '1000',
    'controller.quorum.fetch.timeout.ms': '2000',
    'controller.quorum.request.timeout.ms': '2000',
  },
}

/** Free play: one topic, with the clients and brokers that the learner adds. */
export class Sandbox {
  readonly #topic: SandboxTopic
  readonly #producers = new Map<string, SandboxProducer>()
  readonly #consumers = new Map<string, SandboxConsumer>()
  readonly #groups = new Set<string>()
  /** The last number in a client id, by prefix. */
  readonly #numbers = new Map<string, number>()
  #additions: Promise<unknown> = Promise.resolve()
  #pending = 0
  #error: string | undefined
  #reported = ''
  private readonly cluster: EmbeddedCluster
  private readonly publish: Publish

  private constructor(cluster: EmbeddedCluster, publish: Publish) {
    this.cluster = cluster
    this.publish = publish
    this.#topic = new SandboxTopic(cluster)
  }

  static async open(cluster: EmbeddedCluster, publish: Publish): Promise<Sandbox> {
    const sandbox = new Sandbox(cluster, publish)
    await sandbox.#topic.create()
    await sandbox.#addGroup()
    await sandbox.#addProducer()
    await cluster.waitForAssignment(GROUP_NAMES[0]!)
    for (const producer of sandbox.#producers.values()) await producer.send()
    return sandbox
  }

  async run(command: SandboxCommand): Promise<void> {
    this.#error = undefined
    this.#pending++
    const done = this.#execute(command).catch((error) => {
      this.#error = describeError(error)
    })
    this.report()
    await done
    this.#pending--
    this.report()
  }

  /** Publishes the state if it has changed. */
  report(): void {
    const sandbox = {
      brokers: this.cluster.brokers.length,
      topic: this.#topic.state,
      producers: [...this.#producers].map(([name, { config, outcome }]) => {
        return { name, outcome: this.#named(outcome), ...config }
      }),
      groups: [...this.#groups].map((group) => ({
        name: group,
        consumers: this.#membersOf(group).map(([name, { outcome }]) => ({
          name,
          outcome: this.#named(outcome),
        })),
      })),
      pending: this.#pending,
      error: this.#error && this.#withBrokerNames(this.#error),
    }
    const json = JSON.stringify(sandbox)
    if (json !== this.#reported) this.publish({ sandbox })
    this.#reported = json
  }

  #named<O extends Outcome | undefined>(outcome: O): O {
    return outcome && { ...outcome, text: this.#withBrokerNames(outcome.text) }
  }

  /** The ports exist only inside the worker, so a learner knows a broker by its name. */
  #withBrokerNames(text: string): string {
    return text.replace(/[\w.]+:(\d+)\b/g, (address, port: string) => {
      const broker = this.cluster.brokers.find((each) => each.address.endsWith(`:${port}`))
      return broker === undefined ? address : `broker ${broker.nodeId}`
    })
  }

  async #execute(command: SandboxCommand): Promise<unknown> {
    switch (command.type) {
      case 'addBroker':
        return this.#inOrder(() => this.#addBroker())
      case 'addProducer':
        return this.#inOrder(() => this.#addProducer())
      case 'addGroup':
        return this.#inOrder(() => this.#addGroup())
      case 'addConsumer':
        return this.#inOrder(() => this.#addConsumer(command.group))
      case 'removeProducer':
        this.#producers.get(command.name)?.close()
        return this.#producers.delete(command.name)
      case 'removeConsumer':
        return this.#removeConsumer(command.name)
      case 'removeGroup':
        return this.#inOrder(() => this.#removeGroup(command.name))
      case 'configure':
        return Object.assign(this.#producers.get(command.name)?.config ?? {}, command.config)
      case 'send':
        return this.#producers.get(command.name)?.send(command.key, command.value)
      case 'spreadReplicas':
        return this.#topic.spreadReplicas()
      case 'partitions':
        return this.#topic.setPartitions(command.value)
      case 'replicationFactor':
        return this.#topic.setReplicationFactor(command.value)
      case 'minInsyncReplicas':
        return this.#topic.setMinInsyncReplicas(command.value)
    }
  }

  /** Keeps the limits and names correct when several commands wait for a paused clock. */
  #inOrder(change: () => Promise<void>): Promise<void> {
    const done = this.#additions.then(change)
    this.#additions = done.catch(() => {})
    return done
  }

  async #addBroker(): Promise<void> {
    requireBelowLimit('brokers', this.cluster.brokers.length)
    await this.cluster.addBroker()
  }

  async #addProducer(): Promise<void> {
    requireBelowLimit('producers', this.#producers.size)
    const name = this.#nextName('producer')
    this.#producers.set(name, new SandboxProducer(await this.#connect(name)))
  }

  async #addGroup(): Promise<void> {
    requireBelowLimit('groups', this.#groups.size)
    const group = GROUP_NAMES.find((name) => !this.#groups.has(name))!
    this.#groups.add(group)
    await this.#addConsumer(group).catch((error: unknown) => {
      this.#groups.delete(group)
      throw error
    })
  }

  async #addConsumer(group: string): Promise<void> {
    if (!this.#groups.has(group)) return
    requireBelowLimit('consumers', this.#membersOf(group).length)
    const name = this.#nextName(group)
    const clients = await Promise.all([this.#connect(name), this.#connect(name)])
    this.#consumers.set(name, new SandboxConsumer(group, ...clients))
  }

  async #removeConsumer(name: string): Promise<void> {
    const consumer = this.#consumers.get(name)
    this.#consumers.delete(name)
    await consumer?.close()
  }

  async #removeGroup(group: string): Promise<void> {
    if (!this.#groups.delete(group)) return
    await Promise.all(this.#membersOf(group).map(([name]) => this.#removeConsumer(name)))
    await this.#topic.admin.deleteGroups([group])
  }

  #membersOf(group: string): [string, SandboxConsumer][] {
    return [...this.#consumers].filter(([, { groupId }]) => groupId === group)
  }

  #nextName(prefix: string): string {
    this.#numbers.set(prefix, (this.#numbers.get(prefix) ?? 0) + 1)
    return `${prefix}-${this.#numbers.get(prefix)}`
  }

  #connect(clientId: string): Promise<ClusterClient> {
    return ClusterClient.connect(
      this.cluster.brokers.map(({ address }) => parseAddress(address)),
      { network: systemNetwork, clock: systemClock, random: systemRandom, clientId },
    )
  }
}

function requireBelowLimit(kind: keyof typeof LIMITS, count: number): void {
  if (count >= LIMITS[kind]) throw new RangeError(`The sandbox's limit is ${LIMITS[kind]} ${kind}`)
}
