// Generates test suites for an application of model consumers. `Oracle` checks each wait.
import { commitOffsets } from '../../../src/tools/cluster-client/group-offsets.ts'
import { Variation } from '../../support/variation.ts'
import { ClientProcess } from './client-process.ts'
import { partitionsOf } from './memberships.ts'
import type { ModelConsumer } from './model-consumer.ts'
import { Oracle, SEEDED, type SeedOrigin } from './oracle.ts'
import { Service } from './service.ts'
import { PARTITIONS, SESSION_MS, World } from './world.ts'

const GROUPS = ['billing', 'audit', 'mailer']
const TESTS = 4
const STALLS_MS = [30, 300, 1500, SESSION_MS + 1000]
/** Idle consumers repeat these requests, so each one is a less interesting moment than a step of a join. */
const FREQUENT = /^(Fetch|OffsetCommit)$|Heartbeat/

/**
 * @param isVaried false disables the {@link Variation}
 * @returns the names of the behaviours and outcomes that occurred
 * @throws Error with the broken invariant and the last steps
 */
export async function simulateSuite(seed: number, isVaried = true): Promise<ReadonlySet<string>> {
  const { seen } = await World.simulate(seed, (world) => {
    if (isVaried) world.variation = new Variation(seed)
    return new Suite(world).run()
  })
  return seen
}

class Suite {
  readonly #services: readonly Service[]
  readonly #oracle: Oracle
  #disturbancesLeft = 0
  /** Runs at an arbitrary request, which waits for it. */
  #interruption: (() => Promise<void>) | undefined
  private readonly world: World

  constructor(world: World) {
    this.world = world
    this.#services = GROUPS.slice(0, world.pick([1, 2, 2, 3])).map(
      (groupId) => new Service(world, groupId, (consumer, api) => this.#disturb(consumer, api)),
    )
    this.#oracle = new Oracle(world, this.#services)
    world.setting = this.#services.join('\n  ')
  }

  async run(): Promise<void> {
    const { world } = this
    const origin = world.variation.chance(0.25) ? this.#pickOrigin() : undefined
    const hasHistory = world.chance(0.3)
    await this.#seed(origin === undefined ? hasHistory : origin === 'shared')
    for (let i = 0; i < TESTS; i++) if (!(await this.#test(i === 0 ? origin : undefined))) return
  }

  #pickOrigin(): SeedOrigin {
    return this.world.variation.chance(0.5) ? 'shared' : 'scope'
  }

  #seed(hasRecords: boolean): Promise<void> {
    const records = hasRecords ? [{ partition: 0, value: SEEDED }] : []
    const topics = Object.entries(PARTITIONS).map(([name, partitions]) => [
      name,
      { partitions, records },
    ])
    return this.world.broker.seed({ topics: Object.fromEntries(topics) })
  }

  get #running(): readonly Service[] {
    return this.#services.filter(({ isRunning }) => isRunning)
  }

  /**
   * @param origin makes a seed the only input
   * @returns whether the application is idle, so that another test can follow
   */
  async #test(origin: SeedOrigin | undefined): Promise<boolean> {
    const { world } = this
    this.#disturbancesLeft = world.pick([0, 1, 2, 3])
    await this.#sometimesStop()
    let scope = await this.#oracle.beginTest(world.pick(['all', 'all', 'keep-topics', 'none']))
    // A test without records can end while the consumers are still rejoining.
    while (this.#running.length > 0 && world.chance(0.3)) {
      await this.#atRequest(async () => {
        await scope.end()
        scope = await this.#oracle.beginTest('all')
      })
    }
    await this.#sometimesStop()
    const used = this.#services.filter((each, i) => i === 0 || each.isRunning || world.chance(0.7))
    const topics = [...new Set(used.flatMap((each) => each.topics))]
    if (origin === 'scope') await this.#seed(true)
    if (origin !== undefined) this.#oracle.relyOnSeed(origin)
    const produces = origin === undefined && !world.variation.chance(0.05)
    if (produces && world.chance(0.25)) await this.#produceEarly(topics)
    for (const service of used) {
      service.start()
      if (world.chance(0.3)) await world.sleep(world.pick([20, 700]))
    }
    const needsAssignment = used.some(({ behaviour }) => behaviour.offsetReset === 'latest')
    if (world.chance(needsAssignment ? 0.7 : 0.2)) await this.#awaitAssignments()
    if (produces) {
      do await this.#produce(topics)
      while (world.chance(0.3))
    }
    if (produces && world.variation.chance(0.04)) await this.#oracle.produceUnread()
    const isIdle = await this.#wait()
    this.#disturbancesLeft = 0
    if (isIdle) await this.#oracle.endTest(scope)
    return isIdle
  }

  async #sometimesStop(): Promise<void> {
    for (const service of this.#running) {
      if (this.world.chance(0.12)) await service.stop(this.world.pick(['close', 'kill']))
    }
  }

  async #awaitAssignments(): Promise<void> {
    for (const service of this.#running) {
      if (service.joins) await this.#oracle.waitForAssignment(service)
      else await this.world.sleep(200)
    }
  }

  async #produce(topics: readonly string[]): Promise<void> {
    const { world } = this
    for (const topic of topics) {
      do await this.#oracle.produce(world.pick(partitionsOf([topic])))
      while (world.chance(0.5))
    }
    if (world.chance(0.4)) await world.sleep(world.pick([5, 100, 800]))
  }

  /** Produces before the stopped services start, and moves some of them past the records on purpose. */
  async #produceEarly(topics: readonly string[]): Promise<void> {
    const { world } = this
    await this.#produce(topics)
    for (const service of this.#services.filter(({ isRunning }) => !isRunning)) {
      const { state } = await world.broker.group(service.groupId).describe()
      if (/Empty|Dead/.test(state) && world.chance(0.4)) await this.#moveToEnd(service)
    }
  }

  async #moveToEnd(service: Service): Promise<void> {
    const { world } = this
    const { groupId, behaviour } = service
    const topic = world.pick(service.topics)
    const ends = world.broker
      .topic(topic)
      .partitions()
      .map(({ logEndOffset }) => logEndOffset)
    world.seen.add('deliberate offsets')
    world.note(`the test moves ${groupId} to ${topic}@${ends}`)
    this.#oracle.excuse(service, topic)
    if (world.chance(0.5)) return world.broker.group(groupId).commit({ [topic]: { ...ends } })
    const admin = new ClientProcess(world, 'admin', { ...behaviour, layout: 'single' })
    const offsets = ends.map((offset, partition) => ({ topic, partition, offset }))
    await admin.findCoordinator(groupId)
    await commitOffsets({ coordinator: () => admin }, { groupId }, offsets)
    admin.exit()
  }

  /** Ends with waits that cover every running service. */
  async #wait(): Promise<boolean> {
    const { world } = this
    const hasMembers = this.#running.some(({ joins }) => joins)
    if (hasMembers && world.chance(0.6) && !(await this.#oracle.waitForIdle([]))) return false
    if (world.chance(0.5)) return this.#oracle.waitForIdle(this.#running)
    for (const service of this.#running) {
      if (!(await this.#oracle.waitForProcessed(service))) return false
    }
    return true
  }

  #atRequest(action: () => Promise<void>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#interruption = () => action().then(resolve, reject)
    })
  }

  async #disturb(consumer: ModelConsumer, api: string): Promise<void> {
    const { world } = this
    const weight = FREQUENT.test(api) ? 0.25 : 1
    const interruption = world.chance(0.25 * weight) ? this.#interruption : undefined
    if (interruption !== undefined) {
      this.#interruption = undefined
      world.seen.add(`reset before ${api}`)
      await interruption()
    }
    if (this.#disturbancesLeft === 0 || !world.chance(0.15 * weight)) return
    this.#disturbancesLeft--
    const kind = world.pick(['stall', 'stall', 'reconnect', 'reconnect', 'close', 'kill', 'seek'])
    world.seen.add(kind)
    if (kind === 'seek') consumer.skipsNext = true
    else if (kind === 'close' || kind === 'kill') consumer[kind]()
    else consumer.process.stall(world.pick(STALLS_MS))
    if (kind === 'reconnect') consumer.process.disconnect(api)
  }
}
