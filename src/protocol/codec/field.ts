import {
  ALL_VERSIONS,
  NO_VERSIONS,
  parseVersions,
  type Versions,
  type VersionText,
} from './versions.ts'
import type { RecordsInput } from './writer.ts'

/** The all-zero id, which Kafka uses for "none". */
export const ZERO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA'

/** A tagged field that the schema does not define (KIP-482). It is preserved on re-encoding. */
export interface UnknownTag {
  readonly tag: number
  readonly data: Buffer
}

export type PrimitiveKind =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'uint32'
  | 'int64'
  | 'bigint'
  | 'float64'
  | 'uuid'
  | 'string'
  | 'bytes'
  | 'records'

export type WireType =
  | { readonly kind: PrimitiveKind }
  | { readonly kind: 'array'; readonly element: WireType }
  | { readonly kind: 'struct'; readonly fields: Fields }

/** Returns the innermost element type of an array, or any other type unchanged. */
export const elementType = (type: WireType): WireType =>
  type.kind === 'array' ? elementType(type.element) : type

/** Returns the fields of a struct or an array of structs, and undefined for other types. */
export function structFields(type: WireType): Fields | undefined {
  const element = elementType(type)
  return element.kind === 'struct' ? element.fields : undefined
}

/** The kind of entity that a field refers to, regardless of its name (Kafka's `entityType`). */
export type EntityType = 'topicName' | 'groupId' | 'transactionalId' | 'producerId' | 'brokerId'

interface Modifiers {
  readonly entityType: EntityType | undefined
  readonly versions: Versions
  readonly nullable: Versions
  readonly ignorable: boolean
  readonly tag: number | undefined
  /** The default value. If undefined, the zero value of the type applies. */
  readonly fallback: unknown
  readonly inflexible: boolean
  readonly secret: boolean
}

const PLAIN: Modifiers = {
  entityType: undefined,
  versions: ALL_VERSIONS,
  nullable: NO_VERSIONS,
  ignorable: false,
  tag: undefined,
  fallback: undefined,
  inflexible: false,
  secret: false,
}

/**
 * A message field: its type and the modifiers of Kafka's schema language. Fields are immutable, and
 * each modifier returns a new one, so a schema reads `string.in('3+').nullable.default(null)`.
 *
 * `Value` is the decoded type and `Input` the type that encoding accepts. If `Optional` is true, the
 * input may omit the field to use its default.
 */
export class Field<Value, Input, Optional extends boolean> {
  declare readonly $value: Value
  declare readonly $input: Input
  declare readonly $optional: Optional
  readonly type: WireType
  readonly modifiers: Modifiers

  constructor(type: WireType, modifiers: Modifiers = PLAIN) {
    this.type = type
    this.modifiers = modifiers
  }

  /** Restricts the field to these versions (default: all). */
  in(versions: VersionText): Field<Value, Input, true> {
    return this.with({ versions: parseVersions(versions) })
  }

  /** May be null in every version that has it. */
  get nullable(): Field<Value | null, Input | null, Optional> {
    return this.with({ nullable: ALL_VERSIONS })
  }

  /** May be null in these versions. */
  nullableIn(versions: VersionText): Field<Value | null, Input | null, Optional> {
    return this.with({ nullable: parseVersions(versions) })
  }

  /** Sets the value used when the version lacks the field or the input omits it. */
  default(fallback: Value): Field<Value, Input, true> {
    return this.with({ fallback })
  }

  /**
   * Lets versions that lack the field drop its value silently. Otherwise, encoding a non-default value
   * in such a version is an error.
   */
  get ignorable(): Field<Value, Input, Optional> {
    return this.with({ ignorable: true })
  }

  /** Makes this a tagged field, which is written only if it differs from its default (KIP-482). */
  tagged(tag: number): Field<Value, Input, true> {
    return this.with({ tag })
  }

  /** Keeps the non-compact encoding even in flexible versions, as the header's client id does. */
  get inflexible(): Field<Value, Input, Optional> {
    return this.with({ inflexible: true })
  }

  /** Marks a credential, which is never displayed. */
  get secret(): Field<Value, Input, Optional> {
    return this.with({ secret: true })
  }

  private with<V, I, O extends boolean>(change: Partial<Modifiers>): Field<V, I, O> {
    return new Field<V, I, O>(this.type, { ...this.modifiers, ...change })
  }
}

// biome-ignore lint/suspicious/noExplicitAny: a field of any type
export type AnyField = Field<any, any, boolean>
export type Fields = { readonly [name: string]: AnyField }

/** A decoded struct. It has every field; those that the version lacks hold their defaults. */
export type StructValue<F extends Fields> = { -readonly [K in keyof F]: F[K]['$value'] } & {
  unknownTags?: UnknownTag[]
}

type OptionalKeys<F extends Fields> = {
  [K in keyof F]: F[K]['$optional'] extends true ? K : never
}[keyof F]

/** The input type for encoding a struct. */
export type StructInput<F extends Fields> = {
  readonly [K in Exclude<keyof F, OptionalKeys<F>>]: F[K]['$input']
} & {
  readonly [K in OptionalKeys<F>]?: F[K]['$input']
} & { readonly unknownTags?: readonly UnknownTag[] }

type StructField<F extends Fields> = Field<StructValue<F>, StructInput<F>, false>

function primitive<Value, Input = Value>(kind: PrimitiveKind): Field<Value, Input, false> {
  return new Field({ kind })
}

export const bool = primitive<boolean>('bool')
export const int8 = primitive<number>('int8')
export const int16 = primitive<number>('int16')
export const uint16 = primitive<number>('uint16')
export const int32 = primitive<number>('int32')
export const uint32 = primitive<number>('uint32')
/** 64 bits as a number; decoding saturates at `Number.MIN_SAFE_INTEGER` and `MAX_SAFE_INTEGER`. */
export const int64 = primitive<number>('int64')
/** An exact 64-bit integer, for client values that must round-trip unchanged. */
export const bigint = primitive<bigint>('bigint')
export const float64 = primitive<number>('float64')
/** Kafka's text form: 22 characters of base64url. */
export const uuid = primitive<string>('uuid')
export const string = primitive<string>('string')
/** Decodes to a view of the message buffer. */
export const bytes = primitive<Buffer, Uint8Array>('bytes')
/** Record batches. Decodes to a view; encoding accepts several chunks and does not copy them. */
export const records = primitive<Buffer, RecordsInput>('records')

function entity<Value>(kind: PrimitiveKind, entityType: EntityType): Field<Value, Value, false> {
  return new Field({ kind }, { ...PLAIN, entityType })
}

export const topicName = entity<string>('string', 'topicName')
export const groupId = entity<string>('string', 'groupId')
export const transactionalId = entity<string>('string', 'transactionalId')
export const producerId = entity<number>('int64', 'producerId')
export const brokerId = entity<number>('int32', 'brokerId')

export function struct<F extends Fields>(fields: F): StructField<F> {
  return new Field({ kind: 'struct', fields })
}

/** An array of a field's type, which inherits its entity type, or of a struct with these fields. */
export function array<V, I>(element: Field<V, I, boolean>): Field<V[], readonly I[], false>
export function array<F extends Fields>(
  fields: F,
): Field<StructValue<F>[], readonly StructInput<F>[], false>
export function array(element: AnyField | Fields): AnyField {
  if (!(element instanceof Field)) {
    return new Field({ kind: 'array', element: { kind: 'struct', fields: element } })
  }
  const { entityType } = element.modifiers
  return new Field({ kind: 'array', element: element.type }, { ...PLAIN, entityType })
}
