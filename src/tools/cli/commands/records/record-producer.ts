import { ErrorCode, KafkaError } from '../../../../protocol/errors.ts'
import { counted } from '../../../../util/format.ts'
import { knownTopic } from '../../../cluster-client/metadata.ts'
import { InvalidValueError } from '../../../record-io/schemas/schema-serializer.ts'
import { resumeCommand } from '../../../record-io/write/import-command.ts'
import { PackedRecords } from '../../../record-io/write/packed-records.ts'
import type { PartitionRows } from '../../../record-io/write/partitioning.ts'
import {
  type Guard,
  type ProducedBatch,
  TopicWriter,
} from '../../../record-io/write/topic-writer.ts'
import { settleToken } from '../../../record-io/write/unconfirmed-rows.ts'
import { requireUnusedToken } from '../../../record-io/write/used-token.ts'
import { recreatedTargetError, shortId } from '../../../record-io/write/write-progress.ts'
import type { CommandOutput } from '../../context/command.ts'
import type { KafkaOperations } from '../../context/kafka-operations.ts'
import { openSchemaStore, type SchemaStore } from '../../context/schema-store.ts'
import { UsageError } from '../../parsing/usage.ts'
import type { LineBlock } from '../../terminal/input-lines.ts'
import { cell } from '../../terminal/table.ts'
import { errorLine, isStdinTerminal } from '../../terminal/terminal.ts'
import { refuseRepeated } from '../common/common-options.ts'
import { InterruptedError, interruptible } from './guarded-write.ts'
import { lineConverter } from './line-converter.ts'
import { type ConvertLines, type LineWindow, LineWindows } from './line-windows.ts'
import type { ProduceCall, ProduceOption } from './options.ts'
import { ProducedLines } from './produced-lines.ts'
import { inputBlocks, notifyReplacedBytes } from './record-input.ts'
import { notifyKcatPartitioner } from './spelling-notices.ts'
import { checkSubjectOptions } from './subject-serializer.ts'
import { WriteWatch } from './write-watch.ts'

/** Maximum number of partitions that the confirmation lists. */
const MAX_LISTED = 4
/** Maximum time in ms to wait for a topic to be auto-created. */
const CREATION_TIMEOUT_MS = 3000

interface WrittenRange {
  readonly partition: number
  readonly firstOffset: number
  readonly lastOffset: number
}

/** Produces records to a topic, and collects the facts for the confirmation. */
class ReportingProducer {
  #areTombstones = true
  #createdTopic = false
  /** By partition. */
  readonly #ranges = new Map<number, WrittenRange>()
  readonly #watch: WriteWatch
  readonly #guard: Guard
  #writer: TopicWriter | undefined
  /** The partition count, while windows follow each other without a pause. */
  #partitions: number | undefined
  private readonly call: ProduceCall
  private readonly operations: KafkaOperations
  private readonly topic: string
  private readonly written: ProducedLines

  constructor(
    call: ProduceCall,
    operations: KafkaOperations,
    topic: string,
    written: ProducedLines,
  ) {
    this.call = call
    this.operations = operations
    this.topic = topic
    this.written = written
    this.#guard = interruptible(call)
    const warn = (loss: string): void => call.printStderr(errorLine(`warning: ${loss}`))
    this.#watch = new WriteWatch(operations.brokers, warn)
  }

  async finish(): Promise<void> {
    await this.#watch.finish()
  }

  async write(window: LineWindow): Promise<void> {
    const { written } = this
    const { records } = window
    try {
      if (records.count > 0) {
        const partitions = this.#partitions ?? (await this.#guard(() => this.#prepare()))
        this.#partitions = records.isFull ? partitions : undefined
        await this.#writer!.write(written.rounds(window, partitions))
      }
    } catch (error) {
      if (error instanceof Error) written.addTo(error, this.#writer?.unconfirmed)
      throw error
    }
    written.finish(window)
    for (let row = 0; row < records.count && this.#areTombstones; row++)
      this.#areTombstones = records.recordAt(row).value === null
  }

  /** Creates the writer for the first window. @returns the topic's current partition count */
  async #prepare(): Promise<number> {
    const { call, topic: name, written, operations: kafka } = this
    const countPartitions = () => kafka.partitionCount(name, CREATION_TIMEOUT_MS)
    if (this.#writer !== undefined) return countPartitions()
    const { brokers } = kafka
    const [[found], producer] = await Promise.all([
      brokers.withFailover(() => brokers.topics([name])),
      kafka.newProducer(),
    ])
    this.#createdTopic = found!.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    const partitions = found!.partitions.length || (await countPartitions())
    written.topicId ??= shortId(brokers.knownTopicId(name))
    this.#writer = new TopicWriter(
      brokers,
      { name },
      {
        producer: written.attempt.begin(producer),
        late: written.late,
        nowMs: () => call.recordTimeMs(),
        guard: this.#guard,
        onWritten: (batch, produced) => this.#onWritten(batch, produced),
      },
    )
    return partitions
  }

  #onWritten(batch: PartitionRows, produced: ProducedBatch): void {
    const { partition, offset, count } = produced
    this.written.add(batch)
    this.#watch.acknowledged(this.topic, produced)
    const firstOffset = this.#ranges.get(partition)?.firstOffset ?? offset
    this.#ranges.set(partition, { partition, firstOffset, lastOffset: offset + count - 1 })
  }

  get json(): { produced: number; createdTopic: boolean; partitions: WrittenRange[] } {
    const partitions = [...this.#ranges.values()].sort((a, b) => a.partition - b.partition)
    return { produced: this.written.count, createdTopic: this.#createdTopic, partitions }
  }

  get sentence(): string {
    const { produced, createdTopic, partitions } = this.json
    const areTombstones = produced > 0 && this.#areTombstones
    const records = counted(produced, areTombstones ? 'tombstone' : 'record')
    const change = createdTopic
      ? `created topic ${this.topic} and produced ${records}`
      : `produced ${records} to ${this.topic}`
    if (partitions.length === 0) return change
    if (partitions.length > MAX_LISTED) return `${change} (${partitions.length} partitions)`
    return `${change} (${partitions.map(rangeText).join('; ')})`
  }
}

const rangeText = ({ partition, firstOffset, lastOffset }: WrittenRange): string =>
  firstOffset === lastOffset
    ? `partition ${partition}, offset ${firstOffset}`
    : `partition ${partition}, offsets ${firstOffset}-${lastOffset}`

/** Produces the arguments, or else the lines of a file or of stdin. */
export async function produceInput(call: ProduceCall): Promise<CommandOutput> {
  checkOptions(call)
  refuseRepeated(call, ['partition', 'key'])
  notifyKcatPartitioner(call)
  notifyReplacedBytes(call)
  let store: SchemaStore | undefined
  // It connects, which must wait until the options have proved valid.
  const openStore = async (): Promise<SchemaStore> => {
    store = await openSchemaStore(call)
    return store
  }
  try {
    const { json, sentence } = await produce(call, openStore)
    return { json, lines: [cell(sentence)] }
  } finally {
    await store?.formats.close()
  }
}

function checkOptions(call: ProduceCall): void {
  const require = (option: ProduceOption, ...anyOf: ProduceOption[]): void => {
    if (!call.isGiven(option) || anyOf.some(call.isGiven)) return
    throw new UsageError(`--${option} requires --${anyOf.join(' or --')}`)
  }
  checkSubjectOptions(call)
  for (const option of ['key-subject', 'key-version', 'key-message'] as const)
    require(option, 'key', 'key-separator', 'format')
}

async function produce(
  call: ProduceCall,
  openStore: () => Promise<SchemaStore>,
): Promise<ReportingProducer> {
  const [topic, ...values] = call.args
  const unit = values.length > 0 ? 'value' : 'line'
  const convert = await lineConverter(call, openStore)
  const token = call.value('resume')
  const settled = token && (await settleToken((await call.kafka()).brokers, token, resumeCommand))
  const written = new ProducedLines(topic!, call.integer('partition'), unit, settled)
  if (written.topicId !== undefined) await checkTarget(call, written.topicId)
  const producer = new ReportingProducer(call, await call.kafka(), topic!, written)
  const unlessInterrupted = interruptible(call, 0)
  const windows = inputWindows(call, written, convert)
  try {
    for (;;) {
      const { done, value } = await reportingInput(call, written, () =>
        unlessInterrupted(() => windows.next()),
      )
      if (done) break
      await producer.write(value)
    }
  } finally {
    windows.close()
  }
  await producer.finish()
  return producer
}

interface InputWindows {
  next(): Promise<IteratorResult<LineWindow>>
  close(): void
}

/** Returns the lines that earlier attempts have not finished. @throws UsageError */
function inputWindows(
  call: ProduceCall,
  written: ProducedLines,
  convert: ConvertLines,
): InputWindows {
  let stdin: ReturnType<ProduceCall['input']> | undefined
  const blocks = inputBlocks(call, () => {
    stdin = call.input()
    return stdin
  })
  let later: LineWindows | undefined
  async function* windows(): AsyncGenerator<LineWindow> {
    const [open, rest] = await written.skip(blocks)
    if (open.count > 0) {
      const records = new PackedRecords()
      await convert(open, records)
      yield { blocks: [open], records }
    }
    later = new LineWindows(startingWith(rest, blocks), convert, call.clock)
    for (let window = await later.next(); window; window = await later.next()) yield window
  }
  const all = windows()
  return {
    next: () => all.next(),
    close: () => {
      later?.stop()
      // A read that is still waiting would keep the process running.
      stdin?.destroy?.()
      void blocks.return(undefined).catch(() => {})
    },
  }
}

async function* startingWith(
  first: LineBlock,
  blocks: AsyncIterable<LineBlock>,
): AsyncGenerator<LineBlock> {
  if (first.count > 0) yield first
  yield* blocks
}

/** Runs a read. If it fails or Ctrl-C ends it, the error reports the written lines. */
async function reportingInput<T>(
  call: ProduceCall,
  written: ProducedLines,
  read: () => Promise<T>,
): Promise<T> {
  try {
    return await read()
  } catch (cause) {
    if (!(cause instanceof Error)) throw cause
    const isInvalid = cause instanceof InvalidValueError
    const error = isInvalid
      ? new Error(`${written.unit} ${cause.index + 1}: ${cause.message}`, { cause })
      : cause
    const isInterrupted = error instanceof InterruptedError
    const isTyped = isStdinTerminal() && !call.isGiven('file')
    if (isInterrupted && !isTyped && written.count > 0) written.addTo(error)
    else if (isInterrupted || isInvalid || written.count > 0)
      written.addSummaryTo(error, !isTyped && !isInterrupted)
    throw error
  }
}

/** @throws TypeError if the resume token is for another topic id, or has been used */
async function checkTarget(call: ProduceCall, expectedId: string): Promise<void> {
  const topic = call.args[0]!
  const { brokers } = await call.kafka()
  try {
    const { topicId, partitions } = await knownTopic(brokers, topic)
    const targets = new Map([[topic, { partitions: partitions.length }]])
    if (shortId(topicId) === expectedId)
      return await requireUnusedToken(brokers, call.value('resume'), targets)
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    if (error.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) throw error
  }
  throw recreatedTargetError(topic)
}
