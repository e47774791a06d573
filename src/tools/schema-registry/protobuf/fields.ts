import { isFieldSet } from '@bufbuild/protobuf'
import { type FieldDescriptorProto, FieldDescriptorProtoSchema } from '@bufbuild/protobuf/wkt'

const { oneofIndex, defaultValue } = FieldDescriptorProtoSchema.field

/**
 * Returns the index of a field's declared oneof, ignoring the synthetic oneof of a proto3 `optional`.
 */
export const oneofOf = (field: FieldDescriptorProto): number | undefined =>
  field.proto3Optional || !isFieldSet(field, oneofIndex) ? undefined : field.oneofIndex

export const defaultOf = (field: FieldDescriptorProto): string | undefined =>
  isFieldSet(field, defaultValue) ? field.defaultValue : undefined
