import { MAX_PORT } from '../../../env/net/address-text.ts'
import type { ValueName } from './options.ts'
import type { ParsedArguments } from './parser.ts'
import { parseKeyValue, UsageError } from './usage.ts'

export function parsePort<O>(
  { value }: ParsedArguments<O>,
  option: ValueName<O>,
): number | undefined {
  const text = value(option)
  if (text === undefined) return undefined
  const port = Number(text)
  if (/^\d+$/.test(text) && port <= MAX_PORT) return port
  throw new UsageError(`--${option} ${text}: expected a port from 0 to ${MAX_PORT}`)
}

export function parseSetting(text: string): readonly [string, string] {
  const [name, value] = parseKeyValue('--set', text)
  return [name.trim(), value.trim()]
}

export function parseChoice<O, T extends string>(
  { value }: ParsedArguments<O>,
  option: ValueName<O>,
  choices: readonly T[],
): T | undefined {
  const text = value(option)
  if (text === undefined) return undefined
  const choice = choices.find((each) => each === text.toLowerCase())
  if (choice !== undefined) return choice
  throw new UsageError(`--${option} ${text}: expected one of ${choices.join(', ')}`)
}
