import { ConfigResourceType } from '../../../../src/metadata/config/resource.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import {
  UpdateFeaturesRequest,
  UpdateFeaturesResponse,
} from '../../../../src/protocol/schema/update-features.ts'
import { Actors } from '../actors.ts'
import { KeyedProducer } from '../churn/keyed-producer.ts'
import type { SimulatedWorkload, SimulationContext } from '../simulated-workload.ts'
import { DEAD_LETTER_TOPIC, SHARED_TOPIC } from '../topics.ts'
import { DeliveryModel } from './delivery-model.ts'
import { SHARE_GROUP, ShareConsumer } from './share-consumer.ts'
import { ShareStateModel } from './share-state-model.ts'

const GROUP_CONFIG = {
  'share.auto.offset.reset': 'earliest',
  'errors.deadletterqueue.topic.name': DEAD_LETTER_TOPIC,
  'errors.deadletterqueue.copy.record.enable': 'true',
}

/** A queue whose records must each be accepted by a share group or reach its dead-letter topic. */
export class ShareWorkload implements SimulatedWorkload {
  readonly #producers: Actors
  readonly #members: Actors
  readonly #consumers: ShareConsumer[] = []
  readonly #state: ShareStateModel
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
    this.#producers = new Actors(context)
    this.#members = new Actors(context)
    this.#state = new ShareStateModel(context)
    new DeliveryModel(context, this.#state)
  }

  async setUp(): Promise<void> {
    const client = this.#producers.client('creator')
    await client.until(async () => {
      const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 2 }]
      const response = await client.requestAny(UpdateFeaturesRequest, UpdateFeaturesResponse, {
        featureUpdates,
      })
      // The update fails until all controllers have registered.
      return response?.errorCode === ErrorCode.NONE || undefined
    })
    await client.createTopic(SHARED_TOPIC, 1, 3)
    await client.createTopic(DEAD_LETTER_TOPIC, 1, 3, {
      'errors.deadletterqueue.group.enable': true,
    })
    await client.configure(ConfigResourceType.GROUP, SHARE_GROUP, GROUP_CONFIG)
  }

  start(): void {
    this.#producers.repeat('dispatcher', 200, (client) => {
      const producer = new KeyedProducer(client)
      return () => producer.produce(SHARED_TOPIC, client.pick([1, -1]))
    })
    for (const index of [1, 2, 3]) {
      this.#members.repeat(`worker-${index}`, 80, (client) => {
        const consumer = new ShareConsumer(client)
        this.#consumers.push(consumer)
        return () => consumer.poll()
      })
    }
  }

  async finish(): Promise<void> {
    for (const consumer of this.#consumers) consumer.isDraining = true
    await this.#producers.stop()
    await this.context.waitUntil(
      'the share group has finished all records',
      () => this.#state.isDrained,
    )
    await this.#members.stop()
  }
}
