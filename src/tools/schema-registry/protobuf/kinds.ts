import { type DescEnum, ScalarType } from '@bufbuild/protobuf'

/** Groups the scalar types that are wire-compatible with each other. */
const KINDS: Readonly<Record<ScalarType, string>> = {
  [ScalarType.INT32]: 'varint',
  [ScalarType.INT64]: 'varint',
  [ScalarType.UINT32]: 'varint',
  [ScalarType.UINT64]: 'varint',
  [ScalarType.BOOL]: 'varint',
  [ScalarType.SINT32]: 'zigzag',
  [ScalarType.SINT64]: 'zigzag',
  [ScalarType.STRING]: 'text',
  [ScalarType.BYTES]: 'text',
  [ScalarType.FIXED32]: 'fixed32',
  [ScalarType.SFIXED32]: 'fixed32',
  [ScalarType.FIXED64]: 'fixed64',
  [ScalarType.SFIXED64]: 'fixed64',
  [ScalarType.FLOAT]: 'float',
  [ScalarType.DOUBLE]: 'double',
}

/** @returns undefined for messages and maps */
export function scalarKind(type: {
  readonly scalar?: ScalarType | undefined
  readonly enum?: DescEnum | undefined
}): string | undefined {
  if (type.enum) return 'varint'
  return type.scalar === undefined ? undefined : KINDS[type.scalar]
}
