/** Generates the records of a seed's topic. They depend only on the seed, so every machine gets the same. */
import { WorkBudget } from '../../../env/time/scheduler.ts'
import { finishesWithin } from '../../../env/time/time-limit.ts'
import {
  compileGenerator,
  type GeneratorSchema,
  type RecordGenerator,
} from '../../record-io/generate/generator.ts'
import type { RecordSource, SourceRecord } from '../../record-io/read/record-source.ts'
import { timestampMs } from '../../record-io/values/timestamp.ts'
import { sizeBound } from '../../record-io/write/produce-records.ts'
import { contentDigest } from './digests.ts'
import type { TopicSeed } from './seed.ts'

const DEFAULT_START_MS = Date.UTC(2026, 0, 1)
const STEP_MS = 1000
const MAX_BYTES = 2 ** 30
/** Limits on the work between two iterations of the broker's event loop. */
const SLICE_RECORDS = 200
const SLICE_BYTES = 64 * 1024
const SLICE_TIMEOUT_MS = 20_000

export interface GeneratedTopic {
  readonly name: string
  readonly seed: TopicSeed
  /** The text of the template. */
  readonly template: string | undefined
  readonly schema: GeneratorSchema | undefined
  readonly nowMs: number
}

/** @param rows those of the topic's file, if it has one @throws TypeError */
export async function generatedRecords(
  topic: GeneratedTopic,
  rows?: RecordSource,
): Promise<{ source: RecordSource; warnings: readonly string[] }> {
  if (rows) return { source: withSizeLimit(await templatedRows(topic, rows)), warnings: [] }
  const { name, seed, template, schema } = topic
  const { keyField, timestampField, timestampUnit } = seed
  const { keys, randomSeed = randomSeedOf(name) } = seed.generate!
  const isRecordTemplate = seed.generate!.recordTemplate !== undefined
  const options = { schema, template, keyField, keys, timestampField, timestampUnit, randomSeed }
  const generator = await compileGenerator({ ...options, isRecordTemplate })
  return { source: withSizeLimit(() => slices(generator, topic)), warnings: generator.warnings }
}

async function templatedRows(
  { name, seed, template, schema, nowMs }: GeneratedTopic,
  rows: RecordSource,
): Promise<RecordSource> {
  const { compileRowTemplate } = await import('../../record-io/generate/row-template.ts')
  const { apply } = compileRowTemplate({
    ...seed,
    template: template!,
    isRecordTemplate: seed.recordTemplate !== undefined,
    randomSeed: randomSeedOf(name),
    hasSchema: schema !== undefined,
    nowMs: () => nowMs,
  })
  return apply(rows)
}

function withSizeLimit(source: RecordSource): RecordSource {
  return async function* () {
    let bytes = 0
    for await (const chunk of source()) {
      for (const { record } of chunk) {
        // A key usually repeats a part of the value, so it counts only if it is larger.
        const valueBytes = record.value?.length ?? 0
        bytes += Math.max(valueBytes, sizeBound(record) - valueBytes)
      }
      if (bytes > MAX_BYTES) throw new TypeError('the records exceed the limit of 1 GiB')
      yield chunk
    }
  }
}

const randomSeedOf = (topic: string): number =>
  Buffer.from(contentDigest(topic), 'base64').readUInt32BE()

async function* slices(
  generator: RecordGenerator,
  { name, seed, nowMs }: GeneratedTopic,
): AsyncGenerator<SourceRecord[]> {
  const { count, startTime = DEFAULT_START_MS } = seed.generate!
  const startMs = startTime === 'now' ? undefined : timestampMs(startTime)
  const timeOf = (index: number): number =>
    startMs === undefined ? nowMs : startMs + index * STEP_MS
  const budget = new WorkBudget(1)
  let next = generator.start(name)
  let done = 0
  while (done < count) {
    let slice: SourceRecord[] = []
    let bytes = 0
    const isFinished = finishesWithin(SLICE_TIMEOUT_MS, (isRetry) => {
      if (isRetry) {
        next = generator.start(name)
        for (let index = 0; index < done; index++) next(timeOf(index))
        slice = []
        bytes = 0
      }
      while (slice.length < Math.min(SLICE_RECORDS, count - done) && bytes < SLICE_BYTES) {
        slice.push(next(timeOf(done + slice.length)))
        bytes += sizeBound(slice.at(-1)!.record)
      }
    })
    if (!isFinished)
      throw new TypeError(`a pattern or constraint takes more than ${SLICE_TIMEOUT_MS} ms`)
    done += slice.length
    yield slice
    await budget.spend()
  }
}
