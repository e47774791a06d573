import {
  type Executor,
  ExecutorFullError,
  type Job,
  JobTimeoutError,
} from '../../env/threads/executor.ts'
import { openThreads } from '../../env/threads/open-threads.ts'
import type { DataWork, DecodedText, DecodeOptions } from './decoding/data-job.ts'
import type { EncodedValues, ValueWork } from './decoding/value-job.ts'
import type { ExplainWork, Finding, Incompatibility, SchemaSource } from './format.ts'
import type { FormatResult, FormatWork } from './format-job.ts'
import type { SchemaType } from './model.ts'
import { invalidSchema, registryError } from './registry-error.ts'
import { TextCache } from './text-cache.ts'
import type { PayloadProblem, PayloadWork, RecordNameWork } from './validation/jobs.ts'

/** The bundled source of `worker.ts`, injected by the build. */
declare const SAMSA_SCHEMA_WORKER: string | undefined

// Workers know these jobs by name. The implementations are loaded here only if workers are
// unavailable.
const formatJob: Job<FormatWork, FormatResult> = {
  name: 'schema-format',
  run: async (work) => (await import('./thread-jobs.ts')).formatJob.run(work),
}
const dataJob: Job<DataWork, { readonly texts: readonly DecodedText[] }> = {
  name: 'schema-data',
  run: async (work) => (await import('./thread-jobs.ts')).dataJob.run(work),
}
const valueJob: Job<ValueWork, EncodedValues> = {
  name: 'schema-values',
  extraMs: ({ values }) =>
    timeForBytes(
      ArrayBuffer.isView(values)
        ? values.length
        : values.reduce((sum, { length }) => sum + length, 0),
    ),
  run: async (work) => (await import('./thread-jobs.ts')).valueJob.run(work),
}
const payloadJob: Job<PayloadWork, { readonly problems: readonly PayloadProblem[] }> = {
  name: 'schema-payloads',
  extraMs: ({ timeoutMs }) => timeoutMs,
  run: async (work) => (await import('./thread-jobs.ts')).payloadJob.run(work),
}
const recordNameJob: Job<RecordNameWork, { readonly name: string | undefined }> = {
  name: 'schema-record-name',
  run: async (work) => (await import('./thread-jobs.ts')).recordNameJob.run(work),
}

/** Maximum total size of cached schemas and results, in characters. */
const MAX_CACHED_LENGTH = 16 * 1024 * 1024
/** More threads would only take CPU from the broker. */
const MAX_THREADS = 2
/** Longer jobs are aborted, because they would block a worker for all other clients. */
const MAX_JOB_MS = 15_000
/** The time limit for validating payloads. It grows with their size, which must not decide the result. */
const MIN_CHECK_MS = 5000
const CHECK_MS_PER_MIB = 5000

const timeForBytes = (bytes: number): number => Math.round((CHECK_MS_PER_MIB * bytes) / 2 ** 20)

/**
 * Runs Avro, JSON Schema and Protobuf operations and caches their results. Even small ones run in
 * workers, because loading a format or processing an expensive schema would stall the event loop.
 *
 * The methods reject with RegistryError INVALID_SCHEMA if a schema is invalid.
 */
export class Formats {
  readonly #cache = new TextCache<FormatResult>(MAX_CACHED_LENGTH)
  #isClosed = false
  private readonly executor: Executor

  constructor(executor: Executor = openExecutor()) {
    this.executor = executor
  }

  /** @returns the text to store and serve */
  async print(type: SchemaType, source: SchemaSource, isNormal = false): Promise<string> {
    const kind = isNormal ? 'normalise' : 'print'
    return (await this.#runCached({ type, work: { kind, source } })).text!
  }

  /** @returns why `reader` cannot read all data written with `writer` */
  async compare(
    type: SchemaType,
    reader: SchemaSource,
    writer: SchemaSource,
  ): Promise<readonly Incompatibility[]> {
    return (await this.#runCached({ type, work: { kind: 'compare', reader, writer } }))
      .incompatibilities!
  }

  /** @returns the effects of a change on the consumers of one direction */
  async explain(type: SchemaType, work: ExplainWork): Promise<readonly Finding[]> {
    const { findings, invalid } = await this.run(formatJob, {
      type,
      work: { kind: 'explain', ...work },
    })
    if (invalid !== undefined) throw invalidSchema(invalid)
    return findings!
  }

  /** @returns undefined if this schema type has no such format */
  async present(
    type: SchemaType,
    source: SchemaSource,
    format: string,
  ): Promise<string | undefined> {
    return (await this.#runCached({ type, work: { kind: 'present', source, format } })).text
  }

  /** @param data payloads that clients encoded with the schema */
  async decode(
    type: SchemaType,
    source: SchemaSource,
    data: readonly Buffer[],
    options: DecodeOptions = {},
  ): Promise<readonly DecodedText[]> {
    return (await this.run(dataJob, { type, source, ...concatenate(data), ...options })).texts
  }

  /** Finds the payloads that do not match the schema, or whose check runs out of time or memory. */
  async check(
    type: SchemaType,
    source: SchemaSource,
    data: readonly Buffer[],
  ): Promise<readonly PayloadProblem[]> {
    const payloads = concatenate(data)
    const timeoutMs = MIN_CHECK_MS + timeForBytes(payloads.data.length)
    try {
      return (await this.executor.run(payloadJob, { type, source, ...payloads, timeoutMs }))
        .problems
    } catch (error) {
      if (!isAborted(error)) throw this.#failureOf(error)
      return [{ index: 0, problem: `${error.message}, at this or a later record`, isAborted: true }]
    }
  }

  /**
   * Returns the full name of an Avro type or a Protobuf message, or the title of a JSON Schema.
   *
   * @param path the indexes of a Protobuf message
   */
  async recordName(
    type: SchemaType,
    source: SchemaSource,
    path: readonly number[],
  ): Promise<string | undefined> {
    return (await this.run(recordNameJob, { type, source, path })).name
  }

  /**
   * @param values JSON texts, in the form that {@link decode} returns, or their lines
   * @param message the name of a Protobuf message (default: the first message)
   */
  encode(
    type: SchemaType,
    source: SchemaSource,
    values: ValueWork['values'],
    message?: string,
    isPlain = false,
  ): Promise<EncodedValues> {
    return this.run(valueJob, { type, source, values, message, isPlain })
  }

  /**
   * Runs a job in a worker.
   *
   * @throws RegistryError if the job times out, the queue is full, or the registry closes
   */
  async run<I extends object, O extends object>(job: Job<I, O>, input: I): Promise<O> {
    try {
      return await this.executor.run(job, input)
    } catch (error) {
      throw this.#failureOf(error)
    }
  }

  #failureOf(error: unknown): unknown {
    if (isAborted(error)) return invalidSchema(error.message)
    if (this.#isClosed) return registryError('STORE_ERROR', 'the schema registry is shutting down')
    if (!(error instanceof ExecutorFullError)) return error
    return registryError(
      'OPERATION_TIMEOUT',
      `too many schema operations are queued: ${error.message}`,
    )
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.executor.close()
  }

  async #runCached(work: FormatWork): Promise<FormatResult> {
    const key = keyOf(work)
    let result = this.#cache.get(key)
    if (result === undefined) {
      result = await this.run(formatJob, work)
      this.#cache.set(key, result, lengthOf(result))
    }
    if (result.invalid !== undefined) throw invalidSchema(result.invalid)
    return result
  }
}

/** Tests whether a worker ran out of time or memory. */
const isAborted = (error: unknown): error is Error =>
  error instanceof JobTimeoutError ||
  (error as { code?: unknown }).code === 'ERR_WORKER_OUT_OF_MEMORY'

function concatenate(payloads: readonly Buffer[]): Pick<DataWork, 'data' | 'ends'> {
  let end = 0
  return { data: Buffer.concat(payloads), ends: payloads.map(({ length }) => (end += length)) }
}

/** Builds the cache key. Texts are not quoted, because quoting a long one takes milliseconds. */
function keyOf({ type, work }: FormatWork): string {
  const format = work.kind === 'present' ? work.format : ''
  const sources = 'source' in work ? [work.source] : [work.reader, work.writer]
  const texts = sources.flatMap(({ schema, references }) => [
    schema,
    String(references.length),
    ...references.flatMap((each) => [each.name, each.schema]),
  ])
  const lengths = texts.map(({ length }) => length)
  return [type, work.kind, format.length, format, lengths.join(), ...texts].join(' ')
}

/** Approximates the size of a result by its strings. */
function lengthOf({ text = '', invalid = '', incompatibilities = [] }: FormatResult): number {
  const lengths = incompatibilities.map(({ description, additionalInfo = '' }) => {
    return description.length + additionalInfo.length
  })
  return lengths.reduce((sum, length) => sum + length, text.length + invalid.length)
}

export function openExecutor(maxThreads = MAX_THREADS): Executor {
  return openThreads({
    source: 'tools/schema-registry/worker.ts',
    bundle: typeof SAMSA_SCHEMA_WORKER === 'string' ? SAMSA_SCHEMA_WORKER : undefined,
    maxThreads,
    maxJobMs: MAX_JOB_MS,
  })
}
