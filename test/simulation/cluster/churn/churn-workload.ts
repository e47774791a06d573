import { Operator } from '../../../support/cluster/operator.ts'
import { Actors } from '../actors.ts'
import type { ModelClient } from '../model-client.ts'
import type { SimulatedWorkload, SimulationContext } from '../simulated-workload.ts'
import { LONG_LIVED_TOPIC, TOPICS } from '../topics.ts'
import { KeyedProducer } from './keyed-producer.ts'
import { randomFetch } from './random-fetch.ts'
import { randomLookup } from './random-lookup.ts'
import { TopicAdmin } from './topic-admin.ts'
import { TransactionalProducer } from './transactional-producer.ts'

/** Writes and reads topics while they are reconfigured, compacted, reassigned, deleted and recreated. */
export class ChurnWorkload implements SimulatedWorkload {
  readonly #actors: Actors
  readonly #operator: Operator
  #operating = Promise.resolve()
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
    this.#actors = new Actors(context)
    const partitions = [{ topic: LONG_LIVED_TOPIC, partition: 0 }]
    const client = this.#actors.client('reassigner')
    this.#operator = new Operator(client, context.cluster.brokerIds, partitions, 3_000)
  }

  async setUp(): Promise<void> {
    const admin = this.#admin(this.#actors.client('creator'))
    for (const topic of TOPICS) await admin.createTopic(topic)
  }

  start(): void {
    const actors = this.#actors
    const { cluster, fail } = this.context
    actors.repeat('configurer', 500, (client) => () => this.#admin(client).alterConfigs())
    actors.repeat('trimmer', 700, (client) => () => this.#admin(client).deleteRecords())
    actors.repeat('recreator', 1_500, (client) => () => this.#admin(client).recreateTopic())
    actors.repeat('seeker', 200, (client) => () => randomLookup(client))
    for (const acks of [1, -1] as const) {
      actors.repeat(acks === 1 ? 'acks-1' : 'acks-all', 100, (client) => {
        const producer = new KeyedProducer(client)
        return () => producer.produce(client.pick(TOPICS), acks)
      })
    }
    for (const version of [1, 2] as const) {
      actors.repeat(`txn-${version}`, 150, (client) => {
        const producer = new TransactionalProducer(client, version)
        return () => producer.runTransaction()
      })
    }
    for (const index of [1, 2, 3, 4]) {
      actors.repeat(
        `reader-${index}`,
        120,
        (client) => () => randomFetch(client, cluster.brokerIds),
      )
    }
    this.#operating = this.#operator.run().catch(fail)
  }

  async finish(): Promise<void> {
    this.#operator.stop()
    await this.#actors.stop()
    await this.context.cluster.world.run(this.#operating)
  }

  #admin(client: ModelClient): TopicAdmin {
    return new TopicAdmin(client, this.context.scenario.flushesEveryAppend)
  }
}
