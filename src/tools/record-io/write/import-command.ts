import { samsaCommand, shellOption } from '../../../util/shell-quote.ts'
import { flagOf, ROW_OPTIONS, type RowOptions, withoutTabs } from '../read/row-options.ts'

/** Returns a `samsa import` command for a shell. @param more other options, already quoted */
export function importCommand(
  operands: readonly string[],
  options: RowOptions,
  more: readonly string[] = [],
): string {
  const flags = ROW_OPTIONS.filter((name) => options[name] !== undefined).map((name) =>
    shellOption(`--${flagOf(name)}`, withoutTabs(String(options[name]))),
  )
  return samsaCommand('import', operands, [...more, ...flags])
}

export const resumeCommand = (token: string): string =>
  `repeat the command with ${shellOption('--resume', token)}`
