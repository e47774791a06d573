// Random Protobuf schemas, and messages in every form that the wire format allows.
import { type DescMessage, type Registry, ScalarType } from '@bufbuild/protobuf'
import { WireType } from '@bufbuild/protobuf/wire'
import { hasCustomJsonRepresentation } from '@bufbuild/protobuf/wkt'
import { packedType } from '../../../../src/tools/schema-registry/protobuf/json-mapping.ts'
import {
  entryTable,
  type FieldLayout,
  messageTable,
} from '../../../../src/tools/schema-registry/protobuf/layout.ts'
import type { Random } from '../json/random.ts'
import {
  floatBytes,
  randomBytes,
  randomDouble,
  randomInteger,
  randomText,
  times,
  varint,
} from '../random-scalars.ts'
import { SCALARS } from './model.ts'

const MAX_DEPTH = 3
const FILES = ['any', 'duration', 'field_mask', 'struct', 'timestamp', 'wrappers']
const WELL_KNOWN = [
  ...['Any', 'Any', 'Timestamp', 'Timestamp', 'Duration', 'FieldMask', 'Struct'],
  ...['Int64Value', 'UInt64Value', 'Int32Value', 'StringValue', 'BytesValue', 'FloatValue'],
].map((name) => `google.protobuf.${name}`)
const KEYS = ['string', 'string', 'int32', 'uint64', 'sint64', 'fixed32', 'bool']

/** Returns the text of a schema with the messages `A` and `B`, whose fields are `f_0` to `f_4`. */
export function randomProtobufSchema(random: Random): string {
  const isProto2 = random.chance(0.4)
  const type = (): string =>
    random.pick(random.pick([SCALARS, SCALARS, ['A', 'B', 'E'], WELL_KNOWN]))
  const field = (i: number): string => {
    const rest = `f_${i} = ${random.pick([5 - i, 10 + i, 300 + i])};`
    return random.pick([
      `${isProto2 ? 'optional' : ''} ${type()} ${rest}`,
      `${isProto2 ? 'optional' : ''} ${type()} ${rest}`,
      `optional ${type()} ${rest}`,
      `repeated ${type()} ${rest}`,
      `map<${random.pick(KEYS)}, ${type()}> ${rest}`,
      `oneof o${i} { ${type()} ${rest} ${type()} other_${i} = ${20 + i}; }`,
    ])
  }
  const message = (name: string): string => {
    const group = `${random.pick(['optional', 'repeated'])} group G = 30 { optional ${type()} g = 1; }`
    const others = isProto2 ? `${group} extensions 40 to 49;` : ''
    return `message ${name} { ${times(5, field).join(' ')} ${others} }`
  }
  return [
    `syntax = "${isProto2 ? 'proto2' : 'proto3'}";`,
    ...FILES.map((name) => `import "google/protobuf/${name}.proto";`),
    message('A'),
    message('B'),
    'enum E { option allow_alias = true; X = 0; Y = 1; Z = 1; N = -1; }',
    isProto2 ? `extend A { optional ${type()} x = 40; repeated ${type()} y = 41; }` : '',
  ].join('\n')
}

const tagged = (number: number, wireType: WireType, value: Buffer): Buffer =>
  Buffer.concat([
    varint(8 * number + wireType),
    ...(wireType === WireType.LengthDelimited ? [varint(value.length)] : []),
    value,
    ...(wireType === WireType.StartGroup ? [varint(8 * number + WireType.EndGroup)] : []),
  ])

/** Fields come in any order, and can be absent, repeated or unknown. */
export class MessageGenerator {
  private readonly random: Random
  private readonly registry: Registry

  constructor(random: Random, registry: Registry) {
    this.random = random
    this.registry = registry
  }

  message(desc: DescMessage, depth = 0): Buffer {
    const { random, registry } = this
    if (desc.name === 'Any') return this.#any(depth)
    const { fields } = messageTable({ registry }, desc)
    const isWellKnown = hasCustomJsonRepresentation(desc)
    if (isWellKnown && random.chance(0.98)) {
      const valid = this.#validWellKnown(desc, depth)
      if (valid !== undefined) return valid
    }
    const count = depth > MAX_DEPTH ? 0 : random.below(depth === 0 ? 10 : 5)
    const parts = times(count, () => {
      if (isWellKnown || random.chance(0.95)) return this.#field(random.pick(fields), depth)
      const wireType = random.pick([WireType.LengthDelimited, WireType.StartGroup])
      return tagged(random.pick([45, 99]), wireType, Buffer.of(8, random.below(128)))
    })
    return Buffer.concat(parts)
  }

  #validWellKnown(desc: DescMessage, depth: number): Buffer | undefined {
    const { random } = this
    if (desc.name === 'FieldMask') return tagged(1, WireType.LengthDelimited, Buffer.from('a_b.c'))
    if (desc.name === 'Value')
      return this.#field(random.pick(messageTable({ registry: this.registry }, desc).fields), depth)
    if (desc.name !== 'Timestamp' && desc.name !== 'Duration') return undefined
    const seconds = random.pick([0, -1, 86_399, 253_402_300_799, random.below(2 ** 33)])
    const nanos = seconds < 0 ? 0 : random.below(1000) * random.pick([0, 1, 1e3, 1e6])
    return Buffer.concat([
      tagged(1, WireType.Varint, varint(seconds)),
      tagged(2, WireType.Varint, varint(nanos)),
    ])
  }

  #any(depth: number): Buffer {
    const { random } = this
    const url = `type/${random.pick(['A', 'B', 'Missing', random.pick(WELL_KNOWN)])}`
    const type = random.chance(0.9) ? packedType(this.registry, url) : undefined
    const content = type ? this.message(type, depth + 1) : randomBytes(random, 3)
    return Buffer.concat([
      tagged(1, WireType.LengthDelimited, Buffer.from(url)),
      tagged(2, WireType.LengthDelimited, content),
    ])
  }

  #field(field: FieldLayout, depth: number): Buffer {
    const { random } = this
    const { number, wireType, kind, message } = field
    if (kind === 'map') {
      const { fields } = entryTable(field.desc)
      const parts = random.chance(0.8) ? fields : times(random.below(4), () => random.pick(fields))
      return tagged(number, wireType, Buffer.concat(parts.map((each) => this.#field(each, depth))))
    }
    if (message !== undefined) return tagged(number, wireType, this.message(message, depth + 1))
    if (kind !== 'list' || wireType === WireType.LengthDelimited || random.chance(0.5))
      return tagged(number, wireType, this.#scalar(field))
    const items = times(random.below(4), () => this.#scalar(field))
    return tagged(number, WireType.LengthDelimited, Buffer.concat(items))
  }

  #scalar({ scalar, wireType, enum: enumeration }: FieldLayout): Buffer {
    const { random } = this
    if (enumeration) return varint(random.pick([0, 1, -1, enumeration.open ? 7 : 0]))
    if (scalar === ScalarType.STRING) return Buffer.from(randomText(random))
    if (scalar === ScalarType.BYTES) return randomBytes(random, random.below(6))
    if (scalar === ScalarType.FLOAT) return floatBytes(randomDouble(random), 'float')
    if (scalar === ScalarType.DOUBLE) return floatBytes(randomDouble(random), 'double')
    const value = randomInteger(random, 64)
    if (wireType === WireType.Varint) return varint(value)
    return Buffer.from(BigInt64Array.of(value).buffer, 0, wireType === WireType.Bit64 ? 8 : 4)
  }
}
