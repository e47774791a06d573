import type { DescMessage, Message } from '@bufbuild/protobuf'
import * as wkt from '@bufbuild/protobuf/wkt'

/** A definition that can have options. */
export type Optional = Message & { options?: Message | undefined }

/** Sorts custom options by field number, as protoc does. */
export function sortUnknown({ options }: Optional): void {
  options?.$unknown?.sort((a, b) => a.no - b.no)
}

/** The options message of each kind of definition. */
export const OPTION_SCHEMAS: Readonly<Record<string, DescMessage>> = {
  'google.protobuf.FileDescriptorProto': wkt.FileOptionsSchema,
  'google.protobuf.DescriptorProto': wkt.MessageOptionsSchema,
  'google.protobuf.FieldDescriptorProto': wkt.FieldOptionsSchema,
  'google.protobuf.OneofDescriptorProto': wkt.OneofOptionsSchema,
  'google.protobuf.DescriptorProto.ExtensionRange': wkt.ExtensionRangeOptionsSchema,
  'google.protobuf.EnumDescriptorProto': wkt.EnumOptionsSchema,
  'google.protobuf.EnumValueDescriptorProto': wkt.EnumValueOptionsSchema,
  'google.protobuf.ServiceDescriptorProto': wkt.ServiceOptionsSchema,
  'google.protobuf.MethodDescriptorProto': wkt.MethodOptionsSchema,
}
