import { join } from 'node:path'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { DescribeQuorumResponse } from '../../../src/protocol/schema/describe-quorum.ts'
import { type ApacheKafka, startApacheKafka } from '../../support/apache-kafka/apache-kafka.ts'
import { NODES, NodeProcesses } from '../../support/node-processes.ts'
import { request } from '../../support/samsa-command.ts'
import type { Teardown } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

export type Kind = 'samsa' | 'kafka'

/** A cluster of three combined nodes, each running samsa or Apache Kafka. */
export class MixedNodes {
  readonly #apache = new Map<number, ApacheKafka>()
  private readonly t: Teardown
  private readonly directory: string
  private readonly kinds: readonly Kind[]
  private readonly nodes: NodeProcesses

  private constructor(
    t: Teardown,
    directory: string,
    kinds: readonly Kind[],
    nodes: NodeProcesses,
  ) {
    this.t = t
    this.directory = directory
    this.kinds = kinds
    this.nodes = nodes
  }

  /** @param kinds the implementations of nodes 1, 2 and 3 */
  static async start(
    directory: string,
    t: Teardown,
    kinds: readonly Kind[],
    properties: Readonly<Record<string, string | number>>,
  ): Promise<MixedNodes> {
    const nodes = await NodeProcesses.in(directory, t, { roles: 'broker,controller', properties })
    const mixed = new MixedNodes(t, directory, kinds, nodes)
    await Promise.all(NODES.map((id) => mixed.start(id)))
    return mixed
  }

  get bootstrap(): string[] {
    return this.nodes.bootstrap
  }

  /** Returns the broker port of a node. */
  port(id: number): number {
    return this.nodes.ports.get(id)!
  }

  kindOf(id: number): Kind {
    return this.kinds[id - 1]!
  }

  dataDirectory(id: number): string {
    return this.#apache.get(id)?.dataDirectory ?? this.nodes.dataDirectory(id)
  }

  async start(id: number): Promise<void> {
    if (this.kindOf(id) === 'samsa') return this.nodes.start(id)
    const { 'log.dirs': _, ...properties } = this.nodes.properties.get(id)!
    const kafka = await startApacheKafka({
      directory: join(this.directory, `kafka-${id}`),
      port: this.nodes.ports.get(id)!,
      heap: '400m',
      properties,
    })
    this.#apache.set(id, kafka)
    this.t.teardown(() => kafka.stop('SIGKILL'))
  }

  async kill(id: number): Promise<void> {
    await this.#end(id, 'SIGKILL')
  }

  /** Shuts a node down cleanly. */
  async stop(id: number): Promise<void> {
    await this.#end(id, 'SIGTERM')
  }

  async #end(id: number, signal: 'SIGKILL' | 'SIGTERM'): Promise<void> {
    if (this.kindOf(id) === 'samsa') await this.nodes.kill(id, signal)
    else await this.#apache.get(id)!.stop(signal)
  }

  /** Returns the id of the active controller according to the given node. */
  controller(nodeId: number): Promise<number> {
    return until(async () => {
      const body = {
        topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
      }
      const port = this.nodes.ports.get(nodeId)!
      const response = await request(port, ApiKey.DescribeQuorum, 0, body)
      const { topics } = response as unknown as DescribeQuorumResponse
      return topics[0]?.partitions[0]?.leaderId
    }, 'an active controller')
  }
}
