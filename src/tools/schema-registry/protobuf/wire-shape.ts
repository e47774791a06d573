// A message as a decoder sees it: an extension is a field, and a map is a list of entries.
import {
  type DescEnum,
  type DescExtension,
  type DescField,
  type DescMessage,
  type DescOneof,
  type Registry,
  ScalarType,
} from '@bufbuild/protobuf'
import { FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt'
import { localName } from './compare.ts'

export interface WireMessage {
  /** The name without the package. */
  readonly name: string
  /** Undefined for the entry of a map. */
  readonly desc: DescMessage | undefined
  /** A function, because a message can contain itself. */
  fields(): readonly WireField[]
}

export interface WireField extends WireType {
  readonly name: string
  /** The name with that of its message. */
  readonly fullName: string
  readonly number: number
  /** The type as the source text has it. */
  readonly typeText: string
  readonly label: 'optional' | 'required' | 'repeated' | 'map' | 'entry'
  readonly isGroup?: boolean
  readonly isDeprecated?: boolean
  /** Whether a consumer can distinguish an absent value from the default. */
  readonly hasPresence?: boolean
  readonly oneof?: DescOneof | undefined
  /** The declared default. */
  readonly defaultValue?: unknown
}

/** Exactly one member is set. */
interface WireType {
  readonly scalar?: ScalarType | undefined
  readonly enum?: DescEnum | undefined
  readonly message?: WireMessage | undefined
}

const scalarName = (type: ScalarType): string => ScalarType[type].toLowerCase()

/** The messages of one schema. Each has one instance. */
export class WireMessages {
  readonly #messages = new Map<DescMessage, WireMessage>()
  readonly #extensions: ReadonlyMap<string, readonly DescExtension[]>

  constructor(registry: Registry) {
    const extensions = [...registry].filter((each) => each.kind === 'extension')
    this.#extensions = Map.groupBy(extensions, ({ extendee }) => extendee.typeName)
  }

  of(desc: DescMessage): WireMessage {
    return this.#messages.getOrInsertComputed(desc, () => {
      const name = localName(desc)
      const declared = [...desc.fields, ...(this.#extensions.get(desc.typeName) ?? [])]
      let fields: readonly WireField[] | undefined
      return {
        name,
        desc,
        fields: () => (fields ??= declared.map((each) => this.#field(each, name))),
      }
    })
  }

  #field(field: DescField | DescExtension, owner: string): WireField {
    const { name, number, scalar, message } = field
    const type = { scalar, enum: field.enum, message: message && this.of(message) }
    const typeText = message?.name ?? field.enum?.name ?? scalarName(scalar!)
    const common = { name, number, fullName: `${owner}.${name}`, isDeprecated: field.deprecated }
    if (field.fieldKind === 'map') {
      const entry = entryOf(common.fullName, field.mapKey, { ...type, typeText })
      const mapText = `map<${scalarName(field.mapKey)}, ${typeText}>`
      return { ...common, message: entry, typeText: mapText, label: 'map' }
    }
    const isGroup = 'delimitedEncoding' in field && field.delimitedEncoding === true
    if (field.fieldKind === 'list')
      return { ...common, ...type, isGroup, typeText: `repeated ${typeText}`, label: 'repeated' }
    return {
      ...common,
      ...type,
      isGroup,
      typeText,
      label: field.presence === Presence.LEGACY_REQUIRED ? 'required' : 'optional',
      hasPresence: field.presence !== Presence.IMPLICIT,
      oneof: field.oneof,
      defaultValue: field.fieldKind === 'message' ? undefined : field.getDefaultValue(),
    }
  }
}

function entryOf(
  name: string,
  keyType: ScalarType,
  valueType: WireType & { readonly typeText: string },
): WireMessage {
  const key = { scalar: keyType, typeText: scalarName(keyType) }
  const fields: readonly WireField[] = [
    { ...key, name: 'key', fullName: `${name}.key`, number: 1, label: 'entry' },
    { ...valueType, name: 'value', fullName: `${name}.value`, number: 2, label: 'entry' },
  ]
  return { name, desc: undefined, fields: () => fields }
}

export const isList = ({ label }: WireField): boolean => label === 'repeated' || label === 'map'

type Range = readonly [min: bigint, max: bigint]

const signed = (bits: bigint): Range => [-(2n ** (bits - 1n)), 2n ** (bits - 1n) - 1n]
const unsigned = (bits: bigint): Range => [0n, 2n ** bits - 1n]

const RANGES: Readonly<Partial<Record<ScalarType, Range>>> = {
  [ScalarType.BOOL]: unsigned(1n),
  [ScalarType.INT32]: signed(32n),
  [ScalarType.SINT32]: signed(32n),
  [ScalarType.SFIXED32]: signed(32n),
  [ScalarType.INT64]: signed(64n),
  [ScalarType.SINT64]: signed(64n),
  [ScalarType.SFIXED64]: signed(64n),
  [ScalarType.UINT32]: unsigned(32n),
  [ScalarType.FIXED32]: unsigned(32n),
  [ScalarType.UINT64]: unsigned(64n),
  [ScalarType.FIXED64]: unsigned(64n),
}

/** Tests whether the reader's type has every number of the writer's. Both have the same encoding. */
export function holdsAllNumbers(reader: WireField, writer: WireField): boolean {
  const range = RANGES[reader.scalar ?? ScalarType.INT32]
  if (range === undefined) return true
  const written = writer.enum?.values.map(({ number }) => BigInt(number)) ?? RANGES[writer.scalar!]!
  return written.every((number) => number >= range[0] && number <= range[1])
}

/** Returns the value of an absent scalar or enum, in a form that is equal for equal values of different types. */
export function absentValue({ scalar, enum: enumeration, defaultValue }: WireField): string {
  if (scalar === ScalarType.STRING || scalar === ScalarType.BYTES)
    return JSON.stringify(Buffer.from((defaultValue ?? '') as string).toString('latin1'))
  if (typeof defaultValue === 'boolean') return defaultValue ? '1' : '0'
  return String(defaultValue ?? enumeration?.values[0]?.number ?? 0)
}
