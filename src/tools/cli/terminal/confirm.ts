import { isatty } from 'node:tty'
import { inputLines } from './input-lines.ts'
import { escapeControls, writeStderr } from './terminal.ts'

/** Tests whether a user can see a question and answer it. Unlike `process.stdin`, this opens no stream. */
export const canConfirm = (): boolean => isatty(0) && isatty(2)

/** Shows a question, and returns whether the answer is yes. */
export async function confirm(question: string): Promise<boolean> {
  writeStderr(`${escapeControls(question)} [y/N] `)
  for await (const [line] of inputLines()) return /^y(es)?$/i.test(`${line}`.trim())
  return false
}
