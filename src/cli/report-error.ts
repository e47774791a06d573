import { UsageError } from './parsing/usage.js'
import { isClosedPipe } from './terminal/output-error.js'
import { errorLine, escapeControls } from './terminal/terminal.js'

export const FAILED = 1
export const USAGE_ERROR = 2

/** Prints the error that has ended a command. @returns the exit code */
export function reportError(error: unknown, printStderr: (line: string) => void): number {
  if (isClosedPipe(error)) return 0
  const message = error instanceof Error ? error.message : String(error)
  // Each suggested command ends its own line, so that it can be copied.
  // So does each line of a suggested file, which starts with a tab.
  const [problem = '', ...advice] = message.split(/\n(?=To )/)
  printStderr(errorLine(problem))
  for (const each of advice) {
    const [sentence = '', ...content] = each.split('\n\t')
    printStderr(`  ${escapeControls(sentence)}`)
    for (const line of content) printStderr(`    ${escapeControls(line)}`)
  }
  return error instanceof UsageError ? USAGE_ERROR : FAILED
}
