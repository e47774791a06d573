import { clone, isFieldSet } from '@bufbuild/protobuf'
import {
  type DescriptorProto,
  type EnumDescriptorProto,
  type FieldDescriptorProto,
  FieldDescriptorProtoSchema,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
} from '@bufbuild/protobuf/wkt'
import { definitionsOf } from './definitions.ts'

const { oneofIndex } = FieldDescriptorProtoSchema.field

const byNumber = (a: { number: number }, b: { number: number }): number => a.number - b.number
const byStart = (a: { start: number }, b: { start: number }): number => a.start - b.start

/**
 * Sorts the parts of a file whose order is irrelevant: imports, fields, reserved numbers and names,
 * and extensions. Messages keep their order because records select them by index, and enum values
 * because the first is the default.
 */
export function sortFile(file: FileDescriptorProto): FileDescriptorProto {
  const result = clone(FileDescriptorProtoSchema, file)
  const order = file.dependency.map((_, index) => index)
  order.sort((a, b) => (file.dependency[a]! < file.dependency[b]! ? -1 : 1))
  const positions = positionsOf(order)
  const moved = (indexes: readonly number[]): number[] =>
    indexes.map((index) => positions.get(index)!).sort((a, b) => a - b)
  result.dependency = order.map((index) => file.dependency[index]!)
  result.publicDependency = moved(file.publicDependency)
  result.weakDependency = moved(file.weakDependency)
  result.optionDependency.sort()
  result.extension.sort(byExtendee)
  result.messageType.forEach(arrangeMessage)
  result.enumType.forEach(arrangeReserved)
  return result
}

const byExtendee = (a: FieldDescriptorProto, b: FieldDescriptorProto): number =>
  a.extendee === b.extendee ? byNumber(a, b) : a.extendee < b.extendee ? -1 : 1

function arrangeMessage(message: DescriptorProto): void {
  const oneofs = message.oneofDecl
  message.field.sort(byNumber)
  message.extension.sort(byExtendee)
  message.extensionRange.sort(byStart)
  arrangeReserved(message)
  // Oneofs are ordered by their first field. Synthetic oneofs come last.
  const members = message.field.filter((field) => isFieldSet(field, oneofIndex))
  const isSynthetic = (field: FieldDescriptorProto): boolean => field.proto3Optional
  const order = [...members.filter((field) => !isSynthetic(field)), ...members.filter(isSynthetic)]
  const positions = positionsOf([...new Set(order.map((field) => field.oneofIndex))])
  message.oneofDecl = [...positions.keys()].map((index) => oneofs[index]!)
  for (const field of members) field.oneofIndex = positions.get(field.oneofIndex)!
  message.nestedType.forEach(arrangeMessage)
  message.enumType.forEach(arrangeReserved)
}

/** Maps each old index to its new position. */
const positionsOf = (order: readonly number[]): Map<number, number> =>
  new Map(order.map((index, place) => [index, place]))

function arrangeReserved({
  reservedName,
  reservedRange,
}: DescriptorProto | EnumDescriptorProto): void {
  reservedName.sort()
  reservedRange.sort(byStart)
}

/** Removes extension definitions and custom options from a file. */
export function withoutExtensions(file: FileDescriptorProto): FileDescriptorProto {
  const result = clone(FileDescriptorProtoSchema, file)
  const clean = ({ proto, inner }: ReturnType<typeof definitionsOf>): void => {
    if (proto.options) proto.options.$unknown = undefined
    inner.forEach(clean)
  }
  clean(definitionsOf(result))
  const remove = (message: DescriptorProto): void => {
    message.extension = []
    message.extensionRange = []
    message.nestedType.forEach(remove)
  }
  result.extension = []
  result.messageType.forEach(remove)
  return result
}
