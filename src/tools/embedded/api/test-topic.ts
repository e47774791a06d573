import type { Logger } from '../../../env/logger.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { Admin } from '../../admin/admin.ts'
import type { RecordQuery, RecordView } from '../../admin/views.ts'
import { unavailableError, waitForNewLeaders } from '../../diagnostics/inspect/leader-state.ts'
import { InspectedTopic } from '../../diagnostics/inspect/topics.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import {
  type SchemaOverride,
  SchemaResolver,
  type TopicBindings,
} from '../../record-io/schemas/topic-binding.ts'
import { hasSubject } from '../../record-io/schemas/topic-schemas.ts'
import { checkRecord, objectAt, type RecordSeed } from '../../record-io/values/record-seed.ts'
import type { LazyRegistry } from '../../schema-registry/lazy-registry.ts'
import { SCHEMAS_TOPIC } from '../../schema-registry/model.ts'
import { IncompleteResultError } from '../checks/incomplete-result-error.ts'
import { RECORD_QUERY, type UsageChecks } from '../checks/usage-checks.ts'
import { SeedLoader } from '../seed/seed-loader.ts'
import { withNumericTimes } from './query-times.ts'
import type { TestedTopic, TopicSchemas } from './running-broker.ts'

/** Limit on the records of a query without `max`, so that they fit in the heap. */
const MAX_RECORDS = 1_000_000

export interface TestTopicOptions {
  readonly instruments: {
    readonly checks: UsageChecks
    readonly schemas: LazyRegistry
    readonly logger: Logger
  }
  /** The caller's schemas, which override those of the seeds. */
  readonly schemas: TopicSchemas
  /** Resolves when the seeds in progress have ended. They may specify the topic's partitions and schemas. */
  readonly earlierSeeds: () => Promise<void>
  readonly onProduce: () => void
  readonly onRead: () => void
  readonly bindings: () => TopicBindings
  readonly running: () => LocalBrokers
  /** Like {@link running}. @throws BrokerFailedError if a broker has failed */
  readonly usable: () => LocalBrokers
  /** The pacing clock. */
  readonly clock: Clock
  /** The logical time, used for record timestamps. */
  readonly nowMs: () => number
}

/** @throws TypeError */
function overrideOf(schemas: TopicSchemas, part: 'key' | 'value'): SchemaOverride {
  const option = `${part}Schema` as const
  const given = schemas[option]
  if (given === undefined || given === null) return given
  if (typeof given === 'string') return { subject: given }
  if (typeof objectAt(option, given, ['subject', 'version', 'message']).subject === 'string')
    return given
  throw new TypeError(`${option}.subject must be a subject name`)
}

/** A topic handle that can also produce records. */
export class TestTopic extends InspectedTopic implements TestedTopic {
  private readonly options: TestTopicOptions

  constructor(name: string, options: TestTopicOptions) {
    super(name, options.running, options.clock)
    this.options = options
    objectAt('schemas', options.schemas, ['keySchema', 'valueSchema'])
  }

  override async records(given: RecordQuery = {}): Promise<readonly RecordView[]> {
    await this.#check('records', given)
    const query = withNumericTimes(given)
    const mayExceed = query.max === undefined && this.offsetCount(query) > MAX_RECORDS
    if (mayExceed && (await super.count({ ...query, max: MAX_RECORDS + 1 })) > MAX_RECORDS) {
      throw new IncompleteResultError(
        `Topic ${this.name} has more than ${MAX_RECORDS} records: read it in parts with partition, from and max`,
      )
    }
    const records = await super.records(query)
    return query.decode === false ? records : this.decode(records)
  }

  override async count(query: RecordQuery = {}): Promise<number> {
    await this.#check('count', query)
    return super.count(withNumericTimes(query))
  }

  /** Returns an upper bound on the record count. Transactions and compaction can leave fewer records. */
  offsetCount({ partition, from = 0 }: RecordQuery): number {
    return this.selectPartitions(partition).reduce(
      (sum, each) => sum + Math.max(0, each.highWatermark - Math.max(from, each.logStartOffset)),
      0,
    )
  }

  /** @throws KafkaError if a partition (default: any) has no leader, so that its records would be missing */
  requireLeaders(partition?: number): void {
    const offline = this.selectPartitions(partition).find(({ isAvailable }) => !isAvailable)
    if (offline === undefined) return
    throw unavailableError(this.options.running(), this.name, offline.partition)
  }

  /** Adds the decoded keys and values to records of this topic. */
  async decode<R extends RecordView>(records: readonly R[]): Promise<readonly R[]> {
    const { bindings, instruments } = this.options
    if (!this.#hasRegistry && !bindings().has(this.name)) return records
    const { decodeRecords } = await import('./record-schemas.ts')
    const schemas = () => instruments.schemas.get()
    return decodeRecords({ schemas, bindings, logger: instruments.logger }, this.name, records)
  }

  produce(...records: readonly (RecordSeed | string)[]): Promise<void> {
    return this.produceAll(records)
  }

  /** Produces a list, which can be too long to pass as arguments. */
  async produceAll(records: readonly (RecordSeed | string)[]): Promise<void> {
    const seeds = records.map((each) => (typeof each === 'string' ? { value: each } : each))
    for (const [i, seed] of seeds.entries()) checkRecord(`records[${i}]`, seed)
    const { usable, nowMs, earlierSeeds } = this.options
    await earlierSeeds()
    const { config } = usable().services
    if (!this.exists() && !config.current.get('auto.create.topics.enable')) {
      throw new KafkaError(
        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        `Topic ${this.name} does not exist`,
      )
    }
    const serialized = await this.#serialize('value', await this.#serialize('key', seeds))
    const registry = () => this.options.instruments.schemas.get()
    const loader = new SeedLoader({
      running: usable(),
      admin: new Admin(usable),
      nowMs,
      registry,
      // A single record cannot be written in part.
      skipsValidation: records.length === 1,
      actsAsProducer: true,
    })
    await loader.apply({ topics: { [this.name]: { records: serialized } } })
    this.options.onProduce()
  }

  async #serialize(
    part: 'key' | 'value',
    records: readonly RecordSeed[],
  ): Promise<readonly RecordSeed[]> {
    const { schemas, bindings, instruments } = this.options
    const binding = bindings().get(this.name)
    const override = overrideOf(schemas, part)
    if (override === undefined && binding?.plain?.[part]) return records
    const resolver = new SchemaResolver({
      topic: this.name,
      binding,
      overrides: { [part]: override },
      hasSubject: async (subject) =>
        this.#hasRegistry && hasSubject(await instruments.schemas.get(), subject),
    })
    const schema = await resolver.resolve(part)
    if (schema === undefined) return records
    const { serializeRecords } = await import('./record-schemas.ts')
    const registry = await instruments.schemas.get()
    const onWarning = (message: string): void =>
      instruments.checks.warn(`Topic ${this.name}, ${message}`)
    return serializeRecords(registry, schema, part, records, onWarning)
  }

  get #hasRegistry(): boolean {
    return this.options.running().services.metadata.topicsByName.has(SCHEMAS_TOPIC)
  }

  async #check(method: string, query: RecordQuery): Promise<void> {
    const { checks } = this.options.instruments
    checks.options(method, query, RECORD_QUERY)
    checks.topic(this.name, query.partition)
    await waitForNewLeaders(this.options.running, this.options.clock, [this.name], query.partition)
    this.requireLeaders(query.partition)
    if (this.exists()) this.options.onRead()
  }
}
