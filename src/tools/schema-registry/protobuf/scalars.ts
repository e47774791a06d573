import { FieldDescriptorProto_Type as Type } from '@bufbuild/protobuf/wkt'

/** The scalar types by their .proto name. */
export const SCALARS: ReadonlyMap<string, Type> = new Map([
  ['double', Type.DOUBLE],
  ['float', Type.FLOAT],
  ['int64', Type.INT64],
  ['uint64', Type.UINT64],
  ['int32', Type.INT32],
  ['fixed64', Type.FIXED64],
  ['fixed32', Type.FIXED32],
  ['bool', Type.BOOL],
  ['string', Type.STRING],
  ['bytes', Type.BYTES],
  ['uint32', Type.UINT32],
  ['sfixed32', Type.SFIXED32],
  ['sfixed64', Type.SFIXED64],
  ['sint32', Type.SINT32],
  ['sint64', Type.SINT64],
])

export const SCALAR_NAMES: ReadonlyMap<Type, string> = new Map(
  [...SCALARS].map(([name, type]) => [type, name]),
)

/** The types that map keys can have. */
export const KEY_TYPES = /^(u?int(32|64)|s(int|fixed)(32|64)|fixed(32|64)|bool|string)$/
