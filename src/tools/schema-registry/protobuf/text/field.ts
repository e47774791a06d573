import { create } from '@bufbuild/protobuf'
import {
  type DescriptorProto,
  DescriptorProtoSchema,
  type FieldDescriptorProto,
  FieldDescriptorProtoSchema,
  FieldDescriptorProto_Label as Label,
  MessageOptionsSchema,
  FieldDescriptorProto_Type as Type,
} from '@bufbuild/protobuf/wkt'
import { entryName, jsonNameOf } from '../names.ts'
import { KEY_TYPES, SCALARS } from '../scalars.ts'
import { defaultValue } from './default-value.ts'
import { integerLiteral, stringLiteral } from './literals.ts'
import { bracketedOptions, typeName } from './options.ts'
import type { ParserState } from './parser-state.ts'

const NUMBERS = [0n, 2n ** 31n - 1n] as const

/**
 * Parses a field from its type to the semicolon.
 *
 * @param type the type, if already parsed
 */
export function field(
  state: ParserState,
  label: Label,
  scope: string,
  type = typeName(state.tokens, 'the type of a field'),
): FieldDescriptorProto {
  const result = create(FieldDescriptorProtoSchema, { label })
  setType(result, type)
  nameAndNumber(state, result)
  fieldOptions(state, result, scope)
  state.tokens.expect(';')
  return result
}

/** Parses `<key, value> name = 1;`, which declares a repeated field of an entry message. */
export function mapField(
  state: ParserState,
  scope: string,
  types: DescriptorProto[],
): FieldDescriptorProto {
  const { tokens } = state
  tokens.expect('<')
  const keyType = tokens.peek()
  const key = typeName(tokens, 'the type of the keys')
  if (!KEY_TYPES.test(key)) throw tokens.error(`map keys cannot have the type ${key}`, keyType.at)
  tokens.expect(',')
  const value = typeName(tokens, 'the type of the values')
  tokens.expect('>')
  const result = create(FieldDescriptorProtoSchema, { label: Label.REPEATED, type: Type.MESSAGE })
  nameAndNumber(state, result)
  result.typeName = entryName(result.name)
  fieldOptions(state, result, scope)
  tokens.expect(';')
  const members = Object.entries({ key, value }).map(([name, type], index) => {
    const member = create(FieldDescriptorProtoSchema, {
      name,
      number: index + 1,
      label: Label.OPTIONAL,
      jsonName: name,
    })
    setType(member, type)
    return member
  })
  types.push(
    create(DescriptorProtoSchema, {
      name: result.typeName,
      field: members,
      options: create(MessageOptionsSchema, { mapEntry: true }),
    }),
  )
  return result
}

/** Parses `Name = 1 [options]`, which declares a field and a type. The body of the type follows. */
export function group(
  state: ParserState,
  label: Label,
  scope: string,
): { result: FieldDescriptorProto; type: DescriptorProto } {
  const { tokens, syntax } = state
  if (syntax !== 'proto2') throw tokens.error('groups are allowed only in proto2')
  const { text } = tokens.peek()
  if (!/^[A-Z]/.test(text)) throw tokens.unexpected('a name that begins with a capital letter')
  const result = create(FieldDescriptorProtoSchema, { label, type: Type.GROUP, typeName: text })
  nameAndNumber(state, result)
  result.name = result.name.toLowerCase()
  result.jsonName = jsonNameOf(result.name)
  fieldOptions(state, result, scope)
  return { result, type: create(DescriptorProtoSchema, { name: text }) }
}

function setType(field: FieldDescriptorProto, type: string): void {
  const scalar = SCALARS.get(type)
  // Linking determines later whether the name is a message or an enum.
  if (scalar === undefined) field.typeName = type
  else field.type = scalar
}

function nameAndNumber({ tokens }: ParserState, field: FieldDescriptorProto): void {
  field.name = tokens.name('the name of a field')
  field.jsonName = jsonNameOf(field.name)
  tokens.expect('=')
  field.number = Number(integerLiteral(tokens, 'the number of a field', NUMBERS))
}

function fieldOptions(state: ParserState, field: FieldDescriptorProto, scope: string): void {
  const { tokens, options } = state
  const seen = new Set<string>()
  const special = (name: string): boolean => {
    if (name !== 'default' && name !== 'json_name') return false
    if (seen.has(name)) throw tokens.error(`"${name}" is set twice`)
    seen.add(name)
    tokens.next()
    tokens.expect('=')
    if (name === 'default') field.defaultValue = defaultValue(tokens, field)
    else field.jsonName = stringLiteral(tokens, 'a name')
    return true
  }
  bracketedOptions(tokens, options, field, scope, special)
}
