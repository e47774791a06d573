import { samsaCommand, shellOption } from '../../../../../util/shell-quote.ts'

/**
 * Formats a complete command in backticks, quoted for a shell.
 *
 * @param name such as `groups reset`
 * @param options pairs of an option and its value, which must include those that select the cluster
 */
export function commandText(
  name: string,
  operands: readonly string[],
  options: readonly string[],
): string {
  const pairs: string[] = []
  for (let i = 0; i < options.length; i += 2) pairs.push(shellOption(options[i]!, options[i + 1]!))
  // A backtick in a name, which is between single quotes, would end the command early for its reader.
  return `\`${samsaCommand(name, operands, pairs).replaceAll('`', () => "'$'\\x60''")}\``
}
