import type { SchemaCheck, SchemaValidator } from '../../../broker/schema-validator.ts'
import type { BrokerServices } from '../../../broker/services.ts'
import { throttledWarnings } from '../../../env/log-rate-limiter.ts'
import type { Logger } from '../../../env/logger.ts'
import { NetworkError } from '../../../env/net/network.ts'
import type { Clocks } from '../../../env/time/clock.ts'
import { WorkBudget } from '../../../env/time/scheduler.ts'
import { ErrorCode, KafkaError } from '../../../protocol/errors.ts'
import {
  CompressionType,
  compressionType,
  HEADER_SIZE,
  recordsCount,
} from '../../../protocol/records/batch.ts'
import { decompressStream } from '../../../protocol/records/compression.ts'
import { TooLargeError } from '../../../protocol/records/record-error.ts'
import { canReadInline, MAX_INLINE_DECOMPRESSED_BYTES } from '../../../storage/inline-limits.ts'
import type { PreparedBatch } from '../../../storage/validation/batch-preparation.ts'
import { contentOf } from '../../../storage/validation/record-check.ts'
import { RecordValidationError } from '../../../storage/validation/record-validation-error.ts'
import { type LocalBroker, NotRunningError } from '../../diagnostics/local-broker.ts'
import { Formats, openExecutor } from '../formats.ts'
import { SCHEMAS_TOPIC } from '../model.ts'
import { RegistryError } from '../registry-error.ts'
import { SchemasLog } from '../schemas-log.ts'
import { BatchCheck } from './batch-check.ts'
import { SubjectLookup } from './subject-lookup.ts'
import { TopicQueues } from './topic-queues.ts'

/** Maximum decompressed size of a validated batch. */
const MAX_CONTENT_BYTES = 64 * 1024 * 1024
/** Each topic that is being checked holds one batch and one worker. */
const MAX_CONCURRENT_TOPICS = 4

export interface ValidatorOptions {
  /** Returns the broker whose batches are validated. Called on each use. */
  readonly broker: () => LocalBroker
  readonly clocks: Clocks
  readonly logger: Logger
}

/** Validates one broker's produced batches against the schemas in `_schemas`. */
export class RegistryValidator implements SchemaValidator {
  readonly #broker: () => LocalBroker
  readonly #log: SchemasLog
  readonly #formats = new Formats(openExecutor(MAX_CONCURRENT_TOPICS))
  readonly #subjects = new SubjectLookup(this.#formats)
  /** Bounds the memory of the batches that are large or wait for a worker. */
  readonly #expensiveChecks = new TopicQueues(MAX_CONCURRENT_TOPICS)
  readonly #warn: (message: string) => void

  constructor({ broker, clocks, logger }: ValidatorOptions) {
    this.#broker = broker
    this.#log = new SchemasLog(broker, clocks, logger)
    this.#warn = throttledWarnings(logger, clocks.pacing)
  }

  async validate(
    topic: string,
    batch: PreparedBatch,
    checks: readonly SchemaCheck[],
  ): Promise<void> {
    try {
      await this.#validate(topic, batch, checks)
    } catch (error) {
      if (!isTransient(error)) throw error
      this.#warn(`Cannot validate records against ${SCHEMAS_TOPIC}: ${error.message}`)
      throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT, error.message)
    }
  }

  close(): Promise<void> {
    return this.#formats.close()
  }

  async #validate(
    topic: string,
    batch: PreparedBatch,
    checks: readonly SchemaCheck[],
  ): Promise<void> {
    const { services } = this.#broker()
    if (!this.#isCurrent(services)) await this.#log.catchUp()
    const decodes = services.config.current.own.get('samsa.schema.validation.payload.enable')
    const check = new BatchCheck({
      topic,
      checks,
      decodes,
      state: this.#log.state,
      subjects: this.#subjects,
      formats: this.#formats,
    })
    const count = recordsCount(batch.records, 0)
    const content = decodes ? undefined : (batch.content ?? smallContent(batch.records))
    const errors = await (content === undefined
      ? this.#expensiveChecks.run(topic, async () =>
          check.run(await anyContent(batch.records), count),
        )
      : check.run(content, count))
    if (errors.length === 0) return
    // Several clients show only the error code.
    this.#warn(`Rejected a batch for topic ${topic}: ${errors[0]!.reason}`)
    throw new RecordValidationError(
      ErrorCode.INVALID_RECORD,
      { kind: 'schema-violation' },
      errors.map(({ index, reason }) => ({ batchIndex: index, batchIndexErrorMessage: reason })),
    )
  }

  /** Tests without a request whether all committed schemas are replayed. An in-sync replica has them all. */
  #isCurrent({ metadata, logs, nodeId }: BrokerServices): boolean {
    const topic = metadata.topicsByName.get(SCHEMAS_TOPIC)
    if (!topic?.partitions.get(0)?.isr.includes(nodeId)) return false
    const replica = logs.log(SCHEMAS_TOPIC, 0)
    if (replica === undefined) return false
    return this.#log.hasReplayed(topic.id, replica.logStartOffset, replica.logEndOffset)
  }
}

/** Tests whether an error is about access to the schemas, so that the producer should retry. */
function isTransient(error: unknown): error is Error {
  if (error instanceof RecordValidationError || error instanceof TooLargeError) return false
  if (error instanceof RegistryError) return error.status >= 500
  return [KafkaError, NetworkError, NotRunningError].some((type) => error instanceof type)
}

/** Returns the uncompressed records, unless decompressing them would block the event loop. */
function smallContent(batch: Buffer): Buffer | undefined {
  const isCheap = compressionType(batch, 0) === CompressionType.NONE || canReadInline(batch)
  return isCheap ? contentOf(batch, MAX_INLINE_DECOMPRESSED_BYTES) : undefined
}

/** @throws TooLargeError */
async function anyContent(batch: Buffer): Promise<Buffer> {
  const small = smallContent(batch)
  if (small !== undefined) return small
  const budget = new WorkBudget(MAX_INLINE_DECOMPRESSED_BYTES)
  const compressed = batch.subarray(HEADER_SIZE)
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of decompressStream(compressionType(batch, 0), compressed)) {
    bytes += chunk.length
    if (bytes > MAX_CONTENT_BYTES) throw new TooLargeError(MAX_CONTENT_BYTES)
    chunks.push(chunk)
    await budget.spend(chunk.length)
  }
  return Buffer.concat(chunks, bytes)
}
