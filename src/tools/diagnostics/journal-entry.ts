import type { ApiName } from '../../protocol/api-keys.ts'
import type { ErrorName } from '../../protocol/errors.ts'
import type { HttpSelector } from './http-selector.ts'

/** How a request ended. */
export type JournalOutcome =
  /** The broker sent a response. */
  | 'answered'
  /** No response was expected (Produce with acks=0), or the client had disconnected. */
  | 'unanswered'
  /** The broker closed the connection without a response. */
  | 'disconnected'

/** A Kafka error name, or a schema registry error code such as `42201`. */
export type JournalError = ErrorName | `${number}`

/** The reason for the rejection of a request, or of one of its partitions. */
export interface JournalReason {
  /** Such as `wrong-sequence`. */
  readonly kind: string
  readonly message: string
  /** Omitted for a request that succeeds here, but loses data on Apache Kafka. */
  readonly error?: JournalError | undefined
  /** Omitted if the whole request was rejected. */
  readonly topic?: string | undefined
  readonly partition?: number | undefined
}

/**
 * A request and, once it completes, its response. For the schema registry, the request holds the
 * query and body, and the response holds the status and body.
 */
export interface JournalEntry {
  /** Sequence number of the request, starting at 1. */
  readonly number: number
  /** Node id of the broker that received the request; -1 for the schema registry. */
  readonly broker: number
  /** The API name. For the schema registry, the method and path: `GET /schemas/ids/1`. */
  readonly api: ApiName | HttpSelector
  readonly version: number
  /** 0 for the schema registry. */
  readonly correlationId: number
  readonly clientId: string | null
  /**
   * Kafka's connection id, `localHost:port-remoteHost:port-index`; empty for the schema registry.
   */
  readonly connection: string
  /** Listener name, such as `PLAINTEXT` or `SCHEMA_REGISTRY`. */
  readonly listener: string
  /** The decoded request, with the protocol's field names. Long byte fields are truncated. */
  readonly request: Readonly<Record<string, unknown>>
  readonly requestBytes: number
  /** Arrival time in milliseconds since the Unix epoch, by the system clock. */
  readonly atMs: number
  /** The same moment in ms from an arbitrary origin, unaffected by changes to the system time. */
  readonly monotonicMs: number
  /** Undefined while the request is in flight. */
  readonly outcome: JournalOutcome | undefined
  /** The decoded response, in the same form as {@link request}; undefined if there is none. */
  readonly response: Readonly<Record<string, unknown>> | undefined
  readonly responseBytes: number
  /** Time from arrival to response; undefined while the request is in flight. */
  readonly durationMs: number | undefined
  /** The distinct errors at any depth of the response. */
  readonly errors: readonly JournalError[]
  /** Why the broker has rejected the request. Omitted if it has recorded no reason. */
  readonly reasons?: readonly JournalReason[]
  /** Ids of the faults that affected the request. */
  readonly faults: readonly number[]
}

/** Selects the entries that match all specified fields. */
export interface JournalFilter {
  readonly api?: ApiName | HttpSelector
  readonly clientId?: string | RegExp
  readonly connection?: string
  /** Node id. */
  readonly broker?: number
  /** An error that the response contains. */
  readonly error?: JournalError
  /** Selects entries with a higher sequence number. */
  readonly after?: number
}

/** The most recent requests and responses, bounded by entry count and size. */
export interface Journal {
  /** Returns the matching entries, oldest first. */
  entries(filter?: JournalFilter): readonly JournalEntry[]
  /** Sequence number of the latest request; 0 before the first. */
  readonly lastNumber: number
  /** Removes all entries. */
  clear(): void
  /**
   * Calls `listener` when a request arrives and again when it completes.
   *
   * @returns a function that removes the listener
   */
  listen(listener: (entry: JournalEntry) => void): () => void
}
