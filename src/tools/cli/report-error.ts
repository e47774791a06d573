import { adviceOf, problemOf } from '../../util/error-message.ts'
import { UsageError } from './parsing/usage.ts'
import { isClosedPipe } from './terminal/output-error.ts'
import { errorLine, escapeControls } from './terminal/terminal.ts'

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
