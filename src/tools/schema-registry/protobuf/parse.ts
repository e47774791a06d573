import { fromBinary, isFieldSet } from '@bufbuild/protobuf'
import {
  type DescriptorProto,
  FieldDescriptorProtoSchema,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
} from '@bufbuild/protobuf/wkt'
import { type Definition, definitionsOf } from './definitions.ts'
import { jsonNameOf } from './names.ts'
import { sortUnknown } from './option-schemas.ts'
import type { UninterpretedOption } from './text/options.ts'
import { parseText } from './text/parse.ts'

export interface Parsed {
  /** If parsed from text, the type names are unresolved and the options are not yet applied. */
  readonly file: FileDescriptorProto
  readonly options: readonly UninterpretedOption[]
  /** Creates an error with the source position. */
  error(message: string, at: number): SyntaxError
}

const { jsonName } = FieldDescriptorProtoSchema.field

/** The text of a .proto file is never valid Base64, because it contains a semicolon or a brace. */
export const isBase64 = (schema: string): boolean => /^[A-Za-z0-9+/]+={0,2}\s*$/.test(schema)

/**
 * Parses source text or a Base64-encoded FileDescriptorProto.
 *
 * @throws SyntaxError
 */
export function parse(schema: string): Parsed {
  if (!isBase64(schema)) return parseText(schema)
  return { file: fromBase64(schema), options: [], error: (message) => new SyntaxError(message) }
}

function fromBase64(text: string): FileDescriptorProto {
  try {
    const file = fromBinary(FileDescriptorProtoSchema, Buffer.from(text, 'base64'))
    file.sourceCodeInfo = undefined
    for (const message of file.messageType) addJsonNames(message)
    sortExtensions(definitionsOf(file))
    return file
  } catch (cause) {
    const { message } = cause as Error
    throw new SyntaxError(`neither the text of a .proto file nor its descriptor: ${message}`)
  }
}

/** Some compilers omit JSON names. */
function addJsonNames({ field, nestedType }: DescriptorProto): void {
  for (const one of field) {
    if (!isFieldSet(one, jsonName)) one.jsonName = jsonNameOf(one.name)
  }
  for (const message of nestedType) addJsonNames(message)
}

function sortExtensions({ proto, inner }: Definition): void {
  sortUnknown(proto)
  for (const definition of inner) sortExtensions(definition)
}
