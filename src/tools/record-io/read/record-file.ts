import { withAdvice } from '../../../util/error-message.ts'
import { SizeLimitError } from '../../../util/text.ts'
import { framed, UNREGISTERED_ID } from '../../schema-registry/decoding/framing.ts'
import { JsonEventReader } from '../json/json-events.ts'
import { jsonItems, jsonRecordParser, limitedLines } from '../json/json-lines.ts'
import { describeLayout, detectLayout, type Layout } from '../layout/layout.ts'
import { arrayReadings } from '../layout/single-document.ts'
import { parseRows } from './csv-rows.ts'
import type { EventBlock } from './event-block.ts'
import { EventConverter } from './events.ts'
import { type FileContent, type OpenedContent, openContent } from './file-content.ts'
import { FileSizeError, type ReadLimits } from './read-limits.ts'
import {
  MaybeEventsError,
  type RecordSource,
  type SourceChunk,
  type SourceRecord,
  sourceOf,
  type TopicOf,
} from './record-source.ts'
import { AS_EVENTS, type Reading, ReadingError, type RowOptions } from './row-options.ts'
import { lineParser } from './text-lines.ts'

export interface FileOptions extends RowOptions {
  /** Whether the values of an Avro file become JSON, instead of keeping their bytes and schema. */
  readonly decodesAvro?: boolean
  /** Whether a schema will check each row. */
  readonly hasSchema?: boolean
  /** Whether the records are only displayed. An Avro value then becomes JSON or, if it is large, a note. */
  readonly isPreview?: boolean
  /** Whether a template converts the rows. They are then events, and the template's stage reads the key field. */
  readonly isForTemplate?: boolean
  /** Lower limits than those of `samsa import`. */
  readonly limits?: ReadLimits | undefined
  /** Returns the instruction for reading the file with changed options, such as `run: samsa import …`. */
  readonly advise: (changes: RowOptions) => string
  /** Receives the decision on how to read the file, before the first record. */
  readonly onLayout?: (description: string, layout: Layout) => void
}

const TOPIC_NAME = /^[\w.-]{1,249}$/

/**
 * Reads the records or events of a data file.
 *
 * @param name the file's name, whose extension is evidence of its format
 */
export function recordFile(
  content: FileContent,
  name: string,
  topicOf: TopicOf,
  given: FileOptions,
): RecordSource {
  const options: FileOptions = given.isForTemplate
    ? { ...given, rows: 'events', decodesAvro: true }
    : given
  const adviceFor = (reading: Reading): string =>
    `To ${reading.action}, ${options.advise(reading.options)}`
  const open = async (): Promise<[OpenedContent, Layout]> => {
    const opened = await openContent(content, options.limits, options.encoding)
    const layout = await detectLayout(opened, name, options, given.hasSchema)
    options.onLayout?.(describeLayout(layout, opened.isGzip), layout)
    return [opened, options.isForTemplate ? { ...layout, keyField: undefined } : layout]
  }
  let opening: ReturnType<typeof open> | undefined
  return sourceOf(async function* () {
    try {
      opening ??= open()
      const [opened, layout] = await opening
      const targetOf = options.rows ? topicOf : checkingTopics(topicOf)
      yield* layout.syntax === 'avro'
        ? avroEvents(opened, topicOf(undefined), { ...options, keyField: layout.keyField })
        : textRecords(opened, layout, targetOf)
    } catch (error) {
      if (error instanceof SizeLimitError)
        throw withReadings(await explainLimit(error, content, options), adviceFor)
      const isGuess = error instanceof MaybeEventsError && options.rows === undefined
      throw withReadings(isGuess ? new ReadingError(error.message, [AS_EVENTS]) : error, adviceFor)
    }
  })
}

/** Adds the ways to load a file that exceeds a limit. */
async function explainLimit(
  error: SizeLimitError,
  content: FileContent,
  { limits, arrayField, encoding }: FileOptions,
): Promise<TypeError> {
  const problem = error.message + (limits ? '. The command samsa import has higher limits' : '')
  const { texts, isAvro } = await openContent(content, undefined, encoding)
  if (!isAvro && arrayField === undefined && !(error instanceof FileSizeError)) {
    for await (const start of texts()) {
      const readings = /^\s*\{/.test(start) ? arrayReadings(start) : []
      if (readings.length > 0) return new ReadingError(problem, readings)
      break
    }
  }
  return new TypeError(problem, { cause: error })
}

function withReadings(error: unknown, adviceFor: (reading: Reading) => string): unknown {
  if (!(error instanceof ReadingError)) return error
  const advice = error.readings.map(adviceFor)
  error.message = advice.length === 1 ? `${error.problem}. ${advice[0]}` : `${error.problem}.`
  return advice.length > 1 ? withAdvice(error, ...advice) : error
}

/** Refuses a `topic` field that would be discarded although it distinguishes the rows. */
function checkingTopics(topicOf: TopicOf): TopicOf {
  const discard: Reading = { action: 'discard the field', options: { rows: 'records' } }
  let first: string | undefined
  return (named) => {
    const topic = topicOf(named)
    if (named === undefined || named === first) return topic
    if (!TOPIC_NAME.test(named)) {
      const problem = `the field topic has the value ${JSON.stringify(named.slice(0, 60))}, which is not a valid topic name`
      throw new ReadingError(problem, [AS_EVENTS, discard])
    }
    first ??= named
    if (named === first || topic !== topicOf(first)) return topic
    const problem = `the rows name several topics, such as ${first} and ${named}, but all would go to ${topic}`
    throw new ReadingError(problem, [discard, AS_EVENTS])
  }
}

async function* textRecords(
  content: OpenedContent,
  layout: Layout,
  topicOf: TopicOf,
): AsyncGenerator<SourceChunk> {
  const { syntax } = layout
  if (syntax === 'table') return yield* parseRows(content, topicOf, layout)
  if (syntax !== 'lines' && layout.rows === 'events')
    return yield* jsonEvents(content, topicOf(undefined), layout)
  const parse =
    syntax === 'lines' ? lineParser(topicOf(undefined), layout) : jsonRecordParser(topicOf, layout)
  for await (const items of jsonItems(content, syntax, layout.arrayField)) {
    // flatMap is several times slower.
    const records: SourceRecord[] = []
    for (const item of items) for (const record of parse(item)) records.push(record)
    yield records
  }
}

async function* jsonEvents(
  content: OpenedContent,
  topic: string,
  layout: Layout,
): AsyncGenerator<EventBlock> {
  const reader = new JsonEventReader(topic, layout)
  if (layout.syntax === 'jsonl') {
    for await (const chunk of limitedLines(content)) yield reader.readLines(chunk)
    return
  }
  for await (const items of jsonItems(content, layout.syntax, layout.arrayField))
    yield reader.readItems(items)
}

async function* avroEvents(
  content: OpenedContent,
  topic: string,
  options: FileOptions,
): AsyncGenerator<SourceRecord[]> {
  const { avroValues, parseRow } = await import('./avro-container.ts')
  const events = new EventConverter(options)
  const { decodesAvro, isPreview } = options
  const displayed = isPreview ? 'preview' : 'none'
  const decoded = decodesAvro || events.usesFields ? 'all' : displayed
  for await (const values of avroValues(content.chunks(), !decodesAvro, decoded, content.limits)) {
    yield values.map(({ number, text, bytes, schema }) => {
      const at = `row ${number}: the event`
      const event = text !== undefined && events.usesFields ? parseRow(text) : null
      if (decodesAvro || isPreview) {
        const shown = Buffer.from(text?.json ?? `(${bytes.length} bytes of Avro)`)
        return { at, topic, record: events.record(at, event, shown) }
      }
      return {
        at,
        topic,
        record: events.record(at, event, framed(UNREGISTERED_ID, bytes)),
        avroSchema: schema,
      }
    })
  }
}
