import type { CrashModel } from '../../../src/env/simulated/crash-model.ts'
import {
  buildEndTxnMarker,
  ControlRecordType,
} from '../../../src/protocol/records/control-records.ts'
import type { LogManager } from '../../../src/storage/directories/log-manager.ts'
import { AppendOrigin, type Log } from '../../../src/storage/log/log.ts'
import type { LogConfig } from '../../../src/storage/log/log-config.ts'
import {
  append,
  type BatchOptions,
  batchOf,
  logConfig,
  namesIn,
  START_MS,
  TOPIC_ID,
} from '../../support/storage/storage-fixture.ts'
import type { Scenario } from './crash-points.ts'
import { checkConsistent, valuesIn } from './log-check.ts'
import type { Booted, Machine } from './machine.ts'

export const id = { topic: 'pets', partition: 0 }
export const DIRECTORY = '/data/pets-0'
/** All records have the same size, so that one could take another's place unnoticed. */
const VALUE_BYTES = 24
const LATER_EPOCH = 9

/** The guarantees that a log must meet after a crash. */
export interface LogGuarantee {
  /** The number of records that must survive. */
  readonly durable: number
  /** The log must hold a prefix of one of these lists, which grow as the scenario runs. */
  readonly histories: readonly (readonly string[])[]
  /** The valid log start offsets (default: 0). */
  readonly startOffsets?: readonly number[]
}

/** Writes to a log and records the history of appended values. */
export class LogWriter {
  history: string[] = []
  log!: Log
  manager!: LogManager
  #records = 0
  readonly machine: Machine
  readonly config: LogConfig
  readonly guarantee: (guaranteed: LogGuarantee) => void

  constructor(machine: Machine, config: LogConfig, guarantee: (guaranteed: LogGuarantee) => void) {
    this.machine = machine
    this.config = config
    this.guarantee = guarantee
  }

  async boot(): Promise<void> {
    const { manager } = await this.machine.boot(this.config)
    this.manager = manager
    this.log = manager.getOrCreateLog(id, { topicId: TOPIC_ID, config: this.config })
  }

  /** Appends records without waiting. */
  add(count: number, epoch = 1, options: BatchOptions = {}): void {
    const values = Array.from({ length: count }, () => {
      return `record ${this.#records++}`.padEnd(VALUE_BYTES, '.')
    })
    this.history.push(...values)
    const timestamp = START_MS + this.#records
    void append(this.log, batchOf(values, { timestamp, ...options }), epoch)
  }

  /** Ends a transaction without waiting. */
  endTransaction(type: 'ABORT' | 'COMMIT', producerId: number, epoch: number): void {
    this.history.push(`marker ${ControlRecordType[type]}`)
    const marker = buildEndTxnMarker({
      type: ControlRecordType[type],
      producerId,
      producerEpoch: 0,
      coordinatorEpoch: 1,
      timestamp: START_MS + ++this.#records,
    })
    void append(this.log, marker, epoch, AppendOrigin.COORDINATOR)
  }

  async waitForWrites(): Promise<void> {
    await this.machine.until(() => this.log.logEndOffset === this.log.nextOffset)
  }

  async flush(): Promise<void> {
    await this.waitForWrites()
    await this.machine.flush(this.log)
    this.guarantee({ durable: this.history.length, histories: [this.history] })
  }
}

export interface LogScenarioOptions {
  readonly name: string
  readonly config?: Partial<LogConfig>
  readonly runWorkload: (writer: LogWriter) => Promise<void>
}

/** Creates a scenario in which the recovered log must be a prefix of the appended records. */
export function logScenario({
  name,
  config: changes,
  runWorkload,
}: LogScenarioOptions): Scenario<LogGuarantee> {
  const config = logConfig({
    indexIntervalBytes: 100,
    retentionMs: -1,
    fileDeleteDelayMs: 10,
    ...changes,
  })
  return {
    name,
    runWorkload: async (machine, guarantee) => {
      const writer = new LogWriter(machine, config, guarantee)
      await writer.boot()
      guarantee({ durable: 0, histories: [writer.history] })
      await runWorkload(writer)
    },
    check: (machine, guaranteed, crashModel) => checkLog(machine, config, guaranteed, crashModel),
  }
}

async function checkLog(
  machine: Machine,
  config: LogConfig,
  { durable, histories, startOffsets = [0] }: LogGuarantee,
  crashModel: CrashModel,
): Promise<void> {
  const first = await machine.boot(config)
  const recovered = await valuesOf(machine, first, startOffsets)
  const { start, values } = recovered
  if (start + values.length < durable) {
    throw new Error(`${start + values.length} of ${durable} durable records`)
  }
  const fits = histories.some((history) => isPrefix(values, history.slice(start)))
  if (!fits) throw new Error(`${values.join()} is not a prefix of the appended records`)
  await addOne(machine, first, config, 'not flushed')
  machine.crash(crashModel)

  const second = await machine.boot(config)
  const again = await valuesOf(machine, second, startOffsets)
  const expected = [...values, padded('not flushed')]
  if (again.values.length < values.length || !isPrefix(again.values, expected)) {
    throw new Error(`after another crash ${again.values.join()}, not ${expected.join()}`)
  }
  const log = await addOne(machine, second, config, 'flushed')
  await machine.flush(log)
  machine.crash(crashModel)

  const third = await valuesOf(machine, await machine.boot(config), startOffsets)
  const all = [...again.values, padded('flushed')]
  if (third.values.join() !== all.join()) {
    throw new Error(`after the last crash ${third.values.join()}, not ${all.join()}`)
  }
}

function padded(value: string): string {
  return value.padEnd(VALUE_BYTES, '.')
}

function isPrefix(values: readonly string[], history: readonly string[]): boolean {
  return values.length <= history.length && values.every((value, i) => value === history[i])
}

async function addOne(
  machine: Machine,
  { manager }: Booted,
  config: LogConfig,
  value: string,
): Promise<Log> {
  const log = manager.getOrCreateLog(id, { topicId: TOPIC_ID, config })
  const timestamp = START_MS + 1000 + log.logEndOffset
  await machine.finish(append(log, batchOf([padded(value)], { timestamp }), LATER_EPOCH))
  return log
}

async function valuesOf(
  machine: Machine,
  { manager, disk }: Booted,
  startOffsets: readonly number[],
): Promise<{ readonly start: number; readonly values: string[] }> {
  const leftovers = namesIn(disk, DIRECTORY).filter((name) => {
    return /\.(tmp|cleaned|swap|deleted)$/.test(name)
  })
  if (leftovers.length > 0) throw new Error(`leftover files: ${leftovers.join()}`)
  const log = manager.log(id.topic, id.partition)
  if (log === undefined) return { start: 0, values: [] }
  if (!startOffsets.includes(log.logStartOffset))
    throw new Error(`unexpected log start offset ${log.logStartOffset}`)
  return { start: log.logStartOffset, values: valuesIn(await checkConsistent(machine, log)) }
}
