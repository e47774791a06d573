import {
  type DescriptorProto,
  type FileDescriptorProto,
  FieldDescriptorProto_Label as Label,
} from '@bufbuild/protobuf/wkt'
import { entryName, inScope } from './names.ts'
import { KEY_TYPES, SCALAR_NAMES } from './scalars.ts'

/**
 * The entry type of a map field. Message indexes count it if the schema declares it as a message, as
 * descriptors do, but not if the schema uses `map<>`.
 */
export interface MapEntry {
  /** The full name, with a leading dot. */
  readonly typeName: string
  /** Whether it has the name and the fields that protoc generates for a field of its parent. */
  readonly isWellFormed: boolean
  /** Whether it affects the index of another message. */
  readonly precedesMessage: boolean
}

const isEntry = ({ options }: DescriptorProto): boolean => options?.mapEntry === true

/** Returns the entry types of a linked file. */
export function mapEntries(file: FileDescriptorProto): readonly MapEntry[] {
  const entries: MapEntry[] = []
  const visit = (types: readonly DescriptorProto[], scope: string, parent?: DescriptorProto) => {
    const last = types.findLastIndex((type) => !isEntry(type))
    const used = new Set(
      parent?.field
        .filter(({ label, name, typeName }) => {
          return label === Label.REPEATED && typeName === `.${scope}.${entryName(name)}`
        })
        .map(({ typeName }) => typeName),
    )
    for (const [index, type] of types.entries()) {
      const name = inScope(scope, type.name)
      visit(type.nestedType, name, type)
      if (!isEntry(type)) continue
      const typeName = `.${name}`
      const isWellFormed = used.has(typeName) && hasKeyAndValue(type)
      entries.push({ typeName, isWellFormed, precedesMessage: index < last })
    }
  }
  visit(file.messageType, file.package)
  return entries
}

function hasKeyAndValue({ field, nestedType, enumType, oneofDecl }: DescriptorProto): boolean {
  return (
    nestedType.length + enumType.length + oneofDecl.length === 0 &&
    field.map(({ name, number }) => `${name}=${number}`).join() === 'key=1,value=2' &&
    field.every(({ label }) => label === Label.OPTIONAL) &&
    KEY_TYPES.test(SCALAR_NAMES.get(field[0]!.type) ?? '')
  )
}
