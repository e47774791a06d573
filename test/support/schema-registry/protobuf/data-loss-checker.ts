import { type DescField, ScalarType } from '@bufbuild/protobuf'
import type { ReflectMessage } from '@bufbuild/protobuf/reflect'
import { FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt'

/**
 * Data loss that is possible between schemas that Confluent's registry considers compatible.
 */
export const EXCEPTIONS = [
  'a number that the new type cannot hold is truncated',
  'a singular field keeps only the last repeated value',
  'fields of two oneofs that became one: only the last is kept',
  'a closed enum moves unknown values to the unknown fields',
] as const

/** Converts an integer to the width and sign of each type. */
const INTEGERS: Partial<Record<ScalarType, (value: bigint) => bigint>> = {
  [ScalarType.INT32]: (value) => BigInt.asIntN(32, value),
  [ScalarType.SINT32]: (value) => {
    const zigzag = BigInt.asUintN(32, (value << 1n) ^ (value >> 63n))
    return (zigzag >> 1n) ^ -(zigzag & 1n)
  },
  [ScalarType.SFIXED32]: (value) => BigInt.asIntN(32, value),
  [ScalarType.UINT32]: (value) => BigInt.asUintN(32, value),
  [ScalarType.FIXED32]: (value) => BigInt.asUintN(32, value),
  [ScalarType.INT64]: (value) => BigInt.asIntN(64, value),
  [ScalarType.SINT64]: (value) => BigInt.asIntN(64, value),
  [ScalarType.SFIXED64]: (value) => BigInt.asIntN(64, value),
  [ScalarType.UINT64]: (value) => BigInt.asUintN(64, value),
  [ScalarType.FIXED64]: (value) => BigInt.asUintN(64, value),
  [ScalarType.BOOL]: (value) => (value === 0n ? 0n : 1n),
}

/** Compares a written message with the message that a reader decoded. */
export class DataLossChecker {
  /** The exceptions that occurred. */
  readonly used = new Set<(typeof EXCEPTIONS)[number]>()
  readonly lost: string[] = []

  compare(written: ReflectMessage, read: ReflectMessage, path = ''): void {
    for (const field of read.desc.fields) {
      const before = written.desc.fields.find(({ number }) => number === field.number)
      const place = `${path}/${field.number}`
      if (!before || !written.isSet(before)) {
        if (read.isSet(field)) this.lost.push(`${place} is set, but was not written`)
      } else if (!this.#merged(written, read, before, field)) {
        this.#values(valuesOf(written, before), valuesOf(read, field), before, field, place)
      }
    }
  }

  /** Returns whether a field was overwritten because the reader merged two oneofs. */
  #merged(written: ReflectMessage, read: ReflectMessage, before: DescField, field: DescField) {
    if (!field.oneof || read.isSet(field)) return false
    const wasAlone = !field.oneof.fields.some(({ number }) => {
      const other = written.desc.fields.find((candidate) => candidate.number === number)
      return other && other !== before && other.oneof !== undefined && written.isSet(other)
    })
    if (wasAlone) return false
    this.used.add('fields of two oneofs that became one: only the last is kept')
    return true
  }

  #values(
    written: readonly unknown[],
    read: readonly unknown[],
    before: DescField,
    field: DescField,
    place: string,
  ): void {
    const isSingle = field.fieldKind !== 'list' && field.fieldKind !== 'map'
    if (before.fieldKind === 'list' && isSingle && written.length > 1) {
      this.used.add('a singular field keeps only the last repeated value')
      if (field.message) return
      written = written.slice(-1)
    }
    if (field.enum && !field.enum.open) {
      // Some libraries keep them in lists and maps.
      const isKnown = (value: unknown) => field.enum!.value[Number(value)] !== undefined
      if (!written.every(isKnown)) {
        this.used.add('a closed enum moves unknown values to the unknown fields')
        written = written.filter(isKnown)
        read = read.filter(isKnown)
      }
    }
    if (written.length !== read.length) {
      this.lost.push(`${place} has ${read.length} values instead of ${written.length}`)
      return
    }
    written.forEach((value, index) => {
      if (field.message) {
        this.compare(value as ReflectMessage, read[index] as ReflectMessage, place)
      } else if (!this.#same(value, read[index], field)) {
        this.lost.push(`${place} is ${read[index]} instead of ${value}`)
      }
    })
  }

  #same(written: unknown, read: unknown, field: DescField): boolean {
    if (typeof read === 'string' || read instanceof Uint8Array) {
      return Buffer.from(written as string).equals(Buffer.from(read as string))
    }
    if (field.scalar === ScalarType.FLOAT || field.scalar === ScalarType.DOUBLE) {
      return written === read
    }
    const before = BigInt(written as number)
    const truncated = INTEGERS[field.scalar ?? ScalarType.INT32]!(before)
    if (truncated !== before) this.used.add('a number that the new type cannot hold is truncated')
    return truncated === BigInt(read as number)
  }
}

/** Returns the values of a field in order. Map values are sorted by key. */
function valuesOf(message: ReflectMessage, field: DescField): unknown[] {
  if (field.fieldKind === 'list') return [...message.get(field)]
  if (field.fieldKind !== 'map') {
    const isPresent = message.isSet(field) || field.presence === Presence.IMPLICIT
    return isPresent ? [message.get(field)] : []
  }
  const entries = [...message.get(field)].map(([key, value]) => [String(key), value] as const)
  return entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([, value]) => value)
}
