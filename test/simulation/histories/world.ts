import { join } from 'node:path'
import {
  type BrokerSnapshot,
  type RunningBrokers,
  type RunningCluster,
  type Seed,
  startBroker,
  startCluster,
} from '../../../src/index.ts'
import { warningLog } from '../../support/warning-log.ts'
import type { Clone, Contents } from './contents.ts'
import { describeSeed } from './generator.ts'
import { Model, type Startup } from './model.ts'
import { Site } from './site.ts'

/** The options of a start. */
export interface Command extends Startup {
  /** The position of the clone among the seeds. */
  readonly clonePosition?: number
  /** A seed that the model does not apply. */
  readonly extraSeed?: Seed
  readonly config?: Readonly<Record<string, string>>
}

export interface Place {
  readonly brokers: number
  /** Undefined for a broker in memory. */
  readonly directory: string | undefined
  readonly clock: 'system' | 'virtual'
  /** Whether `samsa start` has used the directory, so that a stricter clean-up needs a confirmation. */
  readonly isProtected: boolean
}

export interface Snapshot {
  readonly name: string
  readonly value: BrokerSnapshot
  readonly contents: Contents
}

/** The current broker of a history, and the snapshots and clones of all its brokers. */
export class World {
  readonly steps: string[] = []
  /** The names of the situations that have occurred. */
  readonly events = new Set<string>()
  readonly snapshots: Snapshot[] = []
  readonly clones: Clone[] = []
  /** The latest time that a virtual clock has shown. Resets and restarts turn the clock back. */
  latestMs = 0
  place!: Place
  site!: Site
  command: Command = { seeds: [] }
  #broker: RunningBrokers | undefined
  readonly root: string

  constructor(root: string) {
    this.root = root
  }

  get broker(): RunningBrokers {
    return this.#broker!
  }

  get model(): Model {
    return this.site.model
  }

  readonly log = (line: string): void => void this.steps.push(`      ${line}`)

  pathOf({ name }: Clone): string {
    return join(this.root, name)
  }

  /** Leaves the current broker and its producers for an empty place. */
  async moveTo(place: Place): Promise<void> {
    await this.close()
    this.place = place
    this.site = new Site(new Model(place.brokers), this.log)
    this.log(JSON.stringify({ ...place, directory: place.directory !== undefined }))
  }

  /** Starts the broker. The caller updates the model's state. */
  async start(command: Command): Promise<void> {
    const { seeds, clone, clonePosition = 0, extraSeed, config = {} } = command
    const { brokers, directory, clock } = this.place
    const seed: (Seed | string)[] = [...seeds, ...(extraSeed ? [extraSeed] : [])]
    const described = seeds.map(describeSeed)
    if (clone !== undefined) {
      seed.splice(clonePosition, 0, this.pathOf(clone))
      described.splice(clonePosition, 0, clone.name)
    }
    this.log(`start with [${described.join(', ')}] and ${JSON.stringify(config)}`)
    const { logger } = warningLog()
    const options = { seed, config, clock, logger, controlPort: 0, ...(directory && { directory }) }
    this.#broker = await (brokers === 1
      ? startBroker({ ...options, profile: 'fast' })
      : startCluster({ ...options, profile: 'fast', brokers }))
    this.command = command
    this.model.noteStart(command)
    await this.reconnect()
  }

  async reconnect(): Promise<void> {
    this.site.client.connect(this.broker.bootstrapServers)
    for (const producer of this.site.producers.values())
      producer.noteRestart(this.broker.clock.now())
    if (this.place.brokers > 1) await (this.broker as RunningCluster).waitForInSync()
  }

  async close(): Promise<void> {
    const broker = this.#broker
    this.#broker = undefined
    this.site?.client.close()
    await broker?.close()
  }
}
