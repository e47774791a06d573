import type { AnyMessage } from '../../../protocol/codec/message.ts'
import type { CoordinatorRecordType } from '../../../protocol/record-types.ts'

/** The structure inside a field whose schema type is opaque bytes. */
export type Content =
  | RecordsContent
  | CompressedContent
  | WrappedContent
  | MessageContent
  /** A request with its header, as a broker forwards it to the controller. */
  | { readonly kind: 'request' }
  | TelemetryContent

/** An embedded message, classified by the prefix that identifies it. */
export type MessageContent =
  /** Prefixed by an int16 version. Unless `isCertain`, the bytes may be something else. */
  | { readonly kind: 'versioned'; readonly message: AnyMessage; readonly isCertain: boolean }
  /** No prefix: the version is the first field of the message. */
  | { readonly kind: 'own version'; readonly message: AnyMessage }
  /** The key of a coordinator record, prefixed by an int16 record type. */
  | { readonly kind: 'coordinator key'; readonly types: CoordinatorRecordTypes }
  /** Prefixed by varints for the record type and version, after a frame version if `isFramed`. */
  | {
      readonly kind: 'numbered'
      readonly types: ReadonlyMap<number, AnyMessage>
      readonly isFramed: boolean
    }

export type CoordinatorRecordTypes = ReadonlyMap<number, CoordinatorRecordType>

/** A sequence of record batches or legacy messages. */
export interface RecordsContent {
  readonly kind: 'records'
  /** Used to decode the records of internal topics. */
  readonly topic: string | undefined
  /** The last batch may be truncated, as in Fetch responses. */
  readonly mayBeTruncated: boolean
}

/** The compressed records of a batch. */
export interface CompressedContent {
  readonly kind: 'compressed'
  readonly compression: number
  readonly batch: BatchOutline
}

/** The compressed inner messages in the value of a legacy wrapper message. */
export interface WrappedContent {
  readonly kind: 'wrapped'
  readonly magic: 0 | 1
  readonly compression: number
  readonly topic: string | undefined
}

/** Client metrics, as OpenTelemetry's `MetricsData` (KIP-714). */
export interface TelemetryContent {
  readonly kind: 'telemetry'
  readonly compression: number
}

/** The batch header fields that are needed to annotate its records. */
export interface BatchOutline {
  readonly baseOffset: bigint
  readonly lastOffsetDelta: number
  readonly baseTimestamp: bigint
  /** The timestamp of every record if the batch uses LogAppendTime. */
  readonly appendTime: bigint | undefined
  readonly count: number
  readonly isControl: boolean
  readonly topic: string | undefined
}
