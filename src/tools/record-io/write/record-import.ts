import type { Problem } from '../../../util/key-path.ts'
import { visibleTopicConfigs } from '../../admin/configs.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { knownTopic } from '../../cluster-client/metadata.ts'
import type { Producer } from '../../cluster-client/producer-batches.ts'
import { requireNoOtherWriter } from '../../schema-registry/administration.ts'
import { requireNoWriteRule } from '../../schema-registry/contracts.ts'
import { encodedData, setSchemaId } from '../../schema-registry/decoding/framing.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import { unlessAbsent } from '../../schema-registry/registry-error.ts'
import { EventBlock } from '../read/event-block.ts'
import { chunksOf, type RecordSource, type SourceRecord } from '../read/record-source.ts'
import { ExportedSchemas } from '../schemas/exported-schemas.ts'
import type { RenumberingChoice } from '../schemas/schema-id-evidence.ts'
import { isLocal, SchemaImport, type SchemaTarget } from '../schemas/schema-import.ts'
import type { Expiry } from './expiry.ts'
import type { FailedWrite, ResumeAdvice } from './failure-report.ts'
import type { PackedSource, RecordContent } from './packed-records.ts'
import { packed, unpacked } from './packed-source.ts'
import { Partitioner, type PartitionRows, roundsOf } from './partitioning.ts'
import { RecordSummary, type TopicConfigs, validatedParts } from './record-summary.ts'
import type { ValidationOptions } from './topic-validation.ts'
import { type Guard, type ProducedBatch, TopicWriter } from './topic-writer.ts'
import { type Batch, WriteProgress } from './write-progress.ts'

/** A topic as it will be when the records are written. */
export interface ImportTopic {
  readonly partitions: number
  readonly configs: TopicConfigs
  /** Undefined if the topic does not exist yet. */
  readonly topicId?: string
  /** Set if the user may not read the configs, so that all are unknown. */
  readonly areConfigsDenied?: boolean
}

/** How a command sends its batches. */
export interface Sending {
  readonly producer?: Producer | undefined
  readonly guard?: Guard | undefined
  /** Called after each batch. */
  readonly onWritten?: (topic: string, batch: ProducedBatch) => void
}

export interface WriteOptions extends Sending {
  readonly brokers: Brokers
  /** The topics to write. The records of other topics are skipped. */
  readonly topics: ReadonlyMap<string, ImportTopic>
  /** Supplies missing timestamps. */
  readonly nowMs: () => number
  /** The result of {@link RecordImport.progress} (default: nothing was written before). */
  readonly progress?: WriteProgress
  /** Replaces the checked input with records of the same kind, such as those of a replay. */
  readonly source?: RecordSource | undefined
  /** The number of that source's records to collect for a write (default: each chunk is written immediately). */
  readonly dueCount?: number | undefined
}

const hasPlainKey = (record: RecordContent): boolean =>
  record.key !== null && encodedData(record, 'key') === undefined

/**
 * Loads records in two passes, so that an invalid input writes nothing and a large one needs little
 * memory. Call {@link read}, {@link check}, {@link checkSchemas}, {@link validate},
 * {@link registerSchemas} and {@link write}, in this order.
 */
export class RecordImport {
  /** The records of each topic, in the order of their first appearance. */
  readonly summaries = new Map<string, RecordSummary>()
  readonly schemas = new ExportedSchemas()
  /** Whether any key has no schema. */
  hasPlainKeys = false
  /** The same records in packed form, which a write then uses. They must have no schemas. */
  packed: PackedSource | undefined
  /** The schemas of Avro files, by topic. They have an id after their registration. */
  readonly #avroSchemas = new Map<string, { readonly schema: string; id?: number }>()
  #registry: SchemaTarget['schemas'] | undefined
  readonly #warnings = new Set<string>()
  #schemaImport: SchemaImport | undefined
  #renumbering: RenumberingChoice = {}
  #hasPartitions = false
  #progress: WriteProgress | undefined
  private readonly source: RecordSource

  private constructor(source: RecordSource) {
    this.source = source
  }

  /** Reads and validates the whole input. @throws TypeError */
  static async read(source: RecordSource, onRead?: (count: number) => void): Promise<RecordImport> {
    const input = new RecordImport(source)
    for await (const chunk of chunksOf(source)) {
      if (chunk instanceof EventBlock) input.#addBlock(chunk)
      else for (const each of chunk) input.#addRecord(each)
      onRead?.(input.count)
    }
    return input
  }

  /** Like {@link read}, for records that have valid partitions and no timestamps. */
  static async readPacked(source: PackedSource): Promise<RecordImport> {
    const input = new RecordImport(unpacked(source))
    input.packed = source
    for await (const each of source()) input.#summaryOf(each.topic).addRows(each)
    return input
  }

  #addRecord(source: SourceRecord): void {
    const { at, topic, record, schemas, avroSchema, partitionCount, warnings = [] } = source
    this.#summaryOf(topic).add(at, record, partitionCount)
    this.#hasPartitions ||= record.partition !== undefined
    this.hasPlainKeys ||= hasPlainKey(record)
    for (const warning of warnings) this.#warnings.add(warning)
    if (schemas !== undefined) this.schemas.add(at, schemas)
    if (avroSchema !== undefined) this.#avroSchemas.set(topic, { schema: avroSchema })
  }

  #addBlock({ topic, records, warnings }: EventBlock): void {
    if (records.count === 0) return
    const rows = records.rows()
    this.#summaryOf(topic).addRows({ records, rows })
    this.hasPlainKeys ||= rows.some(
      (row) => records.hasKey(row) && hasPlainKey(records.recordAt(row)),
    )
    for (const warning of warnings) this.#warnings.add(warning)
  }

  #summaryOf(topic: string): RecordSummary {
    let summary = this.summaries.get(topic)
    if (summary === undefined) {
      summary = new RecordSummary()
      this.summaries.set(topic, summary)
    }
    return summary
  }

  /** The subjects of the schemas in the input. */
  get subjects(): string[] {
    const avro = [...this.#avroSchemas.keys()].map((topic) => `${topic}-value`)
    return [...new Set([...this.schemas.schemas.map(({ subject }) => subject), ...avro])]
  }

  /** Returns the schema of the Avro file from which a topic's values come. */
  avroSchemaOf(topic: string): string | undefined {
    return this.#avroSchemas.get(topic)?.schema
  }

  get count(): number {
    return [...this.summaries.values()].reduce((sum, { count }) => sum + count, 0)
  }

  /** The number of records that the last {@link write} has written, even if it failed. */
  get written(): number {
    return this.#progress?.written ?? 0
  }

  /**
   * @returns warnings
   * @throws KafkaError if a topic would reject a record
   */
  check(topics: ReadonlyMap<string, ImportTopic>, nowMs: number): string[] {
    return this.findProblems(topics, nowMs).map(({ message }) => message)
  }

  /** Returns the limits by which a topic's next retention check can delete records of this input. */
  findExpiries(topic: string, { partitions, configs }: ImportTopic, nowMs: number): Expiry[] {
    return this.summaries.get(topic)?.findExpiries(topic, partitions, configs, nowMs) ?? []
  }

  /** Like {@link check}, but each warning about a record has its place. */
  findProblems(topics: ReadonlyMap<string, ImportTopic>, nowMs: number): Problem[] {
    const warnings = [...topics].flatMap(
      ([name, { partitions, configs }]) =>
        this.summaries.get(name)?.check(name, partitions, configs, nowMs) ?? [],
    )
    for (const [name, { areConfigsDenied }] of topics) {
      if (!areConfigsDenied) continue
      warnings.push({
        message: `The records are not checked against the configs of topic ${name}, because the DescribeConfigs permission is missing`,
      })
    }
    return [...[...this.#warnings].map((message) => ({ message })), ...warnings]
  }

  /**
   * Checks that the records can be adapted to a registry, which is opened only if the input has schemas.
   *
   * @throws TypeError if it is unclear whether a record uses a schema whose id may change
   */
  async checkSchemas(
    open: () => Promise<SchemaRegistry | SchemaTarget>,
    choice: RenumberingChoice = {},
  ): Promise<void> {
    const { schemas } = this.schemas
    if (schemas.length + this.#avroSchemas.size === 0) return
    const opened = await open()
    const target = 'register' in opened ? { schemas: opened, formats: opened.formats } : opened
    this.#renumbering = choice
    this.#registry = target.schemas
    this.#schemaImport = new SchemaImport(schemas, this.source, target, choice)
    await this.#schemaImport.check()
    for (const topic of this.#avroSchemas.keys()) {
      // A new version inherits the rules of the latest one.
      const latest = await unlessAbsent(target.schemas.version(`${topic}-value`, 'latest'))
      requireNoWriteRule(latest?.ruleSet, latest?.subject)
    }
  }

  /**
   * Applies the topics' schema validation, as if {@link registerSchemas} had run. This reads the input
   * again, but only if a topic is validated.
   *
   * @returns warnings
   * @throws KafkaError if a topic would reject a record
   */
  async validate(
    targets: ReadonlyMap<string, ImportTopic>,
    options: ValidationOptions,
  ): Promise<string[]> {
    const topics = new Map(
      [...targets].filter(
        ([name, { configs }]) => this.summaries.has(name) && validatedParts(configs).length > 0,
      ),
    )
    if (topics.size === 0) return []
    const { validateRecords } = await import('./topic-validation.ts')
    const input = {
      source: this.source,
      topics,
      schemas: this.#registry === undefined ? [] : this.schemas.schemas,
      avroSchemas: this.#avroSchemas,
      renumbering: this.#renumbering,
    }
    return validateRecords(input, options)
  }

  /**
   * Returns the progress with which a write starts.
   *
   * @param token from the error of an earlier attempt
   * @throws TypeError if it does not fit the input
   */
  progress(topics: ReadonlyMap<string, ImportTopic>, token?: string): WriteProgress {
    return new WriteProgress(`${this.count}${this.#hasPartitions ? 'p' : ''}`, topics, token)
  }

  /**
   * Registers the schemas that {@link checkSchemas} has checked.
   *
   * @returns warnings
   * @throws RegistryError
   */
  async registerSchemas(brokers: Brokers): Promise<string[]> {
    const registry = this.#registry
    if (registry === undefined) return []
    const warnings = await this.#schemaImport!.register(() => requireNoOtherWriter(brokers))
    for (const [topic, entry] of this.#avroSchemas) {
      if (isLocal(registry)) await requireNoOtherWriter(brokers)
      entry.id = (await registry.register(`${topic}-value`, { schema: entry.schema })).id
    }
    return warnings
  }

  /** @throws KafkaError */
  async write(options: WriteOptions): Promise<void> {
    const { brokers, topics, nowMs, guard, source, progress = this.progress(topics) } = options
    const producer = options.producer && progress.attempt.begin(options.producer)
    const common = { nowMs, guard, producer, late: progress.late }
    this.#progress = progress
    const writers = new Map<string, TopicWriter>()
    for (const [name, { partitions, configs }] of topics) {
      if (!this.summaries.has(name)) continue
      const maxBatchBytes = Number(configs('max.message.bytes') ?? Number.POSITIVE_INFINITY)
      const topic = { name, partitions, maxBatchBytes }
      const onWritten = ({ partition, records, rows }: PartitionRows, produced: ProducedBatch) => {
        progress.add({ topic: name, partition, records, rows })
        options.onWritten?.(name, produced)
      }
      writers.set(name, new TopicWriter(brokers, topic, { ...common, onWritten }))
    }
    if (writers.size === 0) return
    const checked = this.packed ?? packed(this.#withFinalIds(this.source))
    await progress.verify(flattened(partitioned(checked, topics)))
    const input = source ? packed(this.#withFinalIds(source), options.dueCount ?? 0) : checked
    for await (const { topic, rounds } of partitioned(input, topics)) {
      const writer = writers.get(topic)!
      try {
        await writer.write(rounds.map((parts) => parts.map((part) => progress.unwritten(part))))
      } finally {
        progress.endStep(topic, writer.unconfirmed)
      }
    }
  }

  /** Gives the records the schema ids of the target's registry. */
  #withFinalIds(source: RecordSource): RecordSource {
    const schemaImport = this.#schemaImport
    const avroSchemas = this.#avroSchemas
    if (schemaImport === undefined && avroSchemas.size === 0) return source
    return async function* () {
      for await (const chunk of source()) {
        const adapted = (await schemaImport?.adapt(chunk)) ?? chunk
        for (const { topic, record, avroSchema } of adapted) {
          if (avroSchema) setSchemaId(record.value!, avroSchemas.get(topic)!.id!)
        }
        yield adapted
      }
    }
  }

  /**
   * Runs the steps that write. If one fails, its error also reports which records were written.
   *
   * @param advise is absent if the caller accepts no resume token
   */
  async reportingProgress(
    steps: () => Promise<void>,
    advise?: ResumeAdvice,
    eventOf?: (error: Error) => FailedWrite['event'],
  ): Promise<void> {
    try {
      await steps()
    } catch (error) {
      if (error instanceof Error && this.#progress !== undefined) {
        this.#progress.addTo(error, this.count, advise, eventOf?.(error))
      }
      throw error
    }
  }
}

interface PartitionedRecords {
  readonly topic: string
  /** They must be read before the next step. */
  readonly rounds: IteratorObject<readonly Batch[]>
}

/** Reads an input, and divides the records of these topics among their partitions. */
async function* partitioned(
  source: PackedSource,
  topics: WriteOptions['topics'],
): AsyncGenerator<PartitionedRecords> {
  const partitioners = new Map(
    [...topics].map(([name, each]) => [name, new Partitioner(each.partitions)]),
  )
  for await (const { topic, records, rows } of source()) {
    const partitioner = partitioners.get(topic)
    if (partitioner === undefined) continue
    const { partitions } = partitioner
    const cut = partitions === 1 ? [rows].values() : roundsOf(records, rows, partitions)
    const divide = (round: readonly number[]): Batch[] =>
      partitioner.divide(records, round).map((part) => ({ topic, ...part }))
    yield { topic, rounds: Iterator.from<readonly number[]>(cut).map(divide) }
  }
}

async function* flattened(steps: AsyncIterable<PartitionedRecords>): AsyncGenerator<Batch> {
  for await (const { rounds } of steps) {
    for (const parts of rounds) yield* parts
  }
}

/** Describes an existing topic. @throws KafkaError */
export async function describeTarget(brokers: Brokers, topic: string): Promise<ImportTopic> {
  const { partitions, topicId } = await knownTopic(brokers, topic)
  const configs = await visibleTopicConfigs(brokers, topic)
  return {
    topicId,
    partitions: partitions.length,
    configs: (name) => configs?.find((each) => each.name === name)?.value,
    areConfigsDenied: configs === undefined,
  }
}
