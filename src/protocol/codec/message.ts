import { ApiKey, type ApiName } from '../api-keys.ts'
import { once } from '../once.ts'
import type { Fields, StructInput, StructValue } from './field.ts'
import type { Reader } from './reader.ts'
import {
  includes,
  NO_VERSIONS,
  parseVersions,
  type Versions,
  type VersionText,
} from './versions.ts'
import type { Writer } from './writer.ts'

export type MessageKind = 'request' | 'response' | 'record' | 'data'

/** Reads and writes one version of one message. */
export interface Codec<Value, Input> {
  readonly version: number
  /** Reads the message at the reader's position. */
  readonly read: (reader: Reader) => Value
  /** Appends the message. */
  readonly write: (writer: Writer, message: Input) => void
}

/** The schema of one message in all its versions. */
export interface Message<Value, Input> {
  readonly $value: Value
  readonly $input: Input
  /** Kafka's name, e.g. `HeartbeatRequest`. */
  readonly name: string
  readonly kind: MessageKind
  /** The API key of a request or response, the type id of a record, or -1 for other data. */
  readonly key: number
  readonly versions: Versions
  /** The versions with compact types and tagged fields (KIP-482). */
  readonly flexible: Versions
  /** The versions that Kafka advertises in ApiVersions, which can differ from `versions`. */
  readonly advertised: Versions
  /** Older versions that Kafka 3.9 still supported. Disjoint from `versions`. */
  readonly legacy: Versions
  readonly fields: Fields
  /** The codecs compiled so far, by version. */
  readonly codecs: (Codec<Value, Input> | undefined)[]
}

// biome-ignore lint/suspicious/noExplicitAny: a message of any shape
export type AnyMessage = Message<any, any>

/** Returns whether the message can be encoded and decoded in this version. */
export function hasVersion({ versions, legacy }: AnyMessage, version: number): boolean {
  return includes(versions, version) || includes(legacy, version)
}

/** The decoded type of a message. */
export type Infer<M extends { readonly $value: unknown }> = M['$value']
/** The input type for encoding a message. Fields with a default are optional. */
export type Input<M extends { readonly $input: unknown }> = M['$input']

type MessageOf<F extends Fields> = Message<StructValue<F>, StructInput<F>>

interface Options {
  /** The versions advertised in ApiVersions, if they differ from those of the schema. */
  readonly advertised?: VersionText
  /** The versions before the schema's first one that Kafka 3.9 supported. */
  readonly legacy?: VersionText
}

// All messages share one getter. With a getter each, V8 would store them in dictionary mode.
const FIELDS: PropertyDescriptor & ThisType<{ readonly makeFields: () => Fields }> = {
  enumerable: true,
  get() {
    return this.makeFields()
  },
}

/** @param fields evaluated lazily, because most processes use few of the messages */
function message<F extends Fields>(
  kind: MessageKind,
  name: string,
  key: number,
  versions: VersionText,
  flexible: VersionText | 'none',
  fields: () => F,
  options: Options = {},
): MessageOf<F> {
  const schema: Omit<MessageOf<F>, '$value' | '$input' | 'fields'> & { makeFields: () => F } = {
    name,
    kind,
    key,
    versions: parseVersions(versions),
    flexible: parseVersions(flexible),
    advertised: parseVersions(options.advertised ?? versions),
    legacy: options.legacy === undefined ? NO_VERSIONS : parseVersions(options.legacy),
    makeFields: once(fields),
    codecs: [],
  }
  return Object.defineProperty<unknown>(schema, 'fields', FIELDS) as MessageOf<F>
}

/** Defines a request from its API name, valid versions, flexible versions, and fields in wire order. */
export function request<F extends Fields>(
  api: ApiName,
  versions: VersionText,
  flexible: VersionText | 'none',
  fields: () => F,
  options?: Options,
): MessageOf<F> {
  return message('request', `${api}Request`, ApiKey[api], versions, flexible, fields, options)
}

export function response<F extends Fields>(
  api: ApiName,
  versions: VersionText,
  flexible: VersionText | 'none',
  fields: () => F,
  options?: Options,
): MessageOf<F> {
  return message('response', `${api}Response`, ApiKey[api], versions, flexible, fields, options)
}

/** Defines a record of an internal log. `id` is its record type within that log. */
export function record<F extends Fields>(
  name: string,
  id: number,
  versions: VersionText,
  flexible: VersionText | 'none',
  fields: () => F,
): MessageOf<F> {
  return message('record', name, id, versions, flexible, fields)
}

/** Defines other data in Kafka's encoding: headers, embedded protocols and control records. */
export function data<F extends Fields>(
  name: string,
  versions: VersionText,
  flexible: VersionText | 'none',
  fields: () => F,
): MessageOf<F> {
  return message('data', name, -1, versions, flexible, fields)
}
