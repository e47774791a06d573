import type { RefusalCode } from '../../network/refusal-code.ts'
import type { ReportedReason } from '../../network/rejections.ts'
import type { ApiName } from '../../protocol/api-keys.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import type { FrameDiagnosis } from '../../protocol/mistakes/mistake.ts'

/** A request or response, without its size prefix. */
export interface Frame {
  /** The retained bytes, possibly truncated, with secrets redacted. */
  readonly bytes: Buffer
  /** The original length in bytes. */
  readonly length: number
}

export interface CapturedConnection {
  /** The connection id in the broker's log and journal. */
  readonly id: string
  /** IP address. */
  readonly clientAddress: string
  readonly clientPort: number
  /** IP address. */
  readonly brokerAddress: string
  readonly brokerPort: number
  /** The broker id; undefined if unknown, as in a capture file. */
  readonly broker: number | undefined
  /** The listener name, such as `PLAINTEXT`; empty if unknown. */
  readonly listener: string
  /** Set when the capture sees the connection close. */
  isClosed?: true
  /** The requests that can be missing between retained ones: evicted routine ones, or any after sampling. */
  missing?: 'routine' | 'any'
}

/**
 * The state of an exchange:
 * - `waiting`: the response is pending.
 * - `answered`: the response was sent.
 * - `silent`: there is no response, because of `acks=0` or because it was skipped.
 * - `closed`: the connection closed first.
 * - `unknown`: the capture stopped first.
 */
export type Outcome = 'waiting' | 'answered' | 'silent' | 'closed' | 'unknown'

/** A request and its outcome. */
export interface Exchange {
  /** Starts at 1 and is never reused, even after {@link Capture.clear}. */
  readonly number: number
  /** The {@link Capture.revision} of the last change to this exchange. */
  readonly revision: number
  readonly connection: CapturedConnection
  /** A Kafka `request`, a raw SASL `token` (after SaslHandshake v0), or `unknown` data, which may be empty. */
  readonly content: 'request' | 'token' | 'unknown'
  /** This field and the next three are undefined unless `content` is `request`. */
  readonly api: ApiName | undefined
  readonly version: number | undefined
  readonly correlationId: number | undefined
  /** Null if the client sent no client id. */
  readonly clientId: string | null | undefined
  readonly request: Frame
  readonly response: Frame | undefined
  readonly outcome: Outcome
  /** Arrival time of the request, in ms since the Unix epoch. */
  readonly atMs: number
  /** Fractional ms from the request's arrival until the response was sent. */
  readonly durationMs: number | undefined
  /** Time at which the connection closed, if the outcome is `closed`. */
  readonly closedMs?: number | undefined
  /** The distinct errors in the response. This field and the next two are computed on demand. */
  readonly errors: readonly ErrorName[]
  /** The topic names and ids in the request or response. */
  readonly topics: readonly string[]
  readonly groups: readonly string[]
  /** The reason, if this request caused the connection to be closed. */
  readonly refusal: string | undefined
  readonly refusalCode?: RefusalCode | undefined
  /** The reasons that a broker in this process has recorded. */
  readonly reasons?: readonly ReportedReason[] | undefined
  /** Computed on demand, with a rate limit on the search for mistakes. */
  readonly malformed: Malformed
  /** Completes a search that the rate limit has ended. */
  diagnoseFully(): void
}

/** The diagnoses of an exchange's invalid frames. Offsets exclude the size prefix, unless that is wrong. */
export interface Malformed {
  readonly request?: FrameDiagnosis | undefined
  readonly response?: FrameDiagnosis | undefined
}

/** A period in which the capture was stopped. Times are in ms since the Unix epoch. */
export interface CaptureGap {
  readonly fromMs: number
  readonly toMs: number
  /** Number of the last exchange before the gap. */
  readonly after: number
}

/** The arrival times of the newest evicted requests, in ms since the Unix epoch. */
export interface Evictions {
  readonly routineUntilMs?: number
  readonly othersUntilMs?: number
}

/** The traffic since the last gap, which is all that describes the present. */
export interface CaptureWindow {
  /** Oldest first. */
  readonly exchanges: readonly Exchange[]
  readonly nowMs: number
}
