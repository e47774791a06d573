import type { Clock } from '../env/time/clock.js'
import { Admin } from '../observe/admin/admin.js'
import { InspectedTopic } from '../observe/inspect/topics.js'
import type { Running } from '../observe/running-server.js'
import { ErrorCode, KafkaError } from '../protocol/errors.js'
import { checkRecord, type RecordSeed } from '../records/record-seed.js'
import type { TestedTopic } from './running-broker.js'
import { SeedLoader } from './seed/seed-loader.js'

export interface TestTopicOptions {
  readonly running: () => Running
  /** Like {@link running}. @throws BrokerFailedError if a broker has failed */
  readonly usable: () => Running
  /** The pacing clock. */
  readonly clock: Clock
  /** The logical time, used for record timestamps. */
  readonly nowMs: () => number
}

/** A topic handle that can also produce records. */
export class TestTopic extends InspectedTopic implements TestedTopic {
  constructor(
    name: string,
    private readonly options: TestTopicOptions,
  ) {
    super(name, options.running, options.clock)
  }

  async produce(...records: readonly (RecordSeed | string)[]): Promise<void> {
    const seeds = records.map((each) => (typeof each === 'string' ? { value: each } : each))
    for (const [i, seed] of seeds.entries()) checkRecord(`records[${i}]`, seed)
    const { usable, nowMs } = this.options
    const { config } = usable().services
    if (!this.exists() && !config.current.get('auto.create.topics.enable')) {
      throw new KafkaError(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        `Topic ${this.name} does not exist`,
      )
    }
    const loader = new SeedLoader({ running: usable(), admin: new Admin(usable), nowMs })
    // Unlike a seed, a producer does not get more partitions by naming them.
    const created = this.exists() ? {} : { partitions: config.current.get('num.partitions') }
    await loader.apply({ topics: { [this.name]: { ...created, records: seeds } } })
  }
}
