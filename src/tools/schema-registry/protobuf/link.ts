import {
  type DescriptorProto,
  type FieldDescriptorProto,
  type FileDescriptorProto,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt'
import { inScope } from './names.ts'
import { SCALAR_NAMES } from './scalars.ts'
import type { SourceDetails } from './source-details.ts'
import type { Symbols } from './symbols.ts'

/**
 * Resolves the type names in a file to full names with a leading dot, and marks each as a message or
 * an enum.
 *
 * @param visible the file itself and the files whose definitions it can use
 * @param wording receives the original names
 * @throws SyntaxError if a type cannot be resolved
 */
export function link(
  file: FileDescriptorProto,
  symbols: Symbols,
  visible: ReadonlySet<string>,
  details: SourceDetails,
): void {
  const find = (
    name: string,
    scope: string,
    kinds: readonly ('message' | 'enum')[] = ['message'],
  ) => {
    const found = symbols.find(name, scope, visible, kinds)
    if (found) return { name: `.${found.fullName}`, isEnum: found.kind === 'enum' }
    const what = kinds.length > 1 ? 'type' : 'message'
    throw new SyntaxError(`cannot resolve the ${what} "${name}" in "${scope || 'the file'}"`)
  }
  const linkField = (field: FieldDescriptorProto, scope: string): void => {
    details.types.set(field, [field.typeName, field.extendee])
    if (field.extendee !== '') field.extendee = find(field.extendee, scope).name
    if (field.typeName === '') {
      if (SCALAR_NAMES.has(field.type)) return
      throw new SyntaxError(`the field "${field.name}" of "${scope}" has no type`)
    }
    const { name, isEnum } = find(field.typeName, scope, ['message', 'enum'])
    field.typeName = name
    if (isEnum) field.type = Type.ENUM
    else if (field.type !== Type.GROUP) field.type = Type.MESSAGE
  }
  const linkMessage = (message: DescriptorProto, scope: string): void => {
    const fullName = inScope(scope, message.name)
    for (const field of message.field) linkField(field, fullName)
    for (const field of message.extension) linkField(field, fullName)
    for (const nested of message.nestedType) linkMessage(nested, fullName)
  }
  for (const message of file.messageType) linkMessage(message, file.package)
  for (const field of file.extension) linkField(field, file.package)
  for (const service of file.service) {
    const scope = inScope(file.package, service.name)
    for (const method of service.method) {
      details.types.set(method, [method.inputType, method.outputType])
      method.inputType = find(method.inputType, scope).name
      method.outputType = find(method.outputType, scope).name
    }
  }
}
