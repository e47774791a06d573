import { stdinChunks } from '../../../env/process/stdin.ts'
import { isStdoutFile, writeStdoutFile } from '../../../env/process/stdout-file.ts'
import { once } from '../../../protocol/once.ts'
import { unicodeEscape } from '../../../util/bidi.ts'
import { OutputError } from './output-error.ts'

export const inputBytes = stdinChunks

const writesToFile = once(isStdoutFile)
/** The first error of stdout. Later writes fail too, so that the output has no gap. */
let stdoutError: OutputError | undefined
let onFailedPrint = (_error: OutputError): void => {}

function write(data: string | Uint8Array, done: (error: OutputError | undefined) => void): void {
  const finish = (error?: Error | null): void => {
    if (error) stdoutError ??= new OutputError(error)
    done(stdoutError)
  }
  if (stdoutError !== undefined) finish()
  else if (writesToFile()) finish(errorOf(() => writeStdoutFile(data)))
  else process.stdout.write(data, finish)
}

function errorOf(action: () => void): Error | undefined {
  try {
    action()
    return undefined
  } catch (error) {
    return error as Error
  }
}

/** Prints a line to stdout, without waiting for the result. */
export function print(line: string): void {
  write(`${line}\n`, (error) => error && onFailedPrint(error))
}

/** Writes to stdout, and resolves when it has been flushed. @throws OutputError */
export function writeStdout(data: string | Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => {
    write(data, (error) => (error ? reject(error) : resolve()))
  })
}

/** Resolves when stdout has been flushed. @throws OutputError if any write has failed */
export const flushStdout = (): Promise<void> => writeStdout('')

/** Like {@link writeStdout}, but resolves to false if the write fails. */
export function tryWriteStdout(bytes: Buffer): Promise<boolean> {
  return new Promise((resolve) => write(bytes, (error) => resolve(error === undefined)))
}

/** Passes the errors of {@link print} to the listener. Those of {@link writeStdout} go to its caller. */
export function onPrintError(listener: (error: OutputError) => void): void {
  process.stdout.on('error', () => {})
  onFailedPrint = listener
}

/** Characters that a terminal interprets, or that reorder the text or break its line. */
const CONTROL = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu

/** This test is several times faster than a replacement without matches. */
const NOT_PRINTABLE_ASCII = /[^ -~]/

export function escapeControls(text: string): string {
  if (!NOT_PRINTABLE_ASCII.test(text)) return text
  return text.replace(CONTROL, (character) => {
    const code = character.charCodeAt(0)
    return code > 0xff ? unicodeEscape(character) : `\\x${code.toString(16).padStart(2, '0')}`
  })
}

/** Like {@link escapeControls}, but one line of JSON keeps its meaning. */
export const escapeJson = (json: string): string => json.replace(CONTROL, unicodeEscape)

/** Keeps the process running when stdout or stderr is closed. */
export function ignoreClosedOutput(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {})
}

/** Formats an error or a notice as one line. */
export const errorLine = (message: string): string =>
  `samsa: ${escapeControls(message.replace(/\s*\n\s*/g, ' '))}`

/** Prints a one-line error to stderr. */
export function printError(message: string): void {
  printStderr(errorLine(message))
}

/** Prints a one-line warning to stderr. */
export function printWarning(message: string): void {
  printError(`warning: ${message}`)
}

/** Prints a line to stderr. */
export function printStderr(line: string): void {
  writeStderr(`${line}\n`)
}

/** A failed write to stderr cannot be reported, and must not replace the command's exit status. */
const stderr = once(() => process.stderr.on('error', () => {}))

export function writeStderr(text: string): void {
  stderr().write(text)
}

export function isStdinTerminal(): boolean {
  return process.stdin.isTTY === true
}

export function isStderrTerminal(): boolean {
  return process.stderr.isTTY === true
}

export function isStdoutTerminal(): boolean {
  return process.stdout.isTTY === true
}

/** Returns the width of the terminal, or 80 if it reports none. */
export const terminalColumns = (): number => process.stdout.columns || 80

/** Wraps text at `width`. Longer words are not split. */
export function wrapText(text: string, width: number): readonly string[] {
  const lines: string[] = []
  for (const word of text.split(' ')) {
    const last = lines.at(-1)
    if (last === undefined || last.length + word.length + 1 > width) lines.push(word)
    else lines[lines.length - 1] = `${last} ${word}`
  }
  return lines
}
