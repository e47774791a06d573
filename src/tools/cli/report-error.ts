import { adviceOf, problemOf } from '../../util/error-message.js'
import { UsageError } from './parsing/usage.js'
import { isClosedPipe } from './terminal/output-error.js'
import { errorLine, escapeControls } from './terminal/terminal.js'

export const FAILED = 1
export const USAGE_ERROR = 2

/** Prints the error that has ended a command. @returns the exit code */
export function reportError(error: unknown, printStderr: (line: string) => void): number {
  if (isClosedPipe(error)) return 0
  printStderr(errorLine(problemOf(error)))
  // Each suggested command ends its own line, so that it can be copied.
  for (const line of adviceOf(error)) printStderr(`  ${escapeControls(line)}`)
  return error instanceof UsageError ? USAGE_ERROR : FAILED
}
