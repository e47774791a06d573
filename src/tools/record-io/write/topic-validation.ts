// Applies the broker's schema validation to records before any of them is written.

import type { SchemaCheck } from '../../../broker/schema-validator.ts'
import { silentLogger } from '../../../env/logger.ts'
import { systemClocks } from '../../../env/time/clock.ts'
import { yieldToEventLoop } from '../../../env/time/scheduler.ts'
import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { STRATEGY_PACKAGE, VALIDATION_SETTING } from '../../../metadata/config/schema-validation.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import { buildBatch, HEADER_SIZE } from '../../../protocol/records/index.ts'
import { groupByTopic } from '../../../protocol/topic-partition.ts'
import { describeConfigs } from '../../admin/configs.ts'
import type { Brokers } from '../../cluster-client/brokers.ts'
import { fetchMetadata } from '../../cluster-client/metadata.ts'
import { setSchemaId } from '../../schema-registry/decoding/framing.ts'
import { Formats } from '../../schema-registry/formats.ts'
import { SchemasLog } from '../../schema-registry/schemas-log.ts'
import type { SchemaState } from '../../schema-registry/state/schema-state.ts'
import { DEFAULT_CONTEXT } from '../../schema-registry/state/subject-name.ts'
import type { RejectedRecord } from '../../schema-registry/validation/batch-check.ts'
import { BatchCheck, type BatchCheckOptions } from '../../schema-registry/validation/batch-check.ts'
import { SubjectLookup } from '../../schema-registry/validation/subject-lookup.ts'
import type { RecordSource, SourceRecord } from '../read/record-source.ts'
import type { ExportedSchema } from '../schemas/exported-schemas.ts'
import { NEW_VERSION, PlannedState } from '../schemas/planned-state.ts'
import type { RenumberingChoice } from '../schemas/schema-id-evidence.ts'
import { MAX_BATCH_BYTES } from './partitioning.ts'
import { batches } from './produce-records.ts'
import { rejection, type TopicConfigs, validatedParts } from './record-summary.ts'
import { type SerializerAdvice, withNextStep } from './validation-advice.ts'

const MAX_NAMED_RECORDS = 5

export interface ValidationSettings {
  readonly isEnabled: boolean
  /** Whether payloads must also match their schemas. */
  readonly decodes: boolean
}

export interface ValidationOptions {
  readonly brokers: Brokers
  /** Default: those that the leader of a topic reports. */
  readonly settings?: ValidationSettings
  readonly serializerAdvice?: SerializerAdvice
  /** Provides running workers (default: temporary ones). */
  readonly registry?: (() => Promise<{ readonly formats: Formats }>) | undefined
}

export interface ValidationInput {
  readonly source: RecordSource
  /** The validated topics. */
  readonly topics: ReadonlyMap<string, { readonly configs: TopicConfigs }>
  /** The exported schemas that will be registered. */
  readonly schemas: readonly ExportedSchema[]
  /** The schemas of Avro files that will be registered, by topic. */
  readonly avroSchemas: ReadonlyMap<string, { readonly schema: string }>
  readonly renumbering: RenumberingChoice
}

/**
 * @returns a warning if the validation cannot be read
 * @throws KafkaError INVALID_RECORD, which names the first invalid records
 */
export async function validateRecords(
  input: ValidationInput,
  options: ValidationOptions,
): Promise<string[]> {
  const { brokers } = options
  const names = [...input.topics.keys()]
  const unchecked = (reason: string): string[] => [
    `The schema validation of ${names.join(', ')} was not checked in advance: ${reason}`,
  ]
  const log = new SchemasLog(() => brokers, systemClocks, silentLogger)
  let { settings } = options
  try {
    settings ??= await leaderSettings(brokers, names[0]!)
    if (!settings.isEnabled)
      return unchecked(`the broker does not report ${VALIDATION_SETTING}=true`)
    await log.catchUp()
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return unchecked(`cannot read the broker's configs or the schemas (${error.message})`)
  }
  const registry = await options.registry?.()
  const formats = registry?.formats ?? new Formats()
  try {
    await new InputCheck(input, log.state, formats, settings.decodes).run(options.serializerAdvice)
    return []
  } finally {
    if (registry === undefined) await formats.close()
  }
}

async function leaderSettings(brokers: Brokers, topic: string): Promise<ValidationSettings> {
  const { topics } = await fetchMetadata(brokers, [topic])
  const led = topics[0]?.partitions.find(({ leaderId }) => leaderId >= 0)
  if (led === undefined) throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE)
  const leader = brokers.leader(topic, led.partitionIndex)
  const configs = await describeConfigs(leader, ConfigResourceType.BROKER, String(led.leaderId))
  const isSet = (name: string): boolean =>
    configs.some((each) => each.name === name && /true/i.test(each.value ?? ''))
  return {
    isEnabled: isSet(VALIDATION_SETTING),
    decodes: isSet('samsa.schema.validation.payload.enable'),
  }
}

function strategyOf(configs: TopicConfigs, part: SchemaCheck['part']): SchemaCheck['strategy'] {
  const name = configs(`confluent.${part}.subject.name.strategy`)
    ?.trim()
    .slice(STRATEGY_PACKAGE.length)
  return (name ?? 'TopicNameStrategy') as SchemaCheck['strategy']
}

interface InvalidRecord extends RejectedRecord {
  readonly at: string
  readonly topic: string
}

/** One pass over all records of an input. */
class InputCheck {
  /** The provisional id of an Avro file's schema. */
  readonly #avroId: number
  private readonly input: ValidationInput
  private readonly current: SchemaState
  private readonly formats: Formats
  private readonly decodes: boolean

  constructor(input: ValidationInput, current: SchemaState, formats: Formats, decodes: boolean) {
    this.input = input
    this.current = current
    this.formats = formats
    this.decodes = decodes
    this.#avroId =
      1 + Math.max(current.lastId(DEFAULT_CONTEXT), ...input.schemas.map(({ id }) => id))
  }

  async run(serializerAdvice: SerializerAdvice | undefined): Promise<void> {
    const invalid: InvalidRecord[] = []
    for await (const each of this.#invalidRecords()) {
      invalid.push(each)
      if (invalid.length > MAX_NAMED_RECORDS) break
    }
    const [first, ...others] = invalid
    if (first === undefined) return
    const names = others.map(({ at }, i) => (i + 1 < MAX_NAMED_RECORDS ? at : 'and more'))
    const also = names.length === 0 ? '' : `. Also invalid: ${names.join('; ')}`
    const { configs } = this.input.topics.get(first.topic)!
    const { reason, advice } = withNextStep(first, {
      schemas: this.input.schemas,
      subjectOf: (part) =>
        strategyOf(configs, part) === 'TopicNameStrategy' ? `${first.topic}-${part}` : 'SUBJECT',
      serializerAdvice,
    })
    const cause = `${reason}${also}. No record was written${advice ? `. ${advice}` : ''}`
    throw rejection(first.at, first.topic, ErrorCode.INVALID_RECORD, cause)
  }

  async *#invalidRecords(): AsyncGenerator<InvalidRecord> {
    const checks = new Map<string, BatchCheckOptions[]>()
    for (const [topic, { configs }] of this.input.topics) {
      checks.set(topic, await this.#checksOf(topic, configs))
    }
    for await (const chunk of this.input.source()) {
      for (const [topic, own] of groupByTopic(chunk)) {
        if (!checks.has(topic)) continue
        for (const batch of batches(own, MAX_BATCH_BYTES)) {
          yield* await this.#checkBatch(batch, checks.get(topic)!)
          await yieldToEventLoop()
        }
      }
    }
  }

  async #checkBatch(
    batch: readonly SourceRecord[],
    checks: readonly BatchCheckOptions[],
  ): Promise<InvalidRecord[]> {
    for (const { record, avroSchema } of batch)
      if (avroSchema) setSchemaId(record.value!, this.#avroId)
    const records = batch.map(({ record }) => record)
    const content = buildBatch({ records, timestamp: 0 }).subarray(HEADER_SIZE)
    const rejected: RejectedRecord[] = []
    for (const options of checks) {
      for (const error of await new BatchCheck(options).run(content, batch.length)) {
        rejected[error.index] ??= error
      }
    }
    return rejected.flatMap((each, i) => ({ ...each, at: batch[i]!.at, topic: batch[i]!.topic }))
  }

  /** Returns separate checks for keys and values, because only one of them may be renumbered. */
  async #checksOf(topic: string, configs: TopicConfigs): Promise<BatchCheckOptions[]> {
    const { current, formats, decodes } = this
    const { schemas, renumbering } = this.input
    const avro = await this.#avroSchema(topic)
    const hasFreeId = ({ id }: ExportedSchema): boolean =>
      [...current.withId(DEFAULT_CONTEXT, id)].length === 0
    return validatedParts(configs).map((part) => {
      const strategy = strategyOf(configs, part)
      const exported = renumbering[part] === 'none' ? schemas.filter(hasFreeId) : schemas
      const state = new PlannedState(current, [...exported, ...avro])
      const subjects = new SubjectLookup(formats)
      return { topic, checks: [{ part, strategy }], decodes, state, subjects, formats }
    })
  }

  async #avroSchema(topic: string): Promise<ExportedSchema[]> {
    const file = this.input.avroSchemas.get(topic)
    if (file === undefined) return []
    const schema = await this.formats.print('AVRO', { schema: file.schema, references: [] })
    const subject = `${topic}-value`
    return [
      {
        subject,
        version: NEW_VERSION,
        id: this.#avroId,
        guid: '',
        schemaType: 'AVRO',
        schema,
        references: [],
      },
    ]
  }
}
