import {
  type AnyField,
  type Fields,
  type PrimitiveKind,
  type WireType,
  ZERO_UUID,
} from './field.ts'
import { ALL_VERSIONS, includes } from './versions.ts'

/** How one version of a message encodes a field. */
export interface FieldPlan {
  readonly name: string
  readonly type: WireType
  /** Whether this version has the field. */
  readonly present: boolean
  readonly nullable: boolean
  readonly compact: boolean
  readonly ignorable: boolean
  /** Undefined for an untagged field. */
  readonly tag: number | undefined
  /** The default: null, a primitive, or undefined for an empty array, bytes, or struct of defaults. */
  readonly fallback: unknown
  /** Whether the input may omit the field even if it is an array, because some versions lack it. */
  readonly mayBeLeftOut: boolean
}

/** One version of a struct: its fields in schema order. */
export interface StructPlan {
  readonly flexible: boolean
  readonly fields: readonly FieldPlan[]
}

export function planStruct(fields: Fields, version: number, flexible: boolean): StructPlan {
  return {
    flexible,
    fields: Object.entries(fields).map(([name, field]) =>
      planField(name, field, version, flexible),
    ),
  }
}

function planField(name: string, field: AnyField, version: number, flexible: boolean): FieldPlan {
  const { versions, nullable, ignorable, tag, fallback, inflexible } = field.modifiers
  const present = includes(versions, version) && (tag === undefined || flexible)
  return {
    name,
    type: field.type,
    present,
    nullable: present && includes(nullable, version),
    compact: flexible && !inflexible,
    ignorable,
    tag,
    fallback: fallback === undefined ? zeroOf(field.type) : fallback,
    mayBeLeftOut: versions !== ALL_VERSIONS,
  }
}

/** Plans an array element, which is never null and uses the array's name in errors. */
export function elementPlan(name: string, type: WireType, compact: boolean): FieldPlan {
  return {
    name,
    type,
    present: true,
    nullable: false,
    compact,
    ignorable: false,
    tag: undefined,
    fallback: undefined,
    mayBeLeftOut: false,
  }
}

const ZEROS: Partial<Record<PrimitiveKind, unknown>> = {
  bool: false,
  int8: 0,
  int16: 0,
  uint16: 0,
  int32: 0,
  uint32: 0,
  int64: 0,
  bigint: 0n,
  float64: 0,
  uuid: ZERO_UUID,
  string: '',
  records: null,
}

function zeroOf(type: WireType): unknown {
  return type.kind === 'array' || type.kind === 'struct' ? undefined : ZEROS[type.kind]
}

const FIXED_SIZES: Partial<Record<WireType['kind'], number>> = {
  bool: 1,
  int8: 1,
  int16: 2,
  uint16: 2,
  int32: 4,
  uint32: 4,
  int64: 8,
  bigint: 8,
  float64: 8,
  uuid: 16,
}

/**
 * Returns the minimum encoded size of a type, at least 1. It bounds the element count that an array
 * can claim in the remaining bytes.
 */
export function minBytes(type: WireType, version: number, flexible: boolean): number {
  const fixed = FIXED_SIZES[type.kind]
  if (fixed !== undefined) return fixed
  if (type.kind === 'string') return flexible ? 1 : 2
  if (type.kind !== 'struct') return flexible ? 1 : 4
  let total = flexible ? 1 : 0
  for (const field of planStruct(type.fields, version, flexible).fields) {
    if (!field.present || field.tag !== undefined) continue
    const nullableStruct = field.type.kind === 'struct' && field.nullable
    total += nullableStruct ? 1 : minBytes(field.type, version, field.compact)
  }
  return Math.max(total, 1)
}
