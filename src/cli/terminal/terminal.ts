import { unicodeEscape } from '../../util/bidi.js'

export const inputBytes = (): AsyncIterable<Buffer> => process.stdin

/** Prints a line to stdout. */
export function print(line: string): void {
  process.stdout.write(`${line}\n`)
}

/** Writes to stdout, and resolves when it has been flushed. */
export function writeStdout(data: string | Uint8Array): Promise<void> {
  return new Promise((resolve) => {
    process.stdout.write(data, () => resolve())
  })
}

/** Resolves when stdout has been flushed. */
export const flushStdout = (): Promise<void> => writeStdout('')

/** Like {@link writeStdout}, but resolves to false if stdout is closed. */
export function tryWriteStdout(bytes: Buffer): Promise<boolean> {
  return new Promise((resolve) => {
    process.stdout.write(bytes, (error) => resolve(!error))
  })
}

const exitQuietly = (): never => process.exit(0)

/** Exits when stdout is closed, for example by `| head`. */
export function exitOnClosedStdout(): void {
  process.stdout.on('error', exitQuietly)
}

/** Calls the listener when stdout is closed, instead of exiting. */
export function onClosedStdout(listener: () => void): void {
  process.stdout.off('error', exitQuietly).on('error', listener)
}

/** Characters that a terminal interprets, or that reorder the text or break its line. */
const CONTROL = /[\p{Cc}\p{Bidi_Control}\u2028\u2029]/gu

export const escapeControls = (text: string): string =>
  text.replace(CONTROL, (character) => {
    const code = character.charCodeAt(0)
    return code > 0xff ? unicodeEscape(character) : `\\x${code.toString(16).padStart(2, '0')}`
  })

/** Like {@link escapeControls}, but one line of JSON keeps its meaning. */
export const escapeJson = (json: string): string => json.replace(CONTROL, unicodeEscape)

/** Keeps the process running when stdout or stderr is closed. */
export function ignoreClosedOutput(): void {
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {})
}

/** Prints a one-line error to stderr. */
export function printError(message: string): void {
  printStderr(`samsa: ${escapeControls(message.replace(/\s*\n\s*/g, ' '))}`)
}

/** Prints a one-line warning to stderr. */
export function printWarning(message: string): void {
  printError(`warning: ${message}`)
}

/** Prints a line to stderr. */
export function printStderr(line: string): void {
  process.stderr.write(`${line}\n`)
}

export function writeStderr(text: string): void {
  process.stderr.write(text)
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

/** Tests whether stdout or stderr is a terminal. */
export function isOnTerminal(): boolean {
  return isStderrTerminal() || isStdoutTerminal()
}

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
