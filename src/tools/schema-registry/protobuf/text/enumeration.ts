import { create } from '@bufbuild/protobuf'
import {
  type EnumDescriptorProto,
  EnumDescriptorProto_EnumReservedRangeSchema,
  EnumDescriptorProtoSchema,
  EnumValueDescriptorProtoSchema,
  type SymbolVisibility,
} from '@bufbuild/protobuf/wkt'
import { integerLiteral } from './literals.ts'
import { bracketedOptions, parseOption } from './options.ts'
import type { ParserState } from './parser-state.ts'
import { INT32, reserved } from './ranges.ts'

/** Parses an enum after the `enum` keyword. */
export function enumeration(
  state: ParserState,
  scope: string,
  visibility: SymbolVisibility,
): EnumDescriptorProto {
  const { tokens, options } = state
  const result = create(EnumDescriptorProtoSchema, { name: tokens.name('the name of an enum') })
  if (visibility) result.visibility = visibility
  const addRange = (start: number, end: number): void => {
    result.reservedRange.push(create(EnumDescriptorProto_EnumReservedRangeSchema, { start, end }))
  }
  tokens.expect('{')
  while (!tokens.take('}')) {
    if (tokens.take(';')) continue
    if (tokens.take('option')) {
      options.push(parseOption(tokens, result, scope))
      tokens.expect(';')
    } else if (tokens.take('reserved')) reserved(state, result.reservedName, addRange, true)
    else {
      const name = tokens.name('a value')
      tokens.expect('=')
      const number = Number(integerLiteral(tokens, 'the number of a value', INT32))
      const value = create(EnumValueDescriptorProtoSchema, { name, number })
      bracketedOptions(tokens, options, value, scope)
      tokens.expect(';')
      result.value.push(value)
    }
  }
  return result
}
