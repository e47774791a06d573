import { DiskError } from '../../env/disk/disk.ts'
import type { Clock, Timer } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'

/** The log's callbacks for a {@link LogAvailability}. */
export interface AvailabilityOwner {
  readonly directory: string
  /** Called once when the log goes offline. All pending operations must fail. */
  wentOffline(failure: KafkaError): void
  /** Called after {@link wentOffline} if the cause is a disk failure. */
  diskFailed(cause: Error): void
}

/** Tracks whether a log is online and writable. After a disk failure it stays offline until it is reopened. */
export class LogAvailability {
  #failure: KafkaError | undefined
  #holds = 0
  private readonly owner: AvailabilityOwner

  constructor(owner: AvailabilityOwner) {
    this.owner = owner
  }

  /** The error that took the log offline, if any. */
  get failure(): KafkaError | undefined {
    return this.#failure
  }

  get isWritable(): boolean {
    return this.#failure === undefined && this.#holds === 0
  }

  /** Blocks writes until the returned function is called, for a truncation or while closing. */
  hold(): () => void {
    this.#holds++
    return () => {
      this.#holds--
    }
  }

  /** @throws KafkaError KAFKA_STORAGE_ERROR */
  requireOnline(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  /** @throws KafkaError KAFKA_STORAGE_ERROR */
  requireWritable(): void {
    if (this.isWritable) return
    const message = `${this.owner.directory} is not open for writing`
    throw this.#failure ?? new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, message)
  }

  /** Runs `work`, and takes the log offline if it throws a DiskError. */
  attempt<T>(work: () => T): T {
    try {
      return work()
    } catch (error) {
      throw error instanceof DiskError ? this.fail(error) : error
    }
  }

  /** Converts a failure to the error for callers. A disk failure takes the log offline. */
  fail(cause: Error): KafkaError {
    if (cause instanceof KafkaError && cause.code !== ErrorCode.KAFKA_STORAGE_ERROR) return cause
    if (this.#failure !== undefined) return this.#failure
    const failure = this.takeOffline(cause)
    this.owner.diskFailed(cause)
    return failure
  }

  /** Takes the log offline. Idempotent. */
  takeOffline(cause: Error): KafkaError {
    if (this.#failure !== undefined) return this.#failure
    this.#failure = storageError(this.owner.directory, cause)
    this.owner.wentOffline(this.#failure)
    return this.#failure
  }
}

/** Converts a disk failure to KAFKA_STORAGE_ERROR. */
export function storageError(path: string, cause: Error): KafkaError {
  if (cause instanceof KafkaError) return cause
  return new KafkaError(ErrorCode.KAFKA_STORAGE_ERROR, `${path}: ${cause.message}`, { cause })
}

/** A log's timers, which are cancelled when it closes or goes offline. */
export class LogTimers {
  readonly #timers = new Set<Timer>()
  private readonly clock: Clock
  private readonly availability: LogAvailability

  constructor(clock: Clock, availability: LogAvailability) {
    this.clock = clock
    this.availability = availability
  }

  after(delayMs: number, task: () => void): void {
    const timer = this.clock.after(delayMs, () => {
      this.#timers.delete(timer)
      try {
        this.availability.attempt(task)
      } catch (error) {
        // A disk failure has already taken the log offline.
        if (!(error instanceof KafkaError)) throw error
      }
    })
    this.#timers.add(timer)
  }

  cancelAll(): void {
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
  }
}
