import { type Behaviour, ModelConsumer, Truth } from './model-consumer.ts'
import type { World } from './world.ts'

const TOPICS = [['orders'], ['orders'], ['payments'], ['orders', 'payments']]

function randomBehaviour(world: World, groupId: string): Behaviour {
  const identity = world.pick(['distinct', 'distinct', 'shared', 'shared', 'null', 'second'])
  const hasSecondId = identity === 'second'
  world.seen.add(`${identity} client id`)
  return {
    groupId,
    clientId: { distinct: groupId, second: groupId, shared: 'default', null: null }[identity],
    secondId: hasSecondId ? `${groupId}-2` : undefined,
    layout: world.pick(
      hasSecondId ? ['java', 'kafkajs'] : ['single', 'java', 'java', 'kafkajs', 'franz-go'],
    ),
    protocol: world.pick(['classic', 'classic', 'KIP-848', 'assign']),
    offsetReset: world.pick(['earliest', 'earliest', 'latest']),
    commits: world.pick(['manual', 'positions', 'handled']),
    fetches: world.pick(['names', 'ids', 'sessions']),
    prefetches: world.chance(0.5),
    handlerMs: world.pick([0, 5, 120]),
    intervalMs: world.pick([500, 1000]),
  }
}

/** One group of the application, whose processes restart after they exit. */
export class Service {
  readonly behaviour: Behaviour
  readonly truth = new Truth()
  /** The topics of each process. */
  readonly subscriptions: readonly (readonly string[])[]
  readonly topics: readonly string[]
  readonly consumers = new Set<ModelConsumer>()
  isRunning = false
  #runs: Promise<void>[] = []
  #starts = 0
  private readonly world: World
  readonly groupId: string
  private readonly beforeRequest: (consumer: ModelConsumer, api: string) => Promise<void>

  constructor(
    world: World,
    groupId: string,
    beforeRequest: (consumer: ModelConsumer, api: string) => Promise<void>,
  ) {
    this.world = world
    this.groupId = groupId
    this.beforeRequest = beforeRequest
    this.behaviour = randomBehaviour(world, groupId)
    const first = world.pick(TOPICS)
    const second = world.chance(0.7) ? first : world.pick(TOPICS)
    this.subscriptions = this.joins && world.chance(0.3) ? [first, second] : [first]
    this.topics = [...new Set(this.subscriptions.flat())]
  }

  get joins(): boolean {
    return this.behaviour.protocol !== 'assign'
  }

  /** The topics that all of its processes read. */
  get commonTopics(): readonly string[] {
    return this.topics.filter((topic) => this.subscriptions.every((each) => each.includes(topic)))
  }

  /** Whether no client id tells the fetches of two services apart. */
  resembles(other: Service): boolean {
    if (other === this || !this.topics.some((topic) => other.topics.includes(topic))) return false
    const hasOwnFetchId = ({ behaviour }: Service) =>
      behaviour.secondId !== undefined && behaviour.layout === 'kafkajs'
    if (hasOwnFetchId(this) || hasOwnFetchId(other)) return true
    return this.behaviour.clientId === other.behaviour.clientId
  }

  start(): void {
    if (this.isRunning) return
    this.isRunning = true
    this.#runs = this.subscriptions.map((topics) => this.#supervise(topics))
  }

  async stop(how: 'close' | 'kill'): Promise<void> {
    this.isRunning = false
    for (const consumer of this.consumers) consumer[how]()
    await Promise.all(this.#runs)
  }

  toString(): string {
    return `${Object.values(this.behaviour).map(String).join(' ')} ${this.subscriptions.join('|')}`
  }

  async #supervise(topics: readonly string[]): Promise<void> {
    const { world, behaviour, truth } = this
    while (this.isRunning) {
      const consumer = new ModelConsumer(
        world,
        `${this.groupId}#${++this.#starts}`,
        behaviour,
        topics,
        truth,
      )
      consumer.process.beforeRequest = (api) => this.beforeRequest(consumer, api)
      this.consumers.add(consumer)
      await consumer.run()
      this.consumers.delete(consumer)
      await world.sleep(world.pick([10, 300]))
    }
  }
}
