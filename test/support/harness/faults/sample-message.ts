import { randomUuid, seededRandom } from '../../../../src/env/random.ts'
import type { WireType } from '../../../../src/protocol/codec/field.ts'
import {
  type AnyMessage,
  type Fields,
  includes,
  NO_VERSIONS,
  ZERO_UUID,
} from '../../../../src/protocol/codec/index.ts'
import { planStruct } from '../../../../src/protocol/codec/plan.ts'

type Struct = Readonly<Record<string, unknown>>

const random = seededRandom(5)

/** Builds a message with two elements in each array and a unique value in each string. */
export function sampleMessage({ fields, flexible }: AnyMessage, version: number): Struct {
  let last = 0
  return sample(fields, version, () => ++last, includes(flexible, version))
}

function sample(fields: Fields, version: number, next: () => number, flexible: boolean): Struct {
  const has = (name: string) => includes(fields[name]?.modifiers.versions ?? NO_VERSIONS, version)
  const isNamed = has('name') && has('topicId')
  const valueFor = (name: string, type: WireType): unknown => {
    switch (type.kind) {
      case 'array':
        return [valueFor(name, type.element), valueFor(name, type.element)]
      case 'struct':
        return sample(type.fields, version, next, flexible)
      case 'string':
        return `${name}-${next()}`
      case 'uuid':
        // Before version 12, Metadata identifies topics by name.
        return version < 12 && isNamed && name === 'topicId' ? ZERO_UUID : randomUuid(random)
      case 'bool':
        return false
      case 'bytes':
      case 'records':
        return Buffer.from('none')
      case 'bigint':
        return BigInt(next())
      default:
        return ENUM_VALUES[name] ?? next()
    }
  }
  return Object.fromEntries(
    planStruct(fields, version, flexible)
      .fields.filter(({ present }) => present)
      .map(({ name, type }) => [name, valueFor(name, type)]),
  )
}

/** Valid values for the numeric fields that are enums. */
const ENUM_VALUES: Readonly<Record<string, number>> = { keyType: 0, resourceType: 2, acks: 1 }
