import {
  type DescriptorProto,
  type EnumDescriptorProto,
  type FieldDescriptorProto,
  type FileDescriptorProto,
  FieldOptions_OptionTargetType as Kind,
} from '@bufbuild/protobuf/wkt'
import type { Optional } from './option-schemas.ts'

/** A file, or any definition in it that can have options. */
export interface Definition {
  readonly kind: Kind
  readonly proto: Optional & { readonly name?: string }
  readonly inner: readonly Definition[]
}

const leaves = (kind: Kind, protos: readonly Definition['proto'][]): Definition[] =>
  protos.map((proto) => ({ kind, proto, inner: [] }))

const fields = (protos: readonly FieldDescriptorProto[]) => leaves(Kind.TARGET_TYPE_FIELD, protos)

const enumeration = (proto: EnumDescriptorProto): Definition => ({
  kind: Kind.TARGET_TYPE_ENUM,
  proto,
  inner: leaves(Kind.TARGET_TYPE_ENUM_ENTRY, proto.value),
})

const message = (proto: DescriptorProto): Definition => ({
  kind: Kind.TARGET_TYPE_MESSAGE,
  proto,
  inner: [
    ...fields(proto.field),
    ...fields(proto.extension),
    ...leaves(Kind.TARGET_TYPE_ONEOF, proto.oneofDecl),
    ...leaves(Kind.TARGET_TYPE_EXTENSION_RANGE, proto.extensionRange),
    ...proto.nestedType.filter(({ options }) => !options?.mapEntry).map(message),
    ...proto.enumType.map(enumeration),
  ],
})

/** Returns the definitions of a file as a tree. */
export const definitionsOf = (proto: FileDescriptorProto): Definition => ({
  kind: Kind.TARGET_TYPE_FILE,
  proto,
  inner: [
    ...proto.messageType.map(message),
    ...proto.enumType.map(enumeration),
    ...fields(proto.extension),
    ...proto.service.map((service) => ({
      kind: Kind.TARGET_TYPE_SERVICE,
      proto: service,
      inner: leaves(Kind.TARGET_TYPE_METHOD, service.method),
    })),
  ],
})
