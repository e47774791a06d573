import { NO_LEADER } from '../../../../src/metadata/topic.ts'
import {
  ElectLeadersRequest,
  ElectLeadersResponse,
} from '../../../../src/protocol/schema/elect-leaders.ts'
import type { Client } from '../../../support/cluster/client.ts'
import { Actors } from '../actors.ts'
import { KeyedProducer } from '../churn/keyed-producer.ts'
import type { SimulatedWorkload, SimulationContext } from '../simulated-workload.ts'
import { UNCLEAN_TOPIC } from '../topics.ts'
import { UncleanModel } from './unclean-model.ts'

const UNCLEAN = 1

/** Writes to a partition whose two replicas take turns being the only one that is running. */
export class UncleanWorkload implements SimulatedWorkload {
  readonly #actors: Actors
  readonly #model: UncleanModel
  /** Whether the topic enables unclean elections. Otherwise an operator requests them. */
  readonly #isAutomatic: boolean
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
    this.#actors = new Actors(context)
    this.#model = new UncleanModel(context)
    this.#isAutomatic = context.cluster.random.int(2) === 0
  }

  setUp(): Promise<void> {
    return this.#actors.client('creator').createTopic(UNCLEAN_TOPIC, 1, 2, {
      'min.insync.replicas': 1,
      'unclean.leader.election.enable': this.#isAutomatic,
      'internal.segment.bytes': 1_000,
    })
  }

  start(): void {
    this.#actors.repeat('sensor', 100, (client) => {
      const producer = new KeyedProducer(client)
      return () => producer.produce(UNCLEAN_TOPIC, 1)
    })
    this.#actors.repeat('switcher', 1_000, (client) => () => this.#switchReplicas(client))
    if (!this.#isAutomatic)
      this.#actors.repeat('elector', 150, (client) => () => this.#elect(client))
  }

  check(): void {
    this.#model.check()
  }

  async finish(): Promise<void> {
    await this.#actors.stop()
    await this.context.waitUntil(
      'the replicas converge after unclean elections',
      () => this.#model.hasConverged,
    )
  }

  async #switchReplicas(client: Client): Promise<void> {
    const { image } = this.#model
    if (image === undefined || image.leader === NO_LEADER) return
    const { machines } = this.context.cluster
    const follower = image.replicas.find((id) => id !== image.leader)!
    for (const id of [follower, image.leader]) {
      const machine = machines[id - 1]!
      void machine.close()
      await client.until(async () => (machine.process?.isClosing ? undefined : true))
      await client.pause(id === follower ? 500 : 1_500)
      machine.start()
    }
  }

  async #elect(client: Client): Promise<void> {
    if (this.#model.image?.leader !== NO_LEADER) return
    await client.requestAny(ElectLeadersRequest, ElectLeadersResponse, {
      electionType: UNCLEAN,
      topicPartitions: [{ topic: UNCLEAN_TOPIC, partitions: [0] }],
      timeoutMs: client.timeoutMs / 2,
    })
  }
}
