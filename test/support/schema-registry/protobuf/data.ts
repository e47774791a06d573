import { create, type DescField, type DescMessage, ScalarType } from '@bufbuild/protobuf'
import { type ReflectMessage, reflect } from '@bufbuild/protobuf/reflect'
import { FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt'
import type { Random } from '../../../../src/env/random.ts'
import { pick } from './model.ts'

const DEPTH_MAX = 3
/** Also used for bytes fields, which may be read as strings and so must be valid UTF-8. */
const TEXTS = ['', 'a', 'žluťoučký', '🙂', 'x'.repeat(200)]

/** Generates a random message with all required fields. */
export function randomMessage(random: Random, desc: DescMessage, depth = 0): ReflectMessage {
  const message = reflect(desc, create(desc))
  for (const field of desc.fields) {
    const isRequired = field.presence === Presence.LEGACY_REQUIRED
    if (!isRequired && random.int(3) === 0) continue
    if (field.message && depth >= DEPTH_MAX) continue
    const one = () => randomValue(random, field, depth)
    if (field.fieldKind === 'list') {
      const list = message.get(field)
      for (let left = random.int(4); left > 0; left--) list.add(one() as never)
    } else if (field.fieldKind === 'map') {
      const map = message.get(field)
      for (let left = random.int(3); left > 0; left--) {
        map.set(randomScalar(random, field.mapKey) as never, one() as never)
      }
    } else message.set(field, one() as never)
  }
  return message
}

function randomValue(random: Random, field: DescField, depth: number): unknown {
  if (field.message) return randomMessage(random, field.message, depth + 1)
  if (field.enum) return pick(random, field.enum.values).number
  return randomScalar(random, field.scalar!)
}

function randomScalar(random: Random, type: ScalarType): unknown {
  const word = random.int(2 ** 32)
  const long = (BigInt(word) << 32n) | BigInt(random.int(2 ** 32))
  const bits = random.int(3) === 0 ? long : BigInt(random.int(200))
  switch (type) {
    case ScalarType.BOOL:
      return random.int(2) === 0
    case ScalarType.STRING:
      return pick(random, TEXTS)
    case ScalarType.BYTES:
      return Buffer.from(pick(random, TEXTS))
    case ScalarType.FLOAT:
      return Math.fround(random.fraction() * 1e6)
    case ScalarType.DOUBLE:
      return random.fraction() * 1e12
    case ScalarType.UINT32:
    case ScalarType.FIXED32:
      return Number(BigInt.asUintN(32, bits))
    case ScalarType.INT32:
    case ScalarType.SINT32:
    case ScalarType.SFIXED32:
      return Number(BigInt.asIntN(32, bits))
    case ScalarType.UINT64:
    case ScalarType.FIXED64:
      return BigInt.asUintN(64, bits)
    default:
      return BigInt.asIntN(64, bits)
  }
}
