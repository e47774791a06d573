import type { Disk } from '../../../src/env/disk/disk.ts'
import { MemoryDisk } from '../../../src/env/disk/memory-disk.ts'
import { type Logger, silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import type { Clock, Clocks, Timer } from '../../../src/env/time/clock.ts'
import {
  baseSequence,
  batchSize,
  CompressionType,
  isControl,
  isTransactional,
  producerEpoch,
  producerId,
} from '../../../src/protocol/records/batch.ts'
import { buildBatch } from '../../../src/protocol/records/builder.ts'
import { recordsOf } from '../../../src/protocol/records/record.ts'
import { openLogManager } from '../../../src/storage/directories/disk-log-manager.ts'
import type { LogManager, LogManagerOptions } from '../../../src/storage/directories/log-manager.ts'
import {
  type AppendCallback,
  AppendOrigin,
  type Log,
  type LogAppendInfo,
} from '../../../src/storage/log/log.ts'
import { DEFAULT_LOG_CONFIG, type LogConfig } from '../../../src/storage/log/log-config.ts'
import { abortedTxnsOfSlice } from '../../../src/storage/log/log-segments.ts'
import type { PartitionLog } from '../../../src/storage/log/partition-log.ts'
import type { VerificationGuard } from '../../../src/storage/producer/transaction-verification.ts'

export const TOPIC_ID = 'cG9zc2libHktYS10b3BpYw'
export const MEGABYTE = 1024 * 1024
/** The start time of the tests' clocks. */
export const START_MS = 1_700_000_000_000

/** A clock that advances only on request. */
export class ManualClock implements Clock {
  #nowMs = START_MS
  #wallStepsMs = 0
  readonly #timers = new Set<{ dueMs: number; callback: () => void }>()

  now(): number {
    return this.#nowMs + this.#wallStepsMs
  }

  monotonicMs(): number {
    return this.#nowMs
  }

  /** Steps the wall time, backward if `byMs` is negative. */
  stepWallTime(byMs: number): void {
    this.#wallStepsMs += byMs
  }

  after(delayMs: number, callback: () => void): Timer {
    const timer = { dueMs: this.#nowMs + delayMs, callback }
    this.#timers.add(timer)
    return { cancel: () => this.#timers.delete(timer) }
  }

  get pendingTimers(): number {
    return this.#timers.size
  }

  /** Advances the time and fires due timers in order. */
  advance(ms: number): void {
    const end = this.#nowMs + ms
    for (;;) {
      const due = [...this.#timers].filter(({ dueMs }) => dueMs <= end)
      const next = due.sort((a, b) => a.dueMs - b.dueMs)[0]
      if (next === undefined) break
      this.#timers.delete(next)
      this.#nowMs = Math.max(this.#nowMs, next.dueMs)
      next.callback()
    }
    this.#nowMs = end
  }
}

/** Uses one clock for both logical time and pacing. */
export function manualClocks(clock: ManualClock): Clocks {
  return { logical: clock, pacing: clock }
}

export function logConfig(changes: Partial<LogConfig> = {}): LogConfig {
  return { ...DEFAULT_LOG_CONFIG, ...changes }
}

/** Returns the options for an in-memory log manager, with overrides. */
export function managerOptions(changes: Partial<LogManagerOptions> = {}): LogManagerOptions {
  return {
    disk: new MemoryDisk(64 * MEGABYTE),
    clocks: manualClocks(new ManualClock()),
    random: seededRandom(7),
    logger: silentLogger,
    directories: ['/data'],
    nodeId: 1,
    clusterId: undefined,
    defaultConfig: DEFAULT_LOG_CONFIG,
    ...changes,
  }
}

/** Opens and starts a log manager. */
export async function startManager(options: LogManagerOptions): Promise<LogManager> {
  const manager = await openLogManager(options)
  await manager.start()
  return manager
}

export interface BatchOptions {
  readonly timestamp?: number
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly transactional?: boolean
  readonly compression?: CompressionType
}

/** A batch with a record for each value. */
export function batchOf(values: readonly string[], options: BatchOptions = {}): Buffer {
  const { timestamp = START_MS, compression = CompressionType.NONE, ...rest } = options
  return buildBatch({
    records: values.map((value) => ({ key: null, value: Buffer.from(value), timestamp })),
    compression,
    ...rest,
  })
}

/** Appends as the leader of `epoch` and waits until it is written. */
export function append(
  log: Log,
  batches: Buffer,
  epoch = 0,
  origin: AppendOrigin = AppendOrigin.CLIENT,
): Promise<LogAppendInfo> {
  return new Promise((resolve, reject) => {
    const done: AppendCallback = (error, info) => {
      if (error === null) resolve(info)
      else reject(error)
    }
    log.append(batches, epoch, origin, done, { guard: verify(log, batches) })
  })
}

/** Returns a guard as if the transaction coordinator had verified the batch. */
export function verify(log: Log, batch: Buffer): VerificationGuard | undefined {
  if (!isTransactional(batch, 0) || isControl(batch, 0)) return undefined
  return log.beginVerification({
    producerId: producerId(batch, 0),
    producerEpoch: producerEpoch(batch, 0),
    sequence: baseSequence(batch, 0),
    supportsEpochBump: false,
  })
}

/** The values of all records from `from` on. */
export async function valuesOf(log: Log, from = log.logStartOffset): Promise<string[]> {
  const values: string[] = []
  for (let offset = from; offset < log.logEndOffset;) {
    const slice = await log.read(offset, MEGABYTE, log.logEndOffset, true)
    for (let at = 0; at + 12 <= slice.records.length; at += batchSize(slice.records, at)) {
      if (at + batchSize(slice.records, at) > slice.records.length) break
      for (const record of recordsOf(slice.records, at)) {
        if (record.offset >= offset) values.push(record.value?.toString() ?? '')
        offset = record.offset + 1
      }
    }
    slice.release()
  }
  return values
}

/** Looks up the aborted transactions for a slice of `bytes` at `offset`, without reading it. */
export function abortedTransactionsOf(log: Log, offset: number, bytes: number) {
  return abortedTxnsOfSlice((log as PartitionLog).files.segments, offset, bytes, log.logEndOffset)
}

/** Returns the error that `work` throws or rejects with. */
export async function errorOf(work: () => unknown): Promise<Error & { code?: unknown }> {
  try {
    await work()
  } catch (error) {
    return error as Error
  }
  throw new Error('nothing was thrown')
}

/** Returns the sorted names in a directory. */
export function namesIn(disk: Disk, path: string): string[] {
  return (disk.list(path) ?? []).map(({ name }) => name).sort()
}

/** An in-memory log with its manager, disk and clock. */
export interface OpenedLog {
  readonly log: Log
  readonly manager: LogManager
  readonly disk: MemoryDisk
  readonly clock: ManualClock
}

/** Creates an empty log in a new manager, whose first retention check runs after 5 minutes. */
export async function openMemoryLog(
  changes: Partial<LogConfig> = {},
  logger: Logger = silentLogger,
): Promise<OpenedLog> {
  const clock = new ManualClock()
  const disk = new MemoryDisk(64 * MEGABYTE, () => clock.now())
  const manager = await startManager(
    managerOptions({ disk, clocks: manualClocks(clock), logger, initialTaskDelayMs: 5 * 60_000 }),
  )
  const log = manager.getOrCreateLog(
    { topic: 'pets', partition: 0 },
    { topicId: TOPIC_ID, config: logConfig(changes) },
  )
  return { log, manager, disk, clock }
}
