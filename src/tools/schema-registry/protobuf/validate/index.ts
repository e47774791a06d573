import type { DescExtension, DescFile, DescMessage, Registry } from '@bufbuild/protobuf'
import { FeatureSet_FieldPresence as Presence } from '@bufbuild/protobuf/wkt'
import { checkEnum } from './enumeration.ts'
import { checkFeatures } from './features.ts'
import { checkField } from './field.ts'
import { checkMessage } from './message.ts'

/**
 * Applies protoc's validation rules to linked files.
 *
 * @throws SyntaxError
 */
export function validate(files: readonly DescFile[], registry: Registry): void {
  for (const file of files) checkFile(file)
  checkExtensionNumbers(registry)
}

function checkFile(file: DescFile): void {
  const imports = [...file.proto.dependency, ...file.proto.optionDependency]
  if (new Set(imports).size < imports.length) throw new SyntaxError('a file is imported twice')
  checkFeatures(file.proto)
  for (const message of file.messages) nested(message)
  for (const enumeration of file.enums) checkEnum(enumeration)
  for (const extension of file.extensions) checkExtension(extension)
}

function nested(message: DescMessage): void {
  checkMessage(message)
  for (const inner of message.nestedMessages) nested(inner)
  for (const enumeration of message.nestedEnums) checkEnum(enumeration)
  for (const extension of message.nestedExtensions) checkExtension(extension)
}

const OPTIONS = /^google\.protobuf\.\w+Options$/

/** @throws SyntaxError if protoc would reject the extension */
function checkExtension(extension: DescExtension): void {
  const { typeName, extendee, number, file, presence } = extension
  const where = `extension ${typeName}`
  checkField(extension, where)
  const fail = (text: string): SyntaxError => new SyntaxError(`${where}: ${text}`)
  if (!extendee.proto.extensionRange.some(({ start, end }) => number >= start && number < end)) {
    throw fail(`${extendee.typeName} has no extension range that contains ${number}`)
  }
  if (presence === Presence.LEGACY_REQUIRED) throw fail('an extension cannot be required')
  if (file.proto.syntax === 'proto3' && !OPTIONS.test(extendee.typeName)) {
    throw fail('proto3 can only extend options')
  }
}

/** @throws SyntaxError if two extensions of a message have the same number, even across files */
function checkExtensionNumbers(registry: Registry): void {
  const numbers = new Set<string>()
  for (const type of registry) {
    if (type.kind !== 'extension') continue
    const key = `${type.number} of ${type.extendee.typeName}`
    if (numbers.has(key)) throw new SyntaxError(`two extensions have the number ${key}`)
    numbers.add(key)
  }
}
