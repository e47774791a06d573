import { create, maximumEdition } from '@bufbuild/protobuf'
import {
  Edition,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
  type MethodDescriptorProto,
  MethodDescriptorProtoSchema,
  type ServiceDescriptorProto,
  ServiceDescriptorProtoSchema,
  SymbolVisibility,
} from '@bufbuild/protobuf/wkt'
import { enumeration } from './enumeration.ts'
import { stringLiteral } from './literals.ts'
import { extensions, message } from './message.ts'
import { parseOption, typeName, type UninterpretedOption } from './options.ts'
import { type ParserState, visibilityOf } from './parser-state.ts'
import { Tokens } from './tokens.ts'

/**
 * Parses a .proto file of any syntax or edition.
 *
 * @throws SyntaxError with the line and column
 */
export function parseText(source: string): {
  file: FileDescriptorProto
  options: UninterpretedOption[]
  error: (message: string, at: number) => SyntaxError
} {
  const tokens = new Tokens(source)
  const file = create(FileDescriptorProtoSchema)
  const state = { tokens, ...syntaxOf(tokens, file), options: [] }
  while (tokens.peek().kind !== 'end') definition(state, file)
  return { file, options: state.options, error: (text, at) => tokens.error(text, at) }
}

function syntaxOf(
  tokens: Tokens,
  file: FileDescriptorProto,
): Pick<ParserState, 'syntax' | 'edition'> {
  const { text: word, at } = tokens.peek()
  if (word !== 'syntax' && word !== 'edition') {
    return { syntax: 'proto2', edition: Edition.EDITION_PROTO2 }
  }
  tokens.next()
  tokens.expect('=')
  const value = stringLiteral(tokens, `the ${word}`)
  tokens.expect(';')
  if (word === 'edition') {
    const edition: Edition | undefined = Edition[`EDITION_${value}` as keyof typeof Edition]
    if (!/^\d+$/.test(value) || !(edition <= maximumEdition))
      throw tokens.error(`unknown edition "${value}"`, at)
    file.syntax = 'editions'
    file.edition = edition
    return { syntax: 'editions', edition }
  }
  if (value === 'proto2') return { syntax: value, edition: Edition.EDITION_PROTO2 }
  if (value !== 'proto3') throw tokens.error(`unknown syntax "${value}"`, at)
  file.syntax = value
  return { syntax: value, edition: Edition.EDITION_PROTO3 }
}

function definition(state: ParserState, file: FileDescriptorProto): void {
  const { tokens } = state
  if (tokens.take(';')) return
  const visibility = visibilityOf(state)
  if (tokens.take('message')) {
    file.messageType.push(message(state, '', visibility))
  } else if (tokens.take('enum')) {
    file.enumType.push(enumeration(state, '', visibility))
  } else if (visibility !== SymbolVisibility.VISIBILITY_UNSET) {
    throw tokens.unexpected('"message" or "enum"')
  } else if (tokens.take('extend')) {
    extensions(state, '', file.extension, file.messageType)
  } else if (tokens.take('service')) file.service.push(service(state))
  else if (tokens.take('import')) importOf(state, file)
  else if (tokens.take('package')) packageOf(tokens, file)
  else if (tokens.take('option')) {
    state.options.push(parseOption(tokens, file, ''))
    tokens.expect(';')
  } else throw tokens.unexpected('a definition, such as "message"')
}

function packageOf(tokens: Tokens, file: FileDescriptorProto): void {
  const { at } = tokens.peek()
  const name = typeName(tokens, 'a package')
  if (file.package !== '') throw tokens.error('the package is declared twice', at)
  if (name.startsWith('.')) throw tokens.error('a package name cannot start with a dot', at)
  file.package = name
  tokens.expect(';')
}

function importOf({ tokens, edition }: ParserState, file: FileDescriptorProto): void {
  const isNew = edition >= Edition.EDITION_2024
  if (isNew && tokens.take('option')) {
    file.optionDependency.push(stringLiteral(tokens, 'the file to import'))
  } else {
    if (tokens.take('public')) file.publicDependency.push(file.dependency.length)
    else if (!isNew && tokens.take('weak')) file.weakDependency.push(file.dependency.length)
    file.dependency.push(stringLiteral(tokens, 'the file to import'))
  }
  tokens.expect(';')
}

function service(state: ParserState): ServiceDescriptorProto {
  const { tokens, options } = state
  const result = create(ServiceDescriptorProtoSchema, {
    name: tokens.name('the name of a service'),
  })
  tokens.expect('{')
  while (!tokens.take('}')) {
    if (tokens.take(';')) continue
    if (tokens.take('option')) {
      options.push(parseOption(tokens, result, ''))
      tokens.expect(';')
    } else {
      tokens.expect('rpc')
      result.method.push(method(state, result.name))
    }
  }
  return result
}

function method({ tokens, options }: ParserState, scope: string): MethodDescriptorProto {
  const result = create(MethodDescriptorProtoSchema, { name: tokens.name('the name of a method') })
  tokens.expect('(')
  if (tokens.take('stream')) result.clientStreaming = true
  result.inputType = typeName(tokens, 'the type of the request')
  tokens.expect(')')
  tokens.expect('returns')
  tokens.expect('(')
  if (tokens.take('stream')) result.serverStreaming = true
  result.outputType = typeName(tokens, 'the type of the response')
  tokens.expect(')')
  if (tokens.take(';')) return result
  tokens.expect('{')
  while (!tokens.take('}')) {
    if (tokens.take(';')) continue
    tokens.expect('option')
    options.push(parseOption(tokens, result, scope))
    tokens.expect(';')
  }
  return result
}
