import type { ApiName } from '../../../protocol/api-keys.ts'
import type { ErrorName } from '../../../protocol/errors.ts'
import type { NameSelector } from '../../../protocol/name-matcher.ts'
import type { HttpSelector } from '../../diagnostics/http-selector.ts'

/** One Kafka API, several, or `*` for all; or schema registry requests, by method and path. */
export type ApiSelector =
  ApiName | readonly ApiName[] | '*' | HttpSelector | readonly HttpSelector[]

/**
 * Selects the requests that a fault applies to. A request must match all selectors. `topic`, `partition`,
 * `group` and `transactionalId` select entries within a request; its other entries are handled normally.
 */
export interface FaultSelectors {
  readonly clientId?: NameSelector
  readonly topic?: NameSelector
  readonly partition?: number
  /** A Fetch request belongs to a group through the client id of its member. */
  readonly group?: NameSelector
  readonly transactionalId?: NameSelector
  /** A record key, as UTF-8 text. Selects the partitions of a Produce request or fetch response that have such a record. */
  readonly key?: NameSelector
  /** Like {@link key}, for the record's value. */
  readonly value?: NameSelector
  /** Like {@link key}, for one of the record's headers, as `name` or `name=value`. */
  readonly header?: NameSelector
  /** Node id of the broker that receives the request. */
  readonly broker?: number
  /** A connection id, as shown in the journal. */
  readonly connection?: string
}

/** Determines on which of the selected requests a fault fires (default: all). */
export interface FaultTriggers {
  /** Fire only on the first request. */
  readonly once?: boolean
  /** Fire on this many requests. */
  readonly times?: number
  /** Fire only on the nth request, counting from 1. With {@link times}, start firing there. */
  readonly onCall?: number
  /** Fire on each request with this probability, from 0 to 1. */
  readonly probability?: number
  /** Random seed for `probability` (default: 1). The same seed selects the same requests. */
  readonly seed?: number
}

/** Whether a fault fires before the request is processed, or after, so that only the response is affected. */
export type FaultMoment = 'before' | 'after'

/** A disk operation that can fail. */
export type DiskOperation = 'read' | 'write' | 'sync'

/** The defect of a certificate: it has expired, an untrusted CA signed it, or it is for another host. */
export type CertificateProblem = 'expired' | 'foreign' | 'otherHost'

/** The kind of a fault and its parameters. */
export type FaultAction =
  | {
      /** Responds with an error, in the fields where the API's response reports errors. */
      readonly kind: 'error'
      readonly api: ApiSelector
      /** A Kafka error name or code. For the schema registry, an `error_code` or HTTP status. */
      readonly error: ErrorName | number
      /** The error message, if the response has a field for it. */
      readonly message?: string
      /** With `after`, the request is processed first (default: `before`). */
      readonly when?: FaultMoment
    }
  | {
      /**
       * Delays the response by `ms`. Later requests on the connection wait behind it. A consumer's fetch that
       * also covers unselected partitions responds on time, and only the selected records are delayed.
       */
      readonly kind: 'delay'
      readonly api: ApiSelector
      readonly ms: number
      /** With `after`, the request is processed immediately (default: `before`). */
      readonly when?: FaultMoment
    }
  | {
      /** Closes the connection instead of responding. */
      readonly kind: 'disconnect'
      readonly api: ApiSelector
      readonly when: FaultMoment
    }
  | {
      /**
       * Withholds the response, and all later ones on the connection, like a hung broker. Lasts until the
       * client disconnects or the fault is stopped.
       */
      readonly kind: 'drop'
      readonly api: ApiSelector
      readonly when?: FaultMoment
    }
  | {
      /** Responds with a throttle time of `ms` and mutes the connection for that time (KIP-219). */
      readonly kind: 'throttle'
      readonly api: ApiSelector
      readonly ms: number
    }
  /** Neither processes nor responds to requests from the selected clients. */
  | { readonly kind: 'blackhole' }
  /** Returns fetched record batches with an invalid CRC. */
  | { readonly kind: 'corrupt' }
  /** Returns no records of the selected partitions to consumers, until the fault is stopped. */
  | { readonly kind: 'hold' }
  | {
      /** Pauses a request before or after it is applied, until the fault is resumed or stopped. */
      readonly kind: 'breakpoint'
      readonly api: ApiSelector
      readonly when: FaultMoment
    }
  | {
      /** Neither advertises nor serves versions outside the range. A `max` of -1 disables the API. */
      readonly kind: 'capVersions'
      readonly api: ApiSelector
      readonly max: number
      readonly min?: number
    }
  | {
      /** Advertises and serves the API versions of an Apache Kafka release, such as `2.8`. */
      readonly kind: 'asVersion'
      readonly release: string
    }
  /** Closes the broker's port and connections until the fault is stopped. */
  | { readonly kind: 'down' }
  /** Fails writes with ENOSPC. */
  | { readonly kind: 'diskFull'; readonly path?: NameSelector }
  | {
      /** Fails file reads, writes or syncs (default: all three). */
      readonly kind: 'ioError'
      readonly operation?: DiskOperation
      /** Selects files whose path contains this string (`orders-0`) or matches this pattern. */
      readonly path?: NameSelector
      /** The system error code (default: `EIO`). */
      readonly code?: string
    }
  /** Presents a bad certificate to new TLS connections. Existing connections are unaffected. */
  | { readonly kind: 'certificate'; readonly problem: CertificateProblem }
  /** Makes the controller fence the broker, which leads no partitions until the fault is stopped. */
  | { readonly kind: 'fenceBroker' }

export type FaultKind = FaultAction['kind']

/** A fault as data. The CLI and the control API accept the same form as JSON. */
export type FaultSpec = FaultAction & FaultSelectors & FaultTriggers

/** The selectors, triggers and lifetime of a fault. */
export type FaultOptions = FaultSelectors &
  FaultTriggers & {
    /** Stops the fault when the signal aborts or the promise settles. */
    readonly until?: AbortSignal | Promise<unknown>
  }
