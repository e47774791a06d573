// Derives flags from the table of start options.
import { MAX_PORT } from '../../../../env/net/address-text.ts'
import {
  OPTION_NAMES,
  type OptionName,
  START_OPTIONS,
  type StartOption,
} from '../../../embedded/options/option-table.ts'
import type { StartOptions } from '../../../embedded/options/start-options.ts'
import { type JsonSchema, validationError } from '../../../http/schema.ts'
import { parseChoice, parsePort } from '../../parsing/option-values.ts'
import type { Options, UncheckedArguments } from '../../parsing/parser.ts'
import { isUnsignedInteger, UsageError } from '../../parsing/usage.ts'

/** The options whose flags have a parser of their own. */
export type CustomOption = {
  [Name in OptionName]: (typeof START_OPTIONS)[Name]['flag'] extends 'custom' ? Name : never
}[OptionName]

export const flagNameOf = (option: string): string => option.replace(/[A-Z]/g, '-$&').toLowerCase()

const DECLARED = OPTION_NAMES.flatMap((name) => {
  const { flag, schema }: StartOption = START_OPTIONS[name]
  return typeof flag === 'object' ? { name, flag, schema } : []
})

const choicesOf = (schema: JsonSchema) => schema.enum as readonly string[] | undefined

export const DECLARED_FLAGS: Options = Object.fromEntries(
  DECLARED.map(({ name, flag, schema }) => [
    flagNameOf(name),
    { ...flag, choices: choicesOf(schema) },
  ]),
)

/** The option of an absent flag is undefined. @throws UsageError */
export const parseDeclaredFlags = (parsed: UncheckedArguments): Omit<StartOptions, CustomOption> =>
  Object.fromEntries(
    DECLARED.map(({ name, schema }) => [name, parseFlag(parsed, flagNameOf(name), schema)]),
  )

function parseFlag(parsed: UncheckedArguments, flag: string, schema: JsonSchema): unknown {
  if (!parsed.isGiven(flag)) return undefined
  if (schema.type === 'boolean') return true
  const choices = choicesOf(schema)
  if (choices !== undefined) return parseChoice(parsed, flag, choices)
  if (schema.maximum === MAX_PORT) return parsePort(parsed, flag)
  const text = parsed.value(flag)!
  const value = schema.type === 'integer' && isUnsignedInteger(text) ? Number(text) : text
  const problem = validationError(schema, value, `--${flag}`)
  if (problem !== undefined) throw new UsageError(problem.message)
  return value
}
