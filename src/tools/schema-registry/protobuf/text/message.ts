import { create } from '@bufbuild/protobuf'
import {
  type DescriptorProto,
  DescriptorProto_ExtensionRangeSchema,
  DescriptorProto_ReservedRangeSchema,
  DescriptorProtoSchema,
  ExtensionRangeOptionsSchema,
  type FieldDescriptorProto,
  FieldDescriptorProto_Label as Label,
  OneofDescriptorProtoSchema,
  SymbolVisibility,
} from '@bufbuild/protobuf/wkt'
import { inScope, jsonNameOf, scopeOf } from '../names.ts'
import { enumeration } from './enumeration.ts'
import { field, group, mapField } from './field.ts'
import { bracketedOptions, parseOption, typeName } from './options.ts'
import { type ParserState, visibilityOf } from './parser-state.ts'
import { ranges, reserved } from './ranges.ts'

/** The same limit as in protoc. */
const DEPTH_MAX = 31

const LABELS: Readonly<Record<string, Label>> = {
  optional: Label.OPTIONAL,
  required: Label.REQUIRED,
  repeated: Label.REPEATED,
}

/** Parses a message after the `message` keyword. */
export function message(
  state: ParserState,
  scope: string,
  visibility: SymbolVisibility,
  depth = 1,
): DescriptorProto {
  const result = create(DescriptorProtoSchema, {
    name: state.tokens.name('the name of a message'),
  })
  if (visibility) result.visibility = visibility
  body(state, result, inScope(scope, result.name), depth)
  return result
}

function body(state: ParserState, result: DescriptorProto, fullName: string, depth: number): void {
  const { tokens } = state
  if (depth > DEPTH_MAX) throw tokens.error('messages are nested too deeply')
  tokens.expect('{')
  while (!tokens.take('}')) {
    if (!tokens.take(';')) member(state, result, fullName, depth)
  }
  addOneofsOfOptionals(result)
}

function member(
  state: ParserState,
  result: DescriptorProto,
  fullName: string,
  depth: number,
): void {
  const { tokens, options } = state
  const visibility = visibilityOf(state)
  if (tokens.take('message')) {
    result.nestedType.push(message(state, fullName, visibility, depth + 1))
  } else if (tokens.take('enum')) result.enumType.push(enumeration(state, fullName, visibility))
  else if (visibility !== SymbolVisibility.VISIBILITY_UNSET) {
    throw tokens.unexpected('"message" or "enum"')
  } else if (tokens.take('option')) {
    options.push(parseOption(tokens, result, scopeOf(fullName)))
    tokens.expect(';')
  } else if (tokens.take('extensions')) extensionRanges(state, result, scopeOf(fullName))
  else if (tokens.take('reserved')) {
    reserved(state, result.reservedName, (start, last) => {
      const range = create(DescriptorProto_ReservedRangeSchema, { start, end: last + 1 })
      result.reservedRange.push(range)
    })
  } else if (tokens.take('extend')) {
    extensions(state, fullName, result.extension, result.nestedType, depth)
  } else if (tokens.take('oneof')) oneof(state, result, fullName, depth)
  else result.field.push(anyField(state, fullName, result.nestedType, depth))
}

/** Parses the block after `extend`, in a file or a message. */
export function extensions(
  state: ParserState,
  scope: string,
  fields: FieldDescriptorProto[],
  types: DescriptorProto[],
  depth = 0,
): void {
  const { tokens } = state
  const extendee = typeName(tokens, 'the message to extend')
  tokens.expect('{')
  do {
    if (tokens.take(';')) continue
    const { at } = tokens.peek()
    const extension = anyField(state, scope, types, depth)
    if (extension.jsonName !== jsonNameOf(extension.name)) {
      throw tokens.error('an extension cannot have a json_name', at)
    }
    extension.extendee = extendee
    fields.push(extension)
  } while (!tokens.take('}'))
}

function extensionRanges(state: ParserState, result: DescriptorProto, scope: string): void {
  const { tokens, options } = state
  const added = ranges(state).map(({ start, last }) =>
    create(DescriptorProto_ExtensionRangeSchema, { start, end: last + 1 }),
  )
  const hasOptions = tokens.peek().text === '['
  bracketedOptions(tokens, options, added[0]!, scope)
  const shared = hasOptions ? create(ExtensionRangeOptionsSchema) : undefined
  for (const one of added) {
    if (shared) one.options = shared
    result.extensionRange.push(one)
  }
  tokens.expect(';')
}

function oneof(state: ParserState, result: DescriptorProto, fullName: string, depth: number): void {
  const { tokens, options, syntax } = state
  const name = tokens.name('the name of a oneof')
  tokens.expect('{')
  // Confluent's Java client prints a proto3 `optional` inside the synthetic oneof that protoc creates.
  if (syntax === 'proto3' && name.startsWith('_') && tokens.take('optional')) {
    const only = field(state, Label.OPTIONAL, fullName)
    if (name !== `_${only.name}`) throw tokens.error(`${only.name} cannot be optional in a oneof`)
    only.proto3Optional = true
    result.field.push(only)
    tokens.expect('}')
    return
  }
  const oneofIndex = result.oneofDecl.length
  const declaration = create(OneofDescriptorProtoSchema, { name })
  result.oneofDecl.push(declaration)
  do {
    if (tokens.take(';')) continue
    if (tokens.take('option')) {
      options.push(parseOption(tokens, declaration, fullName))
      tokens.expect(';')
      continue
    }
    if (Object.hasOwn(LABELS, tokens.peek().text)) {
      throw tokens.error('a field in a oneof cannot have a label such as "optional"')
    }
    const isGroup = tokens.take('group')
    const member = isGroup
      ? groupField(state, Label.OPTIONAL, fullName, result.nestedType, depth)
      : field(state, Label.OPTIONAL, fullName)
    member.oneofIndex = oneofIndex
    result.field.push(member)
  } while (!tokens.take('}'))
}

/** Parses any kind of field. Maps and groups also add a type to `types`. */
function anyField(
  state: ParserState,
  scope: string,
  types: DescriptorProto[],
  depth: number,
): FieldDescriptorProto {
  const { tokens, syntax } = state
  const { text, at } = tokens.peek()
  const label = Object.hasOwn(LABELS, text) ? LABELS[text] : undefined
  if (label === undefined) {
    if (tokens.take('map')) {
      if (tokens.peek().text === '<') return mapField(state, scope, types)
      return field(state, Label.OPTIONAL, scope, 'map')
    }
    if (syntax === 'proto2') throw tokens.unexpected('"required", "optional" or "repeated"')
    return field(state, Label.OPTIONAL, scope)
  }
  tokens.next()
  if (syntax === 'editions' && label !== Label.REPEATED) {
    throw tokens.error(`"${text}" is not allowed in editions; use features.field_presence`, at)
  }
  if (syntax === 'proto3' && label === Label.REQUIRED) {
    throw tokens.error('required fields are not allowed in proto3', at)
  }
  if (tokens.take('group')) return groupField(state, label, scope, types, depth)
  const result = field(state, label, scope)
  if (syntax === 'proto3' && label === Label.OPTIONAL) result.proto3Optional = true
  return result
}

function groupField(
  state: ParserState,
  label: Label,
  scope: string,
  types: DescriptorProto[],
  depth: number,
): FieldDescriptorProto {
  const { result, type } = group(state, label, scope)
  types.push(type)
  body(state, type, inScope(scope, type.name), depth + 1)
  return result
}

/** Adds a synthetic oneof for each proto3 `optional`, after the declared oneofs. */
function addOneofsOfOptionals(result: DescriptorProto): void {
  const optionals = result.field.filter((field) => field.proto3Optional)
  if (optionals.length === 0) return
  const taken = new Set([...result.field, ...result.oneofDecl].map(({ name }) => name))
  for (const field of optionals) {
    let name = field.name.startsWith('_') ? field.name : `_${field.name}`
    while (taken.has(name)) name = `X${name}`
    taken.add(name)
    field.oneofIndex = result.oneofDecl.length
    result.oneofDecl.push(create(OneofDescriptorProtoSchema, { name }))
  }
}
