import type { Clock } from '../../env/time/clock.ts'
import type { FrameListener } from '../../network/frame-listener.ts'
import type { Peer } from '../../network/handler.ts'
import type { RefusalCode } from '../../network/refusal-code.ts'
import { SIZE_BYTES } from '../../protocol/big-endian.ts'
import { credentialsOffset, diagnoseSaslFraming } from '../../protocol/mistakes/credentials.ts'
import { diagnoseFrame } from '../../protocol/mistakes/diagnose.ts'
import { diagnosisOf, type FrameDiagnosis } from '../../protocol/mistakes/mistake.ts'
import { ChangeNotifier } from './change-notifier.ts'
import { contentOf } from './content.ts'
import { Conversation } from './conversation.ts'
import type { CaptureGap, CaptureWindow, Evictions, Exchange, Frame, Outcome } from './exchange.ts'
import { FrameStore } from './frame-store.ts'
import { isToController } from './inter-broker.ts'
import { RequestBuffer } from './request-buffer.ts'
import { isDispensable, isFailedExchange } from './retention.ts'
import { StoredExchange } from './stored-exchange.ts'
import { TokenBucket } from './token-bucket.ts'

export interface CaptureLimits {
  /** Memory limit for all exchanges. */
  readonly maxBytes: number
  readonly maxExchanges: number
  /** Routine exchanges are evicted after this number of later exchanges. */
  readonly maxRecent: number
  /** Longer requests and responses are truncated to this size. */
  readonly maxFrameBytes: number
  /** Above this sustained rate, exchanges are sampled and the rest are only counted. */
  readonly maxExchangesPerSecond: number
  readonly maxSamplesPerSecond: number
  /** Above this sustained rate, requests and responses are truncated to `shortBytes`. */
  readonly maxBytesPerSecond: number
  readonly shortBytes: number
}

const MB = 1024 * 1024
export const DEFAULT_LIMITS: CaptureLimits = {
  maxBytes: 64 * MB,
  maxExchanges: 20_000,
  maxRecent: Infinity,
  maxFrameBytes: 256 * 1024,
  maxExchangesPerSecond: 500,
  maxSamplesPerSecond: 100,
  maxBytesPerSecond: 16 * MB,
  shortBytes: 1024,
}
/** How much non-Kafka data is retained: enough to recognize the protocol. */
const FOREIGN_BYTES = 16
const BLANK = '*'
/** The sustained work on naming mistakes: about 50 typical frames per second. */
const ANALYSIS_STEPS_PER_SECOND = 100_000
/** Minimum interval between a connection's samples, so that busy connections do not crowd out quiet ones. */
const SAMPLE_MS = 200

export interface CaptureOptions {
  /** The pacing clock, used for long polls. */
  readonly clock: Clock
  /** Returns fractional ms since the Unix epoch. */
  readonly nowMs: () => number
  readonly limits?: Partial<CaptureLimits>
  /** Receives each new exchange. An exchange that the callback retains is completed even after eviction. */
  readonly onExchange?: ((exchange: Exchange) => void) | undefined
}

/**
 * Recent traffic as request and response pairs. Frames arrive through {@link listener} and are stored as
 * copies with secrets redacted.
 */
export class Capture {
  /** The number of exchanges dropped by sampling. They leave gaps in the numbering. */
  onlyCounted = 0
  /** Called when a retained request arrives, and when its outcome is known. It must not throw. */
  observer: ((exchange: Exchange) => void) | undefined
  /** The time source for exchange timestamps. */
  readonly nowMs: () => number
  readonly #limits: CaptureLimits
  readonly #ring: RequestBuffer<StoredExchange>
  readonly #changes: ChangeNotifier
  readonly #store = new FrameStore()
  readonly #exchangesLeft: TokenBucket
  readonly #samplesLeft: TokenBucket
  readonly #bytesLeft: TokenBucket
  readonly #onExchange: CaptureOptions['onExchange']
  readonly #stepsLeft = new TokenBucket(ANALYSIS_STEPS_PER_SECOND)
  readonly #spend = (steps: number): boolean => this.#stepsLeft.take(steps, this.nowMs())
  #lastNumber = 0
  #gaps: readonly CaptureGap[] = []
  #stoppedMs: number | undefined
  #evictions: Evictions = {}
  /** The highest number of an evicted exchange that was not routine. */
  #lastEvicted = 0

  constructor({ clock, nowMs, limits, onExchange }: CaptureOptions) {
    this.#onExchange = onExchange
    this.nowMs = nowMs
    this.#limits = { ...DEFAULT_LIMITS, ...limits }
    this.#ring = new RequestBuffer<StoredExchange>({
      maxCount: this.#limits.maxExchanges,
      maxBytes: this.#limits.maxBytes,
      maxRecent: this.#limits.maxRecent,
      isRoutine: isDispensable,
      isFailed: isFailedExchange,
      onRetained: (exchange) => exchange.detachFrames(),
      onEvicted: (exchange, isRoutine) => this.#noteEviction(exchange, isRoutine),
    })
    this.#changes = new ChangeNotifier(clock)
    this.#exchangesLeft = new TokenBucket(this.#limits.maxExchangesPerSecond)
    this.#samplesLeft = new TokenBucket(this.#limits.maxSamplesPerSecond)
    this.#bytesLeft = new TokenBucket(this.#limits.maxBytesPerSecond)
  }

  /** All retained exchanges, oldest first. */
  get exchanges(): readonly Exchange[] {
    return this.#ring.all
  }

  /** The number of the latest exchange, whether it is retained or not. */
  get lastNumber(): number {
    return this.#lastNumber
  }

  /** The gaps after the oldest retained exchange, oldest first. */
  get gaps(): readonly CaptureGap[] {
    return this.#gaps.filter(({ after }) => after >= (this.#ring.oldest?.number ?? Infinity))
  }

  get evictions(): Evictions {
    return this.#evictions
  }

  /** Returns the brokers' traffic since the last gap. @param after excludes exchanges up to this number */
  window(after = 0): CaptureWindow {
    const nowMs = this.nowMs()
    // An older failure may have been resolved by a request that was evicted.
    const start = Math.max(after, this.#lastEvicted, this.#gaps.at(-1)?.after ?? 0)
    const isRunning = this.#stoppedMs === undefined
    const all = isRunning ? this.exchanges.filter(({ number }) => number > start) : []
    return { exchanges: all.filter((each) => !isToController(each)), nowMs }
  }

  /** Starts a gap. Call it when the listeners are detached, and miss the pending responses. */
  markStopped(): void {
    this.#stoppedMs ??= this.nowMs()
    for (const each of this.#ring.all) if (each.outcome === 'waiting') this.#end(each, 'unknown')
  }

  /** Ends the current gap. Gaps without an exchange between them are merged. */
  markResumed(): void {
    if (this.#stoppedMs === undefined) return
    const after = this.#lastNumber
    const fromMs = this.#gaps.find((each) => each.after === after)?.fromMs ?? this.#stoppedMs
    const earlier = this.gaps.filter((each) => each.after < after)
    this.#gaps = [...earlier, { fromMs, toMs: this.nowMs(), after }]
    this.#stoppedMs = undefined
  }

  /** Increases whenever an exchange is added or changed. */
  get revision(): number {
    return this.#changes.revision
  }

  /** Resolves when there is a change after `revision`, or after `maxWaitMs`. */
  changed(revision: number, maxWaitMs: number): Promise<void> {
    return this.#changes.after(revision, maxWaitMs)
  }

  /** Resolves all pending {@link changed} calls. */
  close(): void {
    this.#changes.close()
  }

  clear(): void {
    this.#ring.clear()
    this.#evictions = {}
    this.onlyCounted = 0
    this.#changes.add()
  }

  /**
   * Creates a listener for one server's connections. A new listener starts without connection state.
   * @param broker the server's node id
   * @param seesAll whether it sees each connection from its start, so that every response must match a request
   */
  listener(broker?: number, seesAll = false): FrameListener {
    const conversations = new WeakMap<Peer, Conversation>()
    const of = (peer: Peer): Conversation => {
      let known = conversations.get(peer)
      if (known === undefined) {
        known = new Conversation(peer, broker)
        conversations.set(peer, known)
      }
      return known
    }
    return {
      requested: (peer, frame, length) => this.#requested(of(peer), frame, length),
      responded: (peer, frame, length) => this.#responded(of(peer), frame, length, seesAll),
      incomplete: (peer, kind, bytes, length) => {
        if (kind === 'response') this.#incompleteResponse(of(peer), bytes, length)
        else this.#end(this.#addUnframed(of(peer), bytes, length, true), 'closed')
      },
      rejected: (peer, correlationId, reasons) => {
        const exchange = of(peer).pending(correlationId)
        if (exchange !== undefined) exchange.reasons = reasons
      },
      refused: (peer, reason, bytes, code) => this.#refused(of(peer), reason, bytes, code),
      closed: (peer) => {
        of(peer).connection.isClosed = true
        for (const each of conversations.get(peer)?.end() ?? []) this.#end(each, 'closed')
        conversations.delete(peer)
      },
    }
  }

  #requested(conversation: Conversation, frame: Buffer, length?: number): void {
    const nowMs = this.nowMs()
    const { handshakeVersion, connection } = conversation
    const content = conversation.classify(frame)
    const number = ++this.#lastNumber
    let exchange: StoredExchange | undefined
    if (this.#shouldRetain(conversation, nowMs)) {
      conversation.keptAtMs = nowMs
      const request = this.#copy([frame], 0, nowMs, length)
      exchange = new StoredExchange(number, connection, content, request, nowMs, this.#spend)
      if (handshakeVersion !== undefined) {
        exchange.diagnoses.request = diagnoseSaslFraming(frame, handshakeVersion)
      }
      exchange.redact('request')
      this.#ring.add(exchange)
      this.#onExchange?.(exchange)
      exchange.revision = this.#changes.add()
      this.observer?.(exchange)
    } else {
      this.onlyCounted++
      connection.missing = 'any'
    }
    this.#end(conversation.enqueue(frame, content, exchange), 'silent')
  }

  #noteEviction({ number, atMs, connection }: Exchange, isRoutine: boolean): void {
    if (isRoutine) {
      connection.missing ??= 'routine'
      this.#evictions = { ...this.#evictions, routineUntilMs: atMs }
    } else if (number > this.#lastEvicted) {
      this.#lastEvicted = number
      this.#evictions = { ...this.#evictions, othersUntilMs: atMs }
    }
  }

  #shouldRetain({ keptAtMs }: Conversation, nowMs: number): boolean {
    if (this.#exchangesLeft.demand(1, nowMs)) return true
    return Math.abs(nowMs - keptAtMs) >= SAMPLE_MS && this.#samplesLeft.take(1, nowMs)
  }

  #responded(
    conversation: Conversation,
    frame: readonly Buffer[],
    length: number | undefined,
    seesAll: boolean,
  ): void {
    const settled = conversation.complete(frame)
    const late = settled.length === 0 ? conversation.completeLate(frame) : undefined
    if (late !== undefined) {
      if (late.exchange !== undefined) this.#answer(late.exchange, frame, length, late.diagnosis)
      return
    }
    if (settled.length === 0 && seesAll && !conversation.hasOverflowed) {
      const [oldest] = conversation.complete([])
      if (oldest === undefined) return
      const id = Buffer.concat(frame, 2 * SIZE_BYTES).readInt32BE(SIZE_BYTES)
      const symptom = `the correlation id is ${id}, but the oldest pending request has ${oldest.correlationId}`
      this.#answer(oldest, frame, length, diagnosisOf(symptom))
    }
    const answered = frame.length === 0 ? undefined : settled.at(-1)
    for (const exchange of settled) {
      if (exchange !== answered) this.#end(exchange, 'silent')
    }
    if (answered !== undefined) this.#answer(answered, frame, length)
  }

  #incompleteResponse(conversation: Conversation, bytes: Buffer, length: number): void {
    const settled = conversation.complete([bytes])
    const exchange = (settled.length > 0 ? settled : conversation.complete([])).at(-1)
    for (const each of settled.slice(0, -1)) this.#end(each, 'silent')
    if (exchange?.api === undefined) {
      this.#end(exchange, 'closed')
      return
    }
    const responseTo = {
      api: exchange.api,
      version: exchange.version!,
      correlationId: exchange.correlationId,
    }
    const diagnosis = diagnoseFrame(bytes, { hasSize: true, responseTo, length })
    const hasSize = diagnosis?.mistake?.kind !== 'size-missing' && length >= SIZE_BYTES
    if (hasSize) this.#answer(exchange, [bytes], length - SIZE_BYTES, diagnosis)
    else this.#answer(exchange, [Buffer.alloc(SIZE_BYTES), bytes], length, diagnosis)
  }

  #answer(
    answered: StoredExchange,
    frame: readonly Buffer[],
    length?: number,
    diagnosis?: FrameDiagnosis,
  ): void {
    const isEvicted = !this.#ring.has(answered)
    if (isEvicted && this.#onExchange === undefined) return
    const nowMs = this.nowMs()
    const response = this.#copy(frame, SIZE_BYTES, nowMs, length)
    answered.durationMs = Math.max(0, nowMs - answered.atMs)
    answered.response = response
    answered.diagnoses.response = diagnosis
    answered.redact('response')
    this.#ring.addBytes(answered, response.bytes.length)
    this.#end(answered, 'answered')
  }

  /** Records a connection closed because of its oldest pending request, or because of non-Kafka data. */
  #refused(conversation: Conversation, reason: string, bytes?: Buffer, code?: RefusalCode): void {
    const exchange =
      (bytes === undefined ? conversation.oldest : undefined) ??
      this.#addUnframed(conversation, bytes ?? Buffer.alloc(0), bytes?.length ?? 0, false)
    exchange.refusal = reason
    exchange.refusalCode = code
    this.#end(exchange, 'closed')
  }

  /** Adds client data that is not a whole frame. It is listed as a request if it has a request header. */
  #addUnframed(
    { connection }: Conversation,
    bytes: Buffer,
    length: number,
    isIncomplete: boolean,
  ): StoredExchange {
    const nowMs = this.nowMs()
    const found = diagnoseFrame(bytes, { hasSize: true, length, spend: this.#spend })
    const kind = found?.mistake?.kind
    const skip = kind === 'size-missing' ? 0 : SIZE_BYTES
    const isSecret = credentialsOffset(bytes) !== undefined
    const isRequest =
      (kind !== undefined || (isIncomplete && !isSecret)) &&
      contentOf(bytes.subarray(skip), false) === 'request'
    const request = isRequest
      ? this.#copy([bytes], skip, nowMs, length - skip)
      : { bytes: Buffer.from(bytes.subarray(0, FOREIGN_BYTES)), length }
    const content = isRequest ? 'request' : 'unknown'
    const exchange = new StoredExchange(
      ++this.#lastNumber,
      connection,
      content,
      request,
      nowMs,
      this.#spend,
    )
    // A client that is killed while it sends a request has made no mistake.
    const unexplained = isIncomplete && found ? { ...found, severity: 'warning' as const } : null
    exchange.diagnoses.request = kind === undefined ? unexplained : found
    if (isRequest) exchange.redact('request')
    else if (isSecret || credentialsOffset(bytes.subarray(SIZE_BYTES)) !== undefined)
      request.bytes.fill(BLANK)
    this.#ring.add(exchange)
    this.#onExchange?.(exchange)
    return exchange
  }

  #end(exchange: StoredExchange | undefined, outcome: Outcome): void {
    if (exchange === undefined) return
    exchange.outcome = outcome
    if (outcome === 'closed') exchange.closedMs = this.nowMs()
    exchange.revision = this.#changes.add()
    this.observer?.(exchange)
  }

  #copy(pieces: readonly Buffer[], skip: number, nowMs: number, whole?: number): Frame {
    let length = -skip
    for (const piece of pieces) length += piece.length
    const { maxFrameBytes, shortBytes } = this.#limits
    const wanted = Math.min(length, maxFrameBytes)
    const retainedBytes = this.#bytesLeft.take(wanted, nowMs)
      ? wanted
      : Math.min(wanted, shortBytes)
    return { bytes: this.#store.copy(pieces, skip, retainedBytes), length: whole ?? length }
  }
}
