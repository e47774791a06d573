import { Edition, SymbolVisibility } from '@bufbuild/protobuf/wkt'
import type { UninterpretedOption } from './options.ts'
import type { Tokens } from './tokens.ts'

/** The state shared by the parsing functions. */
export interface ParserState {
  readonly tokens: Tokens
  readonly syntax: 'proto2' | 'proto3' | 'editions'
  readonly edition: Edition
  readonly options: UninterpretedOption[]
}

/** Parses an optional `export` or `local`, which edition 2024 introduced. */
export function visibilityOf({ tokens, edition }: ParserState): SymbolVisibility {
  if (edition < Edition.EDITION_2024) return SymbolVisibility.VISIBILITY_UNSET
  if (tokens.take('export')) return SymbolVisibility.VISIBILITY_EXPORT
  if (tokens.take('local')) return SymbolVisibility.VISIBILITY_LOCAL
  return SymbolVisibility.VISIBILITY_UNSET
}
